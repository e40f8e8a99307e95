package io.tidemark.pipeline.repository.stage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/**
 * Writes a small file, such as a key or a configuration. When a method returns, the file and its name are durable. When a
 * method fails, it leaves no part of a file behind. All methods block. {@link DurableFile} does the same for the content of a flux.
 */
public final class SmallFile {
    private static final String OWNER_ONLY = "rw-------";

    private SmallFile() {}

    /**
     * Writes a new file. A crash of the machine may leave a part of it.
     *
     * @param permissions for example {@code rw-------}
     * @throws java.nio.file.FileAlreadyExistsException if something has this name already; it stays as it is
     */
    public static void create(Path file, byte[] content, String permissions) throws IOException {
        try (FileChannel channel = FileChannel.open(
                file,
                Set.of(StandardOpenOption.WRITE, StandardOpenOption.CREATE_NEW),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions)))) {
            boolean done = false;
            try {
                ByteBuffer rest = ByteBuffer.wrap(content);
                while (rest.hasRemaining()) {
                    channel.write(rest);
                }
                channel.force(/* metaData= */ true);
                DurableFile.syncDirectoryOf(file);
                done = true;
            } finally {
                if (!done) {
                    Files.deleteIfExists(file);
                }
            }
        }
    }

    /**
     * Writes a new file that is there whole or not at all, even after a crash. The file system must know hard links, which
     * memory sticks often do not.
     *
     * @throws java.nio.file.FileAlreadyExistsException if something has this name already; it stays as it is
     */
    public static void createWhole(Path file, byte[] content, String permissions) throws IOException {
        Path temporary = file.resolveSibling(
                "." + file.getFileName() + "." + ProcessHandle.current().pid());
        create(temporary, content, permissions);
        try {
            // Unlike a rename, a link never replaces a file that has the name already.
            Files.createLink(file, temporary);
        } finally {
            Files.deleteIfExists(temporary);
        }
        DurableFile.syncDirectoryOf(file);
    }

    /**
     * Replaces a file in one step. The new file gets the owner, the group and the permissions of the old one, so that its
     * server can read it.
     */
    public static void replace(Path file, byte[] content) throws IOException {
        PosixFileAttributes before = Files.readAttributes(file, PosixFileAttributes.class);
        Path temporary = file.resolveSibling("." + file.getFileName() + ".tidemark");
        Files.deleteIfExists(temporary);
        create(temporary, content, OWNER_ONLY);
        try {
            PosixFileAttributeView view = Files.getFileAttributeView(temporary, PosixFileAttributeView.class);
            PosixFileAttributes now = view.readAttributes();
            if (!now.owner().equals(before.owner())) {
                view.setOwner(before.owner());
            }
            if (!now.group().equals(before.group())) {
                view.setGroup(before.group());
            }
            view.setPermissions(before.permissions());
            Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
            DurableFile.syncDirectoryOf(file);
        } finally {
            Files.deleteIfExists(temporary);
        }
    }
}
