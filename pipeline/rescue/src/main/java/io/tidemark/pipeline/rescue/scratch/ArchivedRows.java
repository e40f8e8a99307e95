package io.tidemark.pipeline.rescue.scratch;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.sequential;

import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import reactor.core.publisher.Mono;

/** Counts the rows in a dump of pg_dump's custom format, which pg_restore prints for that. No row goes to a disk. One use. Blocks. */
public final class ArchivedRows implements PgDump.Witness, AutoCloseable {
    private static final int MOST_ERROR_BYTES = 4096;

    private final long expected;
    private final Path errors;
    private final Process pgRestore;
    private final Mono<Long> counted;
    private boolean reads = true;

    /** @param expected how many rows the dump must have */
    public ArchivedRows(PgDump dump, long expected) {
        this.expected = expected;
        Path beside = dump.program().resolveSibling("pg_restore");
        Path root = dump.server().place().root();
        this.errors = root.resolve("pg_restore.log");
        try {
            this.pgRestore = new ProcessBuilder(
                            Files.isExecutable(beside) ? beside.toString() : "pg_restore", "--data-only", "--file=-")
                    .directory(root.toFile())
                    .redirectError(errors.toFile())
                    .start();
        } catch (IOException e) {
            throw new UsageError(
                    "cannot run pg_restore, which counts the rows of the dump",
                    "install it beside " + dump.program() + ", or name another pg_dump: --pg-dump FILE",
                    e);
        }
        InputStream script = pgRestore.getInputStream();
        Mono<Long> counting = sequential(() -> WrittenRows.inScript(script));
        this.counted = counting.cache();
        // The count begins now, because pg_restore stops reading while nobody takes its output.
        var unused = counted.onErrorComplete().subscribe();
    }

    @Override
    public void see(byte[] bytes) {
        try {
            if (reads) {
                pgRestore.getOutputStream().write(bytes);
            }
        } catch (IOException ended) {
            // The exit code of pg_restore and the number of rows show whether it has read enough.
            reads = false;
        }
    }

    @Override
    public void approve(String consequence) throws IOException {
        try (OutputStream input = pgRestore.getOutputStream()) {
            input.flush();
        } catch (IOException ended) {
            reads = false;
        }
        long written = await(counted);
        awaitDone(Mono.fromFuture(pgRestore.onExit()));
        if (pgRestore.exitValue() != 0) {
            try (InputStream said = Files.newInputStream(errors)) {
                throw new IntegrityFailed(
                        "pg_restore cannot read the dump: "
                                + ServerEncoding.guess(said.readNBytes(MOST_ERROR_BYTES))
                                        .strip() + "; " + consequence,
                        "pg_restore must be as new as pg_dump; name a pg_dump that has one beside it: --pg-dump FILE");
            }
        }
        if (written != expected) {
            throw new IntegrityFailed(
                    "the tables have " + expected + " rows at the target, but " + written + " were written; "
                            + consequence,
                    "write the whole database: leave --schema out, and add --database NAME");
        }
    }

    @Override
    public void close() {
        pgRestore.destroyForcibly();
    }
}
