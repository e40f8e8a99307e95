package io.tidemark.pipeline.rescue.scratch;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.sequential;

import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.base.file.WholeFile;
import io.tidemark.pipeline.base.host.ShellWord;
import io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import reactor.core.publisher.Mono;

/**
 * Runs pg_dump on one database of a scratch server. Its output has the database's own encoding, because no conversion keeps every
 * text. Blocks.
 */
public record PgDump(Path program, ScratchServer server, String database, ServerEncoding encoding) {
    private static final int MOST_ERROR_BYTES = 4096;
    private static final int BUFFER_BYTES = 1 << 16;
    private static final String NO_FILE = "no file was made";
    private static final String INCOMPLETE = "the dump on standard output is incomplete";

    /** Sees a dump of the custom format before its reader gets the end. */
    public interface Witness {
        /** Approves every dump. */
        Witness NONE = new Witness() {};

        default void see(byte[] bytes) {}

        /**
         * Fails unless the dump is complete.
         *
         * @param consequence of a failure, for its message
         */
        default void approve(String consequence) throws IOException {}
    }

    /**
     * @param part an option that leaves the rows out, such as {@code --section=pre-data}
     * @param relations with their schemas, both always in double quotes
     */
    DumpedSchema schema(String part, List<String> relations) throws IOException {
        Path file = server.place().root().resolve("schema.sql");

        finish(start(List.of(part), relations, Redirect.to(file.toFile())), NO_FILE);
        return DumpedSchema.parse(encoding.decode(WholeFile.LIST.bytes(file)));
    }

    /**
     * Writes the custom format. The file must not be opened for appending: pg_dump goes back, and notes where each table begins.
     *
     * @param selection options of pg_dump; empty for the whole database
     */
    public void archive(List<String> selection, Witness witness, Path file) throws IOException {
        finish(start(custom(selection), List.of(), Redirect.to(file.toFile())), NO_FILE);
        if (!witness.equals(Witness.NONE)) {
            try (InputStream in = Files.newInputStream(file)) {
                for (byte[] next = in.readNBytes(BUFFER_BYTES); next.length > 0; next = in.readNBytes(BUFFER_BYTES)) {
                    witness.see(next);
                }
            }
            witness.approve(NO_FILE);
        }
    }

    /** Does the same for a stream, and returns the length. The last bytes wait for pg_dump's exit code, which the reader cannot see. */
    public long archive(List<String> selection, Witness witness, PrintStream out) throws IOException {
        Process process = start(custom(selection), List.of(), Redirect.PIPE);
        try {
            Rest rest = await(sequential(() -> allButTheEnd(process.getInputStream(), witness, out)));
            finish(process, INCOMPLETE);
            witness.approve(INCOMPLETE);
            write(rest.bytes(), out);
            return rest.position() + rest.bytes().limit();
        } finally {
            process.destroyForcibly();
        }
    }

    private static List<String> custom(List<String> selection) {
        return Stream.concat(Stream.of("--format=custom"), selection.stream()).toList();
    }

    private record Rest(long position, ByteBuffer bytes) {}

    private static Rest allButTheEnd(InputStream in, Witness witness, PrintStream out) throws IOException {
        Rest rest = new Rest(0, ByteBuffer.allocate(0));
        for (byte[] next = in.readNBytes(BUFFER_BYTES); next.length > 0; next = in.readNBytes(BUFFER_BYTES)) {
            witness.see(next);
            write(rest.bytes(), out);
            rest = new Rest(rest.position() + rest.bytes().limit(), ByteBuffer.wrap(next));
        }
        return rest;
    }

    private static void write(ByteBuffer bytes, PrintStream out) {
        out.write(bytes.array(), bytes.arrayOffset(), bytes.limit());
        if (out.checkError()) {
            throw new StoreFailed(INCOMPLETE + ": its reader has ended, or its disk is full");
        }
    }

    private Path errors() {
        return server.place().root().resolve("pg_dump.log");
    }

    private Process start(List<String> options, List<String> relations, Redirect output) throws IOException {
        Path root = server.place().root();
        Path call = Files.write(root.resolve("pg_dump.sh"), call(options, relations));
        ProcessBuilder builder = new ProcessBuilder("/bin/sh", call.toString(), program.toString())
                .directory(root.toFile())
                .redirectInput(Path.of("/dev/null").toFile())
                .redirectOutput(output)
                .redirectError(errors().toFile());
        // PGHOSTADDR or PGSERVICE would lead to another server.
        builder.environment().keySet().removeIf(name -> name.startsWith("PG"));
        builder.environment().put("PGCLIENTENCODING", encoding.name());
        return builder.start();
    }

    /** @param consequence of a failure, for its message */
    private void finish(Process process, String consequence) throws IOException {
        try {
            awaitDone(Mono.fromFuture(process.onExit()));
        } finally {
            process.destroyForcibly();
        }
        if (process.exitValue() != 0) {
            try (InputStream said = Files.newInputStream(errors())) {
                throw new PostgresFailed(
                        program + " ended with exit code " + process.exitValue() + "; " + consequence,
                        null,
                        null,
                        ServerEncoding.guess(said.readNBytes(MOST_ERROR_BYTES))
                                .lines()
                                .toList(),
                        null);
            }
        }
    }

    /** Java can give a program only arguments in its own encoding. A shell script can have any bytes. */
    private byte[] call(List<String> options, List<String> relations) {
        ByteArrayOutputStream script = new ByteArrayOutputStream();
        for (Map.Entry<String, String> variable : server.variables(database).entrySet()) {
            script.writeBytes(ServerEncoding.SQL_ASCII.encode(
                    "export " + variable.getKey() + "=" + ShellWord.of(variable.getValue()) + "\n"));
        }
        script.writeBytes(encoding.encode(Stream.of(
                        Stream.of("--no-password", "--strict-names", "--encoding=" + encoding.name()),
                        options.stream(),
                        relations.stream().map("--table="::concat))
                .flatMap(words -> words)
                .map(ShellWord::of)
                .collect(Collectors.joining(" ", "exec \"$1\" ", "\n"))));
        return script.toByteArray();
    }
}
