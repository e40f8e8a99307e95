package io.tidemark.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.ScratchDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;

/**
 * Makes data directories. initdb runs once for each version and set of options, and later clusters are copies of its result. Each copy gets
 * a system identifier of its own, so it is another cluster for PostgreSQL and for Tidemark.
 */
final class ClusterTemplates {
    /** Where the long header of a segment's first page has the system identifier. No checksum covers it. */
    private static final int IDENTIFIER_IN_WAL = 24;

    private final ScratchDirectory scratch;
    private final Map<List<Object>, Path> templates = new HashMap<>();
    private final Random random = new SecureRandom();

    ClusterTemplates(ScratchDirectory scratch) {
        this.scratch = scratch;
    }

    /** @param postgres the programs that the server uses */
    synchronized void initialize(PostgresServer server, Path postgres, Path password, List<String> options) {
        List<Object> kind = List.of(postgres, options);
        Path template = templates.get(kind);
        if (template != null) {
            copy(template, server.dataDirectory());
            identify(server.dataDirectory());
            return;
        }
        server.initialize(password, options);
        if (!Files.isSymbolicLink(server.dataDirectory().resolve("pg_wal"))) {
            template = scratch.given("template-" + templates.size());
            copy(server.dataDirectory(), template);
            templates.put(kind, template);
        }
    }

    private static void copy(Path from, Path to) {
        try {
            Process copy = new ProcessBuilder(
                            "cp", "-R", "--preserve=mode,ownership", "--sparse=always", from + "/.", to.toString())
                    .redirectErrorStream(true)
                    .start();
            String said = new String(copy.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(copy.onExit().join().exitValue()).as(said).isZero();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void identify(Path data) {
        Path file = data.resolve("global/pg_control");
        try (DirectoryStream<Path> segments = Files.newDirectoryStream(data.resolve("pg_wal"), "0*")) {
            ByteBuffer control = ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.nativeOrder());
            // The place of the checksum depends on the version. It covers everything before it.
            int end = IntStream.iterate(Long.BYTES, at -> at + Integer.BYTES)
                    .filter(at -> control.getInt(at) == checksum(control, at))
                    .findFirst()
                    .orElseThrow();
            long old = control.getLong(0);
            // As initdb does it: the time in seconds, and then something that differs within a second.
            control.putLong(0, Instant.now().getEpochSecond() << 32 | Integer.toUnsignedLong(random.nextInt()));
            Files.write(file, control.putInt(end, checksum(control, end)).array());
            for (Path segment : segments) {
                try (FileChannel wal = FileChannel.open(segment, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
                    ByteBuffer found = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.nativeOrder());
                    wal.read(found, IDENTIFIER_IN_WAL);
                    if (found.getLong(0) == old) {
                        wal.write(control.slice(0, Long.BYTES), IDENTIFIER_IN_WAL);
                    }
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static int checksum(ByteBuffer control, int length) {
        CRC32C sum = new CRC32C();
        sum.update(control.slice(0, length));
        return (int) sum.getValue();
    }
}
