package io.tidemark.pipeline.archive.receive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.UsageError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.test.scheduler.VirtualTimeScheduler;

final class HeartbeatTest {
    private final VirtualTimeScheduler time = VirtualTimeScheduler.create();

    @TempDir
    Path directory;

    @Test
    void file_staysNewWhileTheReceiverWaits_andGetsOldWhenAStepIsOverdue() throws IOException {
        Path file = directory.resolve("heartbeat");
        try (Heartbeat heartbeat = new Heartbeat(time)) {
            heartbeat.showIn(file);
            assertThat(ageAfter(Duration.ofMinutes(6), file))
                    .as("a store is tried for five minutes")
                    .isZero();

            heartbeat.nextStepWithin(Heartbeat.WHILE_STREAMING);
            assertThat(ageAfter(Duration.ofMinutes(5), file)).isEqualTo(Duration.ofMinutes(3));

            heartbeat.nextStepWithin(Heartbeat.WHILE_CONNECTING);
            Files.delete(file);
            assertThat(ageAfter(Duration.ofMinutes(1), file)).isZero();
        }
        assertThat(ageAfter(Duration.ofMinutes(1), file)).isEqualTo(Duration.ofMinutes(1));
    }

    @Test
    void file_thatExists_keepsItsContent_andOneThatCannotBeMadeIsRefused() throws IOException {
        try (Heartbeat heartbeat = new Heartbeat(time)) {
            Path file = Files.writeString(directory.resolve("other"), "content");
            heartbeat.showIn(file);
            assertThat(file).hasContent("content");
            assertThatThrownBy(() -> heartbeat.showIn(directory.resolve("missing/heartbeat")))
                    .isInstanceOf(UsageError.class)
                    .hasMessageContaining("missing/heartbeat cannot be written");
        }
    }

    private Duration ageAfter(Duration passing, Path file) throws IOException {
        time.advanceTimeBy(passing);
        return Duration.ofMillis(time.now(TimeUnit.MILLISECONDS)
                - Files.getLastModifiedTime(file).toMillis());
    }

    @Test
    void file_getsOldWhileTheReceiverIsRefused_howeverOftenItTries() throws IOException {
        assertThat(Receiver.isAnOutage(new PostgresFailed("connection refused")))
                .isTrue();
        assertThat(Receiver.isAnOutage(new PostgresFailed("starting up", null, "57P03", List.of(), null)))
                .isTrue();
        assertThat(Receiver.isAnOutage(new PostgresFailed("invalidated", null, "55000", List.of(), null)))
                .isFalse();
        assertThat(Receiver.isAnOutage(new RefusedForSafety("stale primary", "stop it")))
                .isFalse();
        Path file = directory.resolve("heartbeat");
        try (Heartbeat heartbeat = new Heartbeat(time)) {
            heartbeat.showIn(file);
            heartbeat.suspend();
            heartbeat.nextStepWithin(Heartbeat.WHILE_CONNECTING);
            assertThat(ageAfter(Duration.ofMinutes(2), file)).isEqualTo(Duration.ofMinutes(2));

            heartbeat.resume();
            assertThat(ageAfter(Duration.ofMinutes(1), file)).isZero();
        }
    }
}
