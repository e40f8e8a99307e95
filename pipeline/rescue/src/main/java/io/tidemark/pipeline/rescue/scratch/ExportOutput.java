package io.tidemark.pipeline.rescue.scratch;

import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.StoreFailed;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Where the rows of a scratch server go. The methods block. */
public sealed interface ExportOutput permits ExportFile, ExportStream {

    /**
     * Whether rows of a cluster that pg_tde encrypts may be written.
     *
     * @param instead the command that needs no file; null if there is none to offer
     */
    record Plaintext(boolean isAllowed, @Nullable String instead) {
        void require(String place) {
            if (!isAllowed) {
                throw new RefusedForSafety(
                        "pg_tde encrypts this cluster, and " + place + " would have its rows unencrypted",
                        "a file needs --allow-plaintext-file, and a place that is safe for the rows"
                                + (instead == null ? "" : ". The usual way needs no file: " + instead));
            }
        }
    }

    /** Output that nobody sees until it is published. It goes with the scratch directory otherwise. */
    interface Draft extends Closeable {
        OutputStream out();

        /** Returns the length. */
        long publish() throws IOException;

        @Override
        default void close() throws IOException {
            out().close();
        }
    }

    /** Fails if the output cannot be written. */
    void requireWritable();

    /** Fails unless the user allows rows of an encrypted cluster there. */
    void requirePlaintextAllowed();

    /** Returns null for standard output. */
    @Nullable
    Path path();

    Draft draft(ScratchPlace place) throws IOException;

    StoreFailed notWritten(Exception why);
}
