package io.tidemark.sinks.local;

import io.tidemark.sinks.StoreException;
import io.tidemark.sinks.StoreUnsuitable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Tests whether a directory can keep the promises of {@link io.tidemark.sinks.ObjectStore}: it does once what a put does, and
 * reads the mount table. The methods block.
 */
final class DirectoryProbe {

    private final Root root;
    private final Path mountTable;

    DirectoryProbe(Root root, Path mountTable) {
        this.root = root;
        this.mountTable = mountTable;
    }

    /**
     * Checks that a hard link, or else a rename, does not replace an existing name, and that directories can be synchronised.
     *
     * @param random goes into the names of the test files
     */
    void links(String random) {
        Path first = root.temporary().resolve("probe-" + random);
        Path second = root.temporary().resolve("probe-" + random + "-link");
        try {
            root.makeDirectory(root.temporary());
            try {
                write(first);
                if (linked(second, first)) {
                    checkSame(first, second);
                    checkRefused(second, first);
                } else {
                    checkRename(first, second);
                }
            } finally {
                Files.deleteIfExists(second);
                Files.deleteIfExists(first);
            }
        } catch (IOException e) {
            throw FileFailure.of("probe", root.temporary(), e);
        }
        Root.synchronise(root.temporary());
        Root.synchronise(root.path());
    }

    /** Refuses a mount that may lose writes that it has acknowledged. If there is no mount table, the mount is accepted. */
    void mount() {
        if (!Files.isReadable(mountTable)) {
            return;
        }
        try {
            String text = new String(Files.readAllBytes(mountTable), StandardCharsets.UTF_8);
            String path = root.path().toRealPath().toString();
            Optional<String> objection = MountTable.parse(text).of(path).flatMap(MountTable.Mount::objection);
            if (objection.isPresent()) {
                throw new StoreUnsuitable(
                        "open " + root.path() + ": it is on " + objection.get()
                                + "\nHINT: mount it with the option hard",
                        null);
            }
        } catch (IOException e) {
            throw FileFailure.of("look up the mount of", root.path(), e);
        }
    }

    private static void write(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(
                file, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), Root.FILE_MODE)) {
            channel.force(true);
        }
    }

    /** Returns false if the file system has no hard links. */
    private static boolean linked(Path link, Path existing) {
        try {
            Files.createLink(link, existing);
            return true;
        } catch (IOException e) {
            StoreException failure = FileFailure.ofFeature("link", link, e);
            if (failure.kind() != StoreException.Kind.UNSUITABLE) {
                throw failure;
            }
            return false;
        }
    }

    private static void checkRename(Path first, Path second) throws IOException {
        if (!WithoutLinks.renameIfFree(first, second)) {
            throw new StoreUnsuitable("rename to " + second + ": a free name is said to be taken", null);
        }
        write(first);
        if (WithoutLinks.renameIfFree(first, second)) {
            throw new StoreUnsuitable("rename to " + second + ": it has replaced an existing name", null);
        }
    }

    private static void checkSame(Path first, Path second) throws IOException {
        Object one = Files.readAttributes(first, BasicFileAttributes.class).fileKey();
        Object other = Files.readAttributes(second, BasicFileAttributes.class).fileKey();
        if (!Objects.equals(one, other)) {
            throw new StoreUnsuitable("link " + second + ": it is another file than " + first, null);
        }
    }

    private static void checkRefused(Path link, Path existing) throws IOException {
        try {
            Files.createLink(link, existing);
        } catch (FileAlreadyExistsException e) {
            return;
        }
        throw new StoreUnsuitable("link " + link + ": it has replaced an existing name", null);
    }
}
