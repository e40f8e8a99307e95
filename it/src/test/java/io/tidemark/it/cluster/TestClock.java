package io.tidemark.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.demo.scratch.ScratchDirectory;
import io.tidemark.pipeline.demo.servers.SearchPath;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteOrder;
import java.nio.LongBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import org.opentest4j.TestAbortedException;

/**
 * A clock that a test can put forward for PostgreSQL and Tidemark together, while they run. They preload {@code warm/clock.c} for that. A test
 * process has one such clock, because the processes of {@link WarmJava} outlive a test.
 */
public final class TestClock {
    private static final int TABLE_BYTES = 4096;

    private final Path file;
    private final LongBuffer table;
    private Duration ahead = Duration.ZERO;

    TestClock(ScratchDirectory scratch) throws IOException {
        file = scratch.readableFile("clock", new byte[TABLE_BYTES]);
        try (InputStream source = TestClock.class.getResourceAsStream("/warm/clock.c");
                FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            table = channel.map(FileChannel.MapMode.READ_WRITE, 0, TABLE_BYTES)
                    .order(ByteOrder.nativeOrder())
                    .asLongBuffer();
            compile(scratch.readableFile("clock.c", source.readAllBytes()), Path.of(file + ".so"));
        }
    }

    private static void compile(Path source, Path library) throws IOException {
        Path compiler = SearchPath.find("cc").orElseThrow(() -> new TestAbortedException("needs cc, a compiler for C"));
        Process process = new ProcessBuilder(
                        compiler.toString(), "-shared", "-fPIC", "-O1", "-o", library.toString(), source.toString())
                .redirectErrorStream(true)
                .start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.onExit().join().exitValue()).as(said).isZero();
        Files.setPosixFilePermissions(library, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    public Map<String, String> variables() {
        return Map.of("TEST_CLOCK", file.toString(), "LD_PRELOAD", file + ".so");
    }

    /** Goes back to the real time. */
    public void reset() {
        table.put(0, 0);
        ahead = Duration.ZERO;
    }

    public Instant now() {
        return Instant.now().plus(ahead);
    }

    public void passDays(int days) {
        ahead = ahead.plusDays(days);
        int jumps = (int) table.get(0);
        table.put(1 + 2 * jumps, ChronoUnit.NANOS.between(Instant.EPOCH, Instant.now()));
        table.put(2 + 2 * jumps, ahead.toSeconds());
        table.put(0, jumps + 1L);
    }
}
