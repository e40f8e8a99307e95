package io.tidemark.pipeline.server.start;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.event.Progress;
import io.tidemark.pipeline.postgres.wal.WalFixtures;
import io.tidemark.pipeline.repository.catalog.timeline.TimelinePath;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.scheduler.Schedulers;

final class RecoveryWatchTest {
    private static final TimelinePath PATH =
            new TimelinePath(List.of(new TimelinePath.Leg(TimelineId.of(1), Lsn.INVALID, null)));

    @Test
    void pauseForALowSetting_isNoticed_withoutTheLog(@TempDir Path data) throws IOException {
        Process postmaster =
                new ProcessBuilder("sleep", "60").directory(data.toFile()).start();
        try {
            Files.writeString(data.resolve("postmaster.pid"), postmaster.pid() + "\n");
            Path log = Files.createFile(data.resolve("server.log"));
            ServerProcess server = ServerProcess.running(List.of(), data, log);
            Path program = Files.writeString(
                    data.resolve("postgres"), "#!/bin/sh\ncase $2 in hot_standby) echo on ;; *) echo 1 ;; esac\n");
            Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
            Files.writeString(data.resolve("postmaster.opts"), program + " \"-D\" \"" + data + "\"\n");
            Files.write(
                    Files.createDirectory(data.resolve("global")).resolve("pg_control"),
                    Arrays.copyOf(WalFixtures.clusterControl(), 8192));
            Files.createFile(data.resolve("recovery.signal"));
            Lsn end = Lsn.parse("0/3000100");
            Course course = new Course(
                    data,
                    Lsn.parse("0/2000028"),
                    1 << 24,
                    new ExpectedEnd(end, end, ExpectedEnd.Aim.TARGET, PATH, WalSegmentSize.DEFAULT));

            assertThatThrownBy(() -> new RecoveryWatch(course, Clock.systemUTC(), Schedulers.boundedElastic())
                            .follow(() -> server, waiting -> Optional.empty(), Progress.silent()))
                    .hasMessageContaining("a setting is lower than it was on the origin (max_connections needs 20");
        } finally {
            postmaster.destroyForcibly();
        }
    }
}
