package io.tidemark.pipeline.keys.provider;

import io.tidemark.crypto.MalformedKey;
import io.tidemark.crypto.SecretBytes;
import io.tidemark.crypto.tde.keys.KeyRing;
import io.tidemark.pipeline.base.config.PrivateFile;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.keys.provider.KeyCreator.Outcome;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;

/**
 * Adds keys to a key ring of pg_tde, and creates the ring if there is none. It appends as pg_tde does, so the file keeps its
 * owner and its mode, and a running server may use it meanwhile. Blocks.
 */
public final class KeyRingFile implements PrincipalKeyStore {
    private final Path file;

    /** @param file absolute, in a directory that exists */
    public KeyRingFile(Path file) {
        this.file = file;
    }

    @Override
    public Outcome store(String name, SecretBytes key) {
        try {
            createUnlessThere();
            PrivateFile.requirePrivate("key ring", file);
            Outcome outcome = addUnlessThere(name, key);
            // A process that was killed may have written the key, and not made it durable.
            sync(file);
            sync(file.toRealPath().resolveSibling("."));
            return outcome;
        } catch (IOException | MalformedKey e) {
            throw new KeysFailed("cannot add key \"" + name + "\" to the key ring " + file + ": " + e, e);
        }
    }

    private void createUnlessThere() throws IOException {
        try {
            Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        } catch (FileAlreadyExistsException there) {
            // The ring keeps its keys.
        }
    }

    private Outcome addUnlessThere(String name, SecretBytes key) throws IOException {
        boolean writable = Files.isWritable(file);
        // Unlike a channel, this class leaves no copy of the keys in a buffer of the JDK.
        try (RandomAccessFile ring = new RandomAccessFile(file.toFile(), writable ? "rw" : "r")) {
            // The lock ends when the file is closed. It keeps two restores from adding the same name.
            ring.getChannel().lock(0, Long.MAX_VALUE, /* shared= */ !writable);
            if (has(ring, name)) {
                return Outcome.PRESENT;
            }
            append(ring, KeyRing.record(name, key));
            return Outcome.MADE;
        }
    }

    private static boolean has(RandomAccessFile ring, String name) throws IOException {
        byte[] content = new byte[Math.toIntExact(ring.length())];
        try {
            ring.readFully(content);
            try (KeyRing keys = KeyRing.read(content)) {
                return !keys.named(name).isEmpty();
            }
        } finally {
            Arrays.fill(content, (byte) 0);
        }
    }

    /** @param record given */
    private static void append(RandomAccessFile ring, byte[] record) throws IOException {
        long end = ring.length();
        try {
            ring.seek(end);
            ring.write(record);
        } catch (IOException full) {
            // pg_tde refuses all keys of a ring that ends with a part of a record.
            if (ring.length() > end) {
                ring.setLength(end);
            }
            throw full;
        } finally {
            Arrays.fill(record, (byte) 0);
        }
    }

    private static void sync(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path)) {
            channel.force(true);
        }
    }
}
