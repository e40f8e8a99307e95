package io.tidemark.pipeline.restore.scratch;

import static io.tidemark.pipeline.control.Await.awaitDone;

import io.tidemark.pipeline.failure.PostgresFailed;
import io.tidemark.pipeline.host.ShellWord;
import io.tidemark.pipeline.wal.encoding.ServerEncoding;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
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
record PgDump(Path program, ScratchServer server, String database, ServerEncoding encoding) {
    private static final int MOST_ERROR_BYTES = 4096;

    /** @param part an option that leaves the rows out, such as {@code --section=pre-data} */
    DumpedSchema schema(String part, List<String> relations) throws IOException {
        Path file = server.place().root().resolve("schema.sql");
        Files.deleteIfExists(file);
        append(List.of(part), relations, file);
        return DumpedSchema.parse(encoding.decode(Files.readAllBytes(file)));
    }

    /** @param relations with their schemas, both always in double quotes */
    void append(List<String> options, List<String> relations, Path file) throws IOException {
        Path root = server.place().root();
        Path errors = root.resolve("pg_dump.log");
        Path call = Files.write(root.resolve("pg_dump.sh"), call(options, relations));
        ProcessBuilder builder = new ProcessBuilder("/bin/sh", call.toString(), program.toString())
                .directory(root.toFile())
                .redirectOutput(ProcessBuilder.Redirect.appendTo(file.toFile()))
                .redirectError(errors.toFile());
        // PGHOSTADDR or PGSERVICE would lead to another server.
        builder.environment().keySet().removeIf(name -> name.startsWith("PG"));
        builder.environment().put("PGCLIENTENCODING", encoding.name());
        Process process = builder.start();
        try {
            process.getOutputStream().close();
            awaitDone(Mono.fromFuture(process.onExit()));
        } finally {
            process.destroyForcibly();
        }
        if (process.exitValue() != 0) {
            try (InputStream said = Files.newInputStream(errors)) {
                throw new PostgresFailed(
                        program + " ended with exit code " + process.exitValue() + "; no file was made",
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
