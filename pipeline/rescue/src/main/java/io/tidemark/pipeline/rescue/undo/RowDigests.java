package io.tidemark.pipeline.rescue.undo;

import io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding;
import io.tidemark.pipeline.repository.stage.DigestStage;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.UUID;

/** Makes digests of values that may go into a file. They say nothing about a value, because their salt exists only in this process. For one thread. */
final class RowDigests implements AutoCloseable {
    private static final int SALT_BYTES = 32;

    private final ServerEncoding encoding;
    private final MessageDigest sha256 = DigestStage.newSha256();
    private final byte[] salt = new byte[SALT_BYTES];

    RowDigests(ServerEncoding encoding, SecureRandom random) {
        this.encoding = encoding;
        random.nextBytes(salt);
    }

    UUID of(long number, String text) {
        sha256.update(salt);
        sha256.update(ByteBuffer.allocate(Long.BYTES).putLong(0, number));
        ByteBuffer digest = ByteBuffer.wrap(sha256.digest(encoding.encode(text)));
        return new UUID(digest.getLong(), digest.getLong());
    }

    @Override
    public void close() {
        Arrays.fill(salt, (byte) 0);
    }
}
