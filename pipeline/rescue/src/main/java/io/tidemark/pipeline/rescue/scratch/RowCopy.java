package io.tidemark.pipeline.rescue.scratch;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.sequential;
import static io.tidemark.pipeline.postgres.SqlText.literal;

import io.tidemark.pipeline.base.host.ShellWord;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.QueryResult;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.BooleanSupplier;
import reactor.core.publisher.Mono;

/** Lets a scratch server write rows into a stream. They pass through a named pipe, so they touch no disk, and a row may have any length. Blocks. */
final class RowCopy {
    private static final int BUFFER_BYTES = 1 << 16;

    private final ScratchServer server;
    private final PostgresConnection session;
    private final Path pipe;

    /** The form of the rows. Each ends with a line feed, unless that stands in the quotes of CSV. */
    enum Form {
        TEXT,
        CSV
    }

    RowCopy(ScratchServer server, PostgresConnection session) {
        this.server = server;
        this.session = session;
        this.pipe = server.place().root().resolve("rows");
        awaitDone(session.query("COPY (SELECT WHERE false) TO PROGRAM "
                + literal("command -p mkfifo -m 600 "
                        + ShellWord.of(server.place().data().relativize(pipe)))));
    }

    /**
     * Returns how many rows it has passed on.
     *
     * @param source what stands between COPY and TO
     * @param options what follows the destination
     * @param isChosen asked once for each row
     */
    long copy(String source, String options, Form form, BooleanSupplier isChosen, OutputStream out) throws IOException {
        // While this process holds the pipe open for writing too, neither side waits for the other, and the reader sees
        // no early end.
        try (FileChannel held = FileChannel.open(pipe, StandardOpenOption.READ, StandardOpenOption.WRITE);
                InputStream in = Channels.newInputStream(FileChannel.open(pipe, StandardOpenOption.READ))) {
            Mono<QueryResult> writing = session.query("COPY " + source + server.copyTo(pipe) + options)
                    .doFinally(any -> release(held));
            return await(Mono.zip(
                    sequential(() -> pass(in, form, isChosen, out))
                            .onErrorMap(IOException.class, UncheckedIOException::new),
                    writing,
                    (rows, any) -> rows));
        }
    }

    private static void release(FileChannel held) {
        try {
            held.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static long pass(InputStream in, Form form, BooleanSupplier isChosen, OutputStream out) throws IOException {
        long rows = 0;
        boolean isQuoted = false;
        boolean passes = isChosen.getAsBoolean();
        byte[] buffer = new byte[BUFFER_BYTES];
        for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
            int kept = 0;
            for (int i = 0; i < read; i++) {
                byte next = buffer[i];
                if (passes) {
                    buffer[kept++] = next;
                }
                isQuoted ^= next == '"' && form == Form.CSV;
                if (next == '\n' && !isQuoted) {
                    rows += passes ? 1 : 0;
                    passes = isChosen.getAsBoolean();
                }
            }
            out.write(buffer, 0, kept);
        }
        return rows;
    }
}
