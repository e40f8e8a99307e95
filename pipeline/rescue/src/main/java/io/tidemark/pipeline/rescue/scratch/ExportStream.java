package io.tidemark.pipeline.rescue.scratch;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.sequential;

import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.restore.draft.Draft;
import io.tidemark.pipeline.tools.wrapper.Plaintext;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import javax.crypto.Cipher;
import javax.crypto.CipherOutputStream;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Standard output. A script goes there only when it is complete, so that production holds no transaction open while a scratch server works. Until
 * then it waits in the scratch directory, under a key that exists only in this process.
 */
public record ExportStream(PrintStream stream, Plaintext plaintext, SecureRandom random) implements ExportOutput {
    private static final int BUFFER_BYTES = 1 << 16;

    @Override
    public void requireWritable() {}

    @Override
    public void requirePlaintextAllowed() {
        plaintext.require("the file behind standard output");
    }

    @Override
    public @Nullable Path path() {
        return null;
    }

    @Override
    public Draft draft(ScratchPlace place) throws IOException {
        byte[] key = new byte[32];
        random.nextBytes(key);
        Cipher opening = cipher(Cipher.DECRYPT_MODE, key);
        Path file = place.root().resolve("script");
        OutputStream out = new BufferedOutputStream(
                new CipherOutputStream(Files.newOutputStream(file), cipher(Cipher.ENCRYPT_MODE, key)), BUFFER_BYTES);
        Arrays.fill(key, (byte) 0);
        return new Draft() {
            @Override
            public OutputStream out() {
                return out;
            }

            @Override
            public long publish() throws IOException {
                out.close();
                return await(sequential(() -> send(file, opening)));
            }
        };
    }

    /** Each key encrypts one file, so the counter may begin at zero. */
    private static Cipher cipher(int mode, byte[] key) {
        try {
            Cipher cipher = Cipher.getInstance("AES/CTR/NoPadding");
            cipher.init(mode, new SecretKeySpec(key, "AES"), new IvParameterSpec(new byte[16]));
            return cipher;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private long send(Path file, Cipher opening) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            for (byte[] next = in.readNBytes(BUFFER_BYTES); next.length > 0; next = in.readNBytes(BUFFER_BYTES)) {
                stream.writeBytes(opening.update(next));
                if (stream.checkError()) {
                    throw new StoreFailed(
                            "the reader of standard output has ended before the script did; see its error");
                }
            }
        }
        return Files.size(file);
    }

    @Override
    public StoreFailed notWritten(Exception why) {
        return new StoreFailed(
                "cannot write to the scratch directory or to standard output: " + SystemWords.of(why), why);
    }
}
