package io.tidemark.pipeline.backup.run;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.pipeline.backup.request.BackupParts.Claim;
import io.tidemark.pipeline.backup.request.BackupParts.Rivals;
import io.tidemark.pipeline.backup.request.BackupSettings;
import io.tidemark.pipeline.backup.request.BackupTarget;
import io.tidemark.pipeline.backup.request.TargetSet;
import io.tidemark.pipeline.backup.source.Shelf;
import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.failure.Busy;
import io.tidemark.pipeline.repository.catalog.expiry.Intent;
import io.tidemark.pipeline.repository.catalog.expiry.UnfinishedBackups;
import io.tidemark.pipeline.repository.catalog.heads.SavedSettings;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.manifest.BackupKind;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.SealedBody;
import io.tidemark.pipeline.repository.stage.Compress;
import io.tidemark.sinks.testing.MemoryStore;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/** Backups that start while another one of the same cluster runs, on this host or on another. */
final class BackupRaceTest {
    private static final Instant NIGHT = Instant.parse("2026-12-24T02:30:00Z");
    private static final BackupSettings SETTINGS =
            new BackupSettings(1, 2, 1 << 20, 1, 1 << 20, Path.of("/none"), "tidemark test");

    private final Scheduler cpu = Schedulers.newParallel("test-cpu", 1);
    private final Shelf shelf = new Shelf("local", new MemoryStore(), cpu);

    @AfterEach
    void end() {
        shelf.close();
        cpu.dispose();
    }

    private Intents backup(int label, String host, Duration later) {
        return backup(label, host, later, Rivals.RESPECTED);
    }

    private Intents backup(int label, String host, Duration later, Rivals rivals) {
        return backup(label, host, Clock.fixed(NIGHT.plus(later), ZoneOffset.UTC), rivals);
    }

    private Intents backup(int label, String host, Clock clock, Rivals rivals) {
        BackupTarget target = shelf.target(Requirement.REQUIRED);
        BackupLabel own = BackupLabel.of(NIGHT, label);
        return new Intents(
                new TargetSet(List.of(target), cpu, EventLog.silent()),
                Shelf.SYSTEM,
                own,
                new Node(host),
                SETTINGS,
                clock,
                cpu,
                new BackupRace(
                        target.objects(),
                        Shelf.SYSTEM,
                        own,
                        new Claim("lock-of-" + host, null, rivals, "", SavedSettings.NONE),
                        clock));
    }

    private static void keep(Intents backup) {
        backup.keep().block();
    }

    private void assertRefused(Intents backup) {
        assertThatThrownBy(() -> keep(backup))
                .isInstanceOf(Busy.class)
                .hasMessageContaining("node db1 takes")
                .hasMessageContaining("since 2026-12-24T02:30:00Z");
    }

    @Test
    void whileAnotherHostBacksTheClusterUp_aBackupIsRefused_andStoresNothing() {
        keep(backup(2, "db1", Duration.ZERO));

        assertRefused(backup(1, "db2", Duration.ofMinutes(5)));
        assertRefused(backup(3, "db2", Duration.ofMinutes(5)));

        assertThat(running(Duration.ofMinutes(5))).isEqualTo(1);
        assertThatCode(() -> keep(backup(4, "db2", Duration.ofMinutes(5), Rivals.IGNORED)))
                .doesNotThrowAnyException();
    }

    /** Each has stored its intent before it could see the other one. */
    @Test
    void ofTwoBackupsStartedAtTheSameMoment_theOneWithTheSmallerLabelContinues() {
        keep(backup(1, "db1", Duration.ZERO, Rivals.IGNORED));
        keep(backup(2, "db2", Duration.ZERO, Rivals.IGNORED));

        assertThatCode(() -> race(1, "db1").requireFirst().block()).doesNotThrowAnyException();
        assertThatThrownBy(() -> race(2, "db2").requireFirst().block()).isInstanceOf(Busy.class);
    }

    private BackupRace race(int label, String host) {
        return new BackupRace(
                shelf.objects(),
                Shelf.SYSTEM,
                BackupLabel.of(NIGHT, label),
                new Claim("lock-of-" + host, null, Rivals.RESPECTED, "", SavedSettings.NONE),
                Clock.fixed(NIGHT, ZoneOffset.UTC));
    }

    @Test
    void backupKilledOnThisHost_delaysNobody_andOnAnotherHostItCountsForMinutes() {
        keep(backup(1, "db1", Duration.ZERO));

        assertThatCode(() -> keep(backup(2, "db1", Duration.ofMinutes(1)))).doesNotThrowAnyException();
        assertThatCode(() -> keep(backup(3, "db2", Duration.ofMinutes(8)))).doesNotThrowAnyException();
        assertThat(running(Duration.ofHours(5)))
                .as("their packs stay protected")
                .isEqualTo(3);
    }

    @Test
    void heartbeats_keepTheClaim_butNotTheDeadline_andEndIfNothingIsStored() {
        AtomicReference<Instant> now = new AtomicReference<>(NIGHT);
        Clock clock = new Clock() {
            @Override
            public Instant instant() {
                return now.get();
            }

            @Override
            public ZoneId getZone() {
                return ZoneOffset.UTC;
            }

            @Override
            public Clock withZone(ZoneId zone) {
                return this;
            }
        };
        Intents slow = backup(1, "db1", clock, Rivals.RESPECTED);
        keep(slow);

        now.set(NIGHT.plus(Duration.ofMinutes(58)));
        slow.heartbeat().block();
        assertRefused(backup(2, "db2", Duration.ofMinutes(63)));
        assertThat(running(Intent.LIFETIME)).isZero();

        now.set(NIGHT.plus(Duration.ofMinutes(62)));
        slow.heartbeat().block();
        assertThatCode(() -> keep(backup(2, "db2", Duration.ofMinutes(65)))).doesNotThrowAnyException();
    }

    @Test
    void backupThatWasSilentWhileALaterOneRan_countsAsKilled() {
        keep(backup(1, "db1", Duration.ZERO));
        awaitDone(shelf.objects()
                .put(ObjectNames.manifest(Shelf.SYSTEM, BackupLabel.of(NIGHT.plusSeconds(30), 2)), body(new byte[1])));

        assertThatCode(() -> keep(backup(3, "db2", Duration.ofMinutes(1)))).doesNotThrowAnyException();
    }

    @Test
    void backupOfAVersionWithoutHeartbeats_countsForAnHour() {
        BackupLabel label = BackupLabel.of(NIGHT, 1);
        Intent older = new Intent(
                        label, 1, BackupKind.FULL, null, new Node("db1"), NIGHT, NIGHT.plus(Intent.LIFETIME), null)
                .claimedBy("lock-of-db1");
        awaitDone(shelf.objects().put(ObjectNames.intent(Shelf.SYSTEM, label, 1), body(older.write())));

        assertRefused(backup(2, "db2", Duration.ofMinutes(40)));
        assertThatCode(() -> keep(backup(2, "db2", Duration.ofMinutes(61)))).doesNotThrowAnyException();
    }

    private SealedBody body(byte[] content) {
        return SealedBody.ofBytes(
                ByteBuffer.wrap(content), digest -> Facts.of("intent", digest, NIGHT, "older"), new Compress(1, cpu));
    }

    @Test
    void backupThatHasFailed_doesNotCountAsRunning() {
        Intents failed = backup(1, "db1", Duration.ZERO);
        keep(failed);
        assertThat(running(Duration.ofMinutes(1))).isEqualTo(1);

        failed.withdraw().block();

        assertThat(running(Duration.ofMinutes(1))).isZero();
        assertThatCode(() -> keep(backup(2, "db2", Duration.ofMinutes(1)))).doesNotThrowAnyException();
    }

    /** Counts the backups whose packs an expiry would keep just after this time. */
    private int running(Duration later) {
        return UnfinishedBackups.of(
                        shelf.objects(), Shelf.SYSTEM, NIGHT.plus(later).plusNanos(1))
                .labels()
                .size();
    }
}
