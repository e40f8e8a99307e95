package io.tidemark.pipeline.rescue.scratch;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.sequential;

import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.repository.stage.Spill;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.security.SecureRandom;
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
        Spill spill = new Spill(place.root(), random);
        Spill.Writer writer = spill.newRun();
        return new Draft() {
            @Override
            public OutputStream out() {
                return writer;
            }

            @Override
            public long publish() throws IOException {
                Spill.Run run = writer.end();
                return await(sequential(() -> send(spill.read(run))));
            }

            @Override
            public void close() throws IOException {
                try (spill) {
                    writer.close();
                }
            }
        };
    }

    private long send(InputStream script) throws IOException {
        long bytes = 0;
        try (script) {
            for (byte[] next = script.readNBytes(BUFFER_BYTES);
                    next.length > 0;
                    next = script.readNBytes(BUFFER_BYTES)) {
                stream.writeBytes(next);
                if (stream.checkError()) {
                    throw new StoreFailed(
                            "the reader of standard output has ended before the script did; see its error");
                }
                bytes += next.length;
            }
        }
        return bytes;
    }

    @Override
    public StoreFailed notWritten(Exception why) {
        return new StoreFailed(
                "cannot write to the scratch directory or to standard output: " + SystemWords.of(why), why);
    }
}
