package io.tidemark.pipeline.rescue.scratch;

import io.tidemark.crypto.SecretBytes;
import io.tidemark.crypto.tde.keys.KeyRing;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.restore.request.KeyChoice;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Makes a principal key for a scratch server, in a key ring that never reaches a persistent disk. Blocks. */
final class ThrowAwayKey {
    private static final String NAME = "tidemark-throw-away";
    private static final Set<String> IN_MEMORY = Set.of("tmpfs", "ramfs");

    /** Every version of pg_tde takes this length. */
    private static final int KEY_BYTES = 16;

    private static final int NAME_BYTES = 12;

    private ThrowAwayKey() {}

    /** Returns the directories that are usually in memory. */
    static List<Path> places() {
        return Stream.concat(Stream.of("/dev/shm"), Stream.ofNullable(System.getenv("XDG_RUNTIME_DIR")))
                .map(Path::of)
                .toList();
    }

    /**
     * @param link is made first and leads to the key ring, so that whoever removes the scratch directory finds it
     * @param places the key ring goes into the first of these that is in memory
     */
    static KeyChoice.Named create(Path link, List<Path> places, SecureRandom random) {
        byte[] unique = new byte[NAME_BYTES];
        random.nextBytes(unique);
        Path ring = places.stream()
                .filter(ThrowAwayKey::isUsable)
                .findFirst()
                .orElseThrow(
                        () -> new RefusedForSafety(
                                "a throw-away principal key must stay in memory, and none of " + places
                                        + " is a tmpfs that this user can write",
                                "let XDG_RUNTIME_DIR name one, or name a key with --principal-key PROVIDER:NAME --new-internal-keys"))
                .resolve(NAME + "-" + HexFormat.of().formatHex(unique));
        byte[] bytes;
        try (SecretBytes key = SecretBytes.random(KEY_BYTES, random)) {
            bytes = KeyRing.record(NAME, key);
        }
        try {
            Files.createSymbolicLink(link, ring);
            Files.write(
                    Files.createFile(
                            ring, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"))),
                    bytes);
            return new KeyChoice.Named(NAME, NAME, ring);
        } catch (IOException e) {
            throw new StoreFailed("cannot write the throw-away key ring " + ring + ": " + SystemWords.of(e), e);
        } finally {
            Arrays.fill(bytes, (byte) 0);
        }
    }

    private static boolean isUsable(Path directory) {
        try {
            return directory.isAbsolute()
                    && Files.isWritable(directory)
                    && IN_MEMORY.contains(Files.getFileStore(directory).type());
        } catch (IOException unknown) {
            return false;
        }
    }
}
