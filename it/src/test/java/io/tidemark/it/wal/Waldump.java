package io.tidemark.it.wal;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.Programs;
import io.tidemark.pipeline.postgres.wal.WaldumpLine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Runs pg_waldump. The PostgreSQL archives that the build downloads do not contain it, so it must be installed on the machine.
 */
final class Waldump {
    // Long lines are cut, because pg_waldump also prints the content of logical messages. Only the first lines are
    // kept, because Programs would otherwise keep only the end of long output.
    private static final String SHORTENED = "\"$@\" | cut -c1-4000 | head -n 2000";

    private Waldump() {}

    /** Returns the records from a position on; nothing if pg_waldump is not installed for this version. */
    static List<WaldumpLine> ofFirstTimeline(TestEnvironment environment, int major, Path pgWal, Lsn start) {
        return program(Stream.of(environment.postgres(major), installed(major)))
                .map(program -> ofFirstTimeline(environment.programs(), program, pgWal, start))
                .orElse(List.of());
    }

    /** Returns the installed program for a version. */
    static Optional<Path> program(int major) {
        return program(Stream.of(installed(major)));
    }

    private static Path installed(int major) {
        return Path.of("/usr/lib/postgresql/" + major);
    }

    private static Optional<Path> program(Stream<Path> installations) {
        return installations
                .map(installation -> installation.resolve("bin/pg_waldump"))
                .filter(Files::isExecutable)
                .findFirst();
    }

    /** Runs this program and returns the records from a position on. */
    static List<WaldumpLine> ofFirstTimeline(Programs programs, Path program, Path pgWal, Lsn start) {
        Programs.Outcome outcome = programs.run(
                List.of(
                        "/bin/sh",
                        "-c",
                        SHORTENED,
                        "sh",
                        program.toString(),
                        "--path=" + pgWal,
                        "--start=" + start,
                        "--end=" + end(pgWal),
                        "--timeline=1"),
                Path.of("/"),
                // Other tests can keep the machine busy.
                Duration.ofMinutes(10));
        List<WaldumpLine> lines =
                outcome.output().lines().map(WaldumpLine::parse).toList();
        assertThat(lines).as(outcome.errors()).isNotEmpty();
        return lines;
    }

    /** Returns the end of the last segment. Without an end, pg_waldump waits 5 s for the next segment. */
    private static Lsn end(Path pgWal) {
        try (Stream<Path> files = Files.list(pgWal)) {
            Path last = files.filter(file -> file.getFileName().toString().matches("00000001[0-9A-F]{16}"))
                    .filter(file -> file.toFile().length() > 0)
                    .max(Comparator.naturalOrder())
                    .orElseThrow();
            WalSegmentSize size = new WalSegmentSize((int) Files.size(last));
            return WalSegmentName.parse(last.getFileName().toString()).end(size);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
