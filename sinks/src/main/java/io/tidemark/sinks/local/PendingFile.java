package io.tidemark.sinks.local;

import static java.util.Objects.requireNonNull;

import io.netty.buffer.ByteBuf;
import io.tidemark.sinks.DamagedObject;
import io.tidemark.sinks.ObjectBody;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.PutOutcome;
import io.tidemark.sinks.StoreException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A file under {@code .tmp/} that is being written, until it gets its name or is deleted. The methods block, and one thread at
 * a time may use it. After an error of write, fsync or close, the file must not be published: after a failed fsync the kernel
 * may drop the written pages, and a second fsync would report success.
 */
final class PendingFile {
    private static final int MOST_ATTEMPTS = 32;

    private final Root root;
    private final Path temporary;
    private final ObjectName name;
    private @Nullable FileChannel channel;
    private long written;

    PendingFile(Root root, String random, ObjectName name) {
        this.root = root;
        this.temporary = root.temporary().resolve(random);
        this.name = name;
    }

    /** Creates the empty file. */
    void create() {
        // Check the root first: if it is missing, the error must name the root, not a file below it.
        root.identity();
        try {
            channel = inNewDirectory(() -> {
                root.makeDirectory(root.temporary());
                return FileChannel.open(
                        temporary,
                        Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS),
                        Root.FILE_MODE);
            });
        } catch (IOException e) {
            throw FileFailure.of("create", temporary, e);
        }
        try {
            FileOwner owner = root.owner();
            if (owner != null) {
                owner.take(temporary);
            }
        } catch (IOException e) {
            throw FileFailure.ofOwner(temporary, e);
        }
    }

    /** Appends a buffer and releases it. */
    void write(ByteBuf buffer) {
        try {
            FileChannel open = open();
            for (ByteBuffer bytes : buffer.nioBuffers()) {
                while (bytes.hasRemaining()) {
                    written += open.write(bytes);
                }
            }
        } catch (IOException e) {
            throw FileFailure.of("write", temporary, e);
        } finally {
            buffer.release();
        }
    }

    /**
     * Synchronises, closes and links the file, after the whole body has been written. When this returns, the object is durable
     * under its name.
     */
    PutOutcome publish(ObjectBody body) {
        checkLength(body.sizeBytes());
        try {
            open().force(true);
            close();
        } catch (IOException e) {
            throw FileFailure.of("fsync", temporary, e);
        }
        Path file = root.file(name);
        PutOutcome outcome;
        Path directory = requireNonNull(file.getParent());
        try {
            outcome = inNewDirectory(() -> {
                root.makeParents(name);
                return link(file);
            });
            Files.deleteIfExists(temporary);
        } catch (IOException e) {
            throw FileFailure.of("put", file, e);
        }
        switch (outcome) {
            case CREATED -> root.makeDurable(directory);
            case PRESENT -> {
                synchronise(file);
                root.makeDurableAnew(directory);
            }
        }
        return outcome;
    }

    /** Closes and deletes the temporary file, whatever state it is in. */
    void discard() {
        try {
            close();
        } catch (IOException e) {
            throw FileFailure.of("close", temporary, e);
        } finally {
            remove();
        }
    }

    /** Makes a directory if it is missing, and an entry in it. */
    private interface Creation<T> {
        T run() throws IOException;
    }

    /**
     * Root makes a directory under another name, and renames it. That replaces an empty one which another writer has just made, so this
     * writer's next step may find nothing. A directory that has an entry is never replaced.
     */
    private static <T> T inNewDirectory(Creation<T> creation) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                return creation.run();
            } catch (NoSuchFileException replaced) {
                if (attempt == MOST_ATTEMPTS) {
                    throw replaced;
                }
            }
        }
    }

    private PutOutcome link(Path file) throws IOException {
        try {
            Files.createLink(file, temporary);
            return PutOutcome.CREATED;
        } catch (FileAlreadyExistsException e) {
            // NFS may repeat a link call whose answer was lost. Then the name exists already, but for this very file.
            return isSameFile(file) ? PutOutcome.CREATED : PutOutcome.PRESENT;
        } catch (NoSuchFileException e) {
            throw e;
        } catch (IOException e) {
            StoreException failure = FileFailure.ofFeature("link", file, e);
            if (failure.kind() != StoreException.Kind.UNSUITABLE) {
                throw failure;
            }
            return WithoutLinks.renameIfFree(temporary, file) ? PutOutcome.CREATED : PutOutcome.PRESENT;
        }
    }

    private boolean isSameFile(Path file) throws IOException {
        BasicFileAttributes there = Root.attributes(file);
        BasicFileAttributes ours = Root.attributes(temporary);
        return there != null
                && ours != null
                && there.fileKey() != null
                && there.fileKey().equals(ours.fileKey());
    }

    /**
     * Synchronises the file that already has the name. If another writer has made it, it is durable already; if somebody has
     * copied it there by hand, it may not be.
     */
    private static void synchronise(Path file) {
        try {
            BasicFileAttributes attributes = Root.attributes(file);
            if (attributes == null || !attributes.isRegularFile()) {
                return;
            }
            try (FileChannel there = FileChannel.open(file, StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS)) {
                there.force(true);
            }
        } catch (IOException e) {
            throw FileFailure.of("fsync", file, e);
        }
    }

    private void checkLength(OptionalLong said) {
        if (said.isPresent() && said.getAsLong() != written) {
            throw new DamagedObject(
                    "put " + root.file(name) + ": the body has " + written + " bytes, but announced "
                            + said.getAsLong(),
                    null);
        }
    }

    private FileChannel open() {
        if (channel == null) {
            throw new IllegalStateException("written before it was created: " + temporary);
        }
        return channel;
    }

    private void close() throws IOException {
        if (channel != null) {
            channel.close();
        }
    }

    private void remove() {
        try {
            Files.deleteIfExists(temporary);
        } catch (IOException e) {
            throw FileFailure.of("remove", temporary, e);
        }
    }
}
