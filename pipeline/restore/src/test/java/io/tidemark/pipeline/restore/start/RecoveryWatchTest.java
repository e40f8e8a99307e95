package io.tidemark.pipeline.restore.start;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.event.Progress;
import io.tidemark.pipeline.repository.catalog.timeline.TimelinePath;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.scheduler.Schedulers;

final class RecoveryWatchTest {
    private static final TimelinePath PATH =
            new TimelinePath(List.of(new TimelinePath.Leg(TimelineId.of(1), Lsn.INVALID, null)));

    @Test
    void pauseForALowSetting_isNoticed_whileClientsFillTheLog(@TempDir Path data) throws IOException {
        Process postmaster =
                new ProcessBuilder("sleep", "60").directory(data.toFile()).start();
        try {
            Files.writeString(data.resolve("postmaster.pid"), postmaster.pid() + "\n");
            Path log = Files.createFile(data.resolve("server.log"));
            ServerProcess server = ServerProcess.running(List.of(), data, log);
            Files.writeString(
                    log,
                    "WARNING:  hot standby is not possible because of insufficient parameter settings\n"
                            + "FATAL:  the database system is starting up\n".repeat(100_000));
            Lsn end = Lsn.parse("0/3000100");
            Course course = new Course(
                    data,
                    Lsn.parse("0/2000028"),
                    1 << 24,
                    new ExpectedEnd(end, end, ExpectedEnd.Aim.TARGET, PATH, WalSegmentSize.DEFAULT));

            assertThatThrownBy(() -> new RecoveryWatch(course, Clock.systemUTC(), Schedulers.boundedElastic())
                            .follow(
                                    () -> server,
                                    waiting -> {
                                        throw new AssertionError("the watch goes on waiting");
                                    },
                                    Progress.silent()))
                    .hasMessageContaining("a setting is lower than it was on the origin");
        } finally {
            postmaster.destroyForcibly();
        }
    }
}
