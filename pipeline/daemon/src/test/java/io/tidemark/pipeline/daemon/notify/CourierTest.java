package io.tidemark.pipeline.daemon.notify;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.base.config.reading.ConfigurationReader;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.base.hint.ClusterHints;
import io.tidemark.pipeline.check.health.RecoveryTime;
import io.tidemark.pipeline.daemon.metrics.HostMetrics;
import io.tidemark.pipeline.daemon.metrics.Standing;
import io.tidemark.pipeline.postgres.WalProtection;
import io.tidemark.pipeline.postgres.pgwal.ArchiverProcess;
import io.tidemark.pipeline.postgres.pgwal.WaitingWal;
import io.tidemark.pipeline.postgres.pgwal.WalDirectory;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.production.Outlook;
import io.tidemark.pipeline.repository.catalog.production.Production;
import io.tidemark.pipeline.repository.catalog.recovery.RecoveryWindow;
import io.tidemark.pipeline.repository.catalog.recovery.TimelinesInUse;
import io.tidemark.pipeline.repository.catalog.rehearsal.Rehearsals;
import io.tidemark.pipeline.runtime.cluster.FirstBackup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.test.scheduler.VirtualTimeScheduler;

/** Which messages a receiver gets for a series of states. */
final class CourierTest {
    private static final Duration PATIENCE = Duration.ofMinutes(10);
    private static final ClusterSettings PROD = ConfigurationReader.read(
                    null,
                    List.of("cluster.prod.backup.max-age=7d", "cluster.prod.data-directory=/data"),
                    Map.of("TIDEMARK_CONFIG", ""),
                    Path.of("/"))
            .configuration()
            .cluster(null);
    private static final Standing.Schedule NOT_RUN = new Standing.Schedule(null, null, null, 0, 0, null, null);

    private final VirtualTimeScheduler time = VirtualTimeScheduler.create();
    private final Clock clock = new Clock() {
        @Override
        public Instant instant() {
            return Instant.ofEpochMilli(time.now(TimeUnit.MILLISECONDS));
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
    private final List<String> sent = new ArrayList<>();
    private final List<String> events = new ArrayList<>();
    private final Set<Standing.Fault> ofOutages = new HashSet<>();
    private Receiver receiver =
            notice -> sent.add(notice.state().word() + " " + notice.problem().key());
    private Path file;
    private Courier courier;

    private boolean surveyed = true;
    private String storeProblem;
    private Instant waitingSince;
    private int damaged;
    private Instant lastBackup = Instant.EPOCH;
    private Standing.Schedule schedule = NOT_RUN;
    private List<Standing.Expiry> expiries = List.of();

    @BeforeEach
    void start(@TempDir Path directory) {
        file = directory.resolve("memory/problems");
        restart();
    }

    private void restart() {
        ofOutages.clear();
        schedule = NOT_RUN;
        courier = new Courier(
                "notify.webhook", file, clock, event -> events.add(event.kind().code()));
    }

    private Standing standing() {
        Instant now = clock.instant();
        RecoveryWindow window = new RecoveryWindow(
                SystemIdentifier.parse("7710995161739907408"),
                1,
                lastBackup,
                lastBackup,
                now,
                now,
                Collections.nCopies(damaged, WalSegmentName.parse("000000010000000000000008")),
                null,
                null,
                damaged,
                null,
                0,
                Collections.emptySortedMap(),
                null);
        Standing.Repository repository = new Standing.Repository(
                "local",
                Requirement.REQUIRED,
                0,
                0,
                null,
                Map.of(),
                null,
                null,
                surveyed ? now : null,
                storeProblem,
                surveyed
                        ? new Outlook(
                                Production.NONE,
                                List.of(),
                                window,
                                TimelinesInUse.NO_CHOICE,
                                null,
                                Rehearsals.NONE,
                                null)
                        : null,
                0,
                -1,
                surveyed ? new Standing.Listed(now, now, /* hasChanged= */ false) : null);
        WalDirectory wal = new WalDirectory(
                waitingSince == null ? WaitingWal.NONE : new WaitingWal(1, 0, waitingSince),
                1,
                1,
                null,
                ArchiverProcess.RUNS,
                Map.of(),
                null,
                null,
                WalProtection.NOT_WANTED,
                null);
        return new Standing(
                now,
                now,
                0,
                List.of(new Standing.Cluster(
                        PROD,
                        new Standing.Wal(wal, null, 0, null, null),
                        Map.of(),
                        0,
                        schedule,
                        List.of(),
                        List.of(repository),
                        Standing.Receiver.NONE,
                        null,
                        null,
                        null,
                        FirstBackup.State.DUE,
                        RecoveryTime.Way.ORDINARY)),
                expiries,
                HostMetrics.Range.EVERYTHING,
                null);
    }

    /** Lets time pass, and returns what the next round sends. */
    private List<String> after(Duration passed) {
        time.advanceTimeBy(passed);
        sent.clear();
        courier.round(Symptoms.of(standing(), PATIENCE, cluster -> ClusterHints.NONE, ofOutages), receiver);
        return List.copyOf(sent);
    }

    private List<String> soon() {
        return after(Duration.ofMinutes(1));
    }

    private void backupFails(String kind) {
        schedule = new Standing.Schedule(
                null, null, null, 0, 1, new Standing.Fault(clock.instant(), kind, "no answer"), null);
    }

    @Test
    void outage_isToldOnce_thenDaily_andEndsOnlyOnEvidence() {
        storeProblem = "away";
        waitingSince = clock.instant();
        assertThat(soon()).isEmpty();
        assertThat(after(PATIENCE)).containsExactly("problem prod/archiving");
        assertThat(after(Duration.ofHours(23))).isEmpty();

        restart();
        surveyed = false;
        storeProblem = null;
        waitingSince = null;
        assertThat(soon()).as("nothing is known about the store yet").isEmpty();
        storeProblem = "away";
        assertThat(after(Duration.ofHours(1))).containsExactly("reminder prod/archiving");

        surveyed = true;
        storeProblem = null;
        assertThat(soon()).containsExactly("resolved prod/archiving");
        restart();
        assertThat(after(Duration.ofDays(2))).isEmpty();
    }

    @Test
    void jobThatFailsInAnOutage_isPartOfIt_untilItFailsAfterwards() {
        storeProblem = "away";
        backupFails("store");
        assertThat(soon()).containsExactly("problem prod/archiving");
        storeProblem = null;
        assertThat(soon()).containsExactly("resolved prod/archiving");
        assertThat(soon()).isEmpty();

        backupFails("store");

        assertThat(soon()).containsExactly("problem prod/job/backup");
    }

    @Test
    void failedBackup_outlastsARestart_untilThereIsANewerOne() {
        assertThat(soon()).isEmpty();
        backupFails("postgres");
        assertThat(soon()).containsExactly("problem prod/job/backup");

        restart();
        assertThat(soon()).isEmpty();
        lastBackup = clock.instant();

        assertThat(soon()).containsExactly("resolved prod/job/backup");
    }

    @Test
    void damage_andAnOldBackup_areTold() {
        damaged = 1;
        assertThat(soon()).containsExactly("problem prod/damage/local");
        damaged = 0;
        assertThat(after(Duration.ofDays(7))).containsExactly("resolved prod/damage/local");
        assertThat(after(Duration.ofHours(1))).containsExactly("problem prod/backup-age/local");
    }

    @Test
    void certificate_isNotCalledRenewed_becauseItIsNotSeen() {
        Instant end = Instant.EPOCH.plus(Duration.ofDays(20));
        expiries = List.of(
                Standing.Expiry.ofPgTde("authority", "prod", "kms", end),
                Standing.Expiry.certificate("authority", "kms", end),
                Standing.Expiry.token("vault", Instant.EPOCH));
        assertThat(soon()).containsExactly("problem certificate/prod/kms/pg_tde authority");

        expiries = List.of();

        assertThat(soon()).isEmpty();
        assertThat(after(Duration.ofHours(3))).containsExactly("unwatched certificate/prod/kms/pg_tde authority");
    }

    @Test
    void receiverThatWasAway_hearsOfAProblemThatHasEndedMeanwhile() {
        receiver = notice -> {
            throw new StoreFailed("away");
        };
        damaged = 1;
        soon();
        after(Duration.ofSeconds(1));
        assertThat(events).containsExactly("TM-NOT-002");
        damaged = 0;
        soon();
        restart();
        receiver = notice -> sent.add(notice.text());

        assertThat(soon()).singleElement().asString().contains("RESOLVED", "WAL is missing");
        assertThat(soon()).isEmpty();
    }

    @Test
    void damagedFile_isReported_andMessagesAreStillSent() throws IOException {
        Files.createDirectories(file.getParent());
        Files.writeString(file, "{\"key\": 1}\n");
        restart();
        damaged = 1;

        assertThat(soon()).containsExactly("problem prod/damage/local");
        assertThat(events).containsExactly("TM-NOT-003", "TM-NOT-001");
    }

    @Test
    void heartbeat_followsEachGoodBackupOnce_andNoFaultyOne() {
        AtomicInteger calls = new AtomicInteger();
        Heartbeat heartbeat = new Heartbeat(EventLog.silent());
        schedule = new Standing.Schedule(null, null, clock.instant(), 1, 0, null, null);
        heartbeat.round(standing(), calls::incrementAndGet);
        heartbeat.round(standing(), calls::incrementAndGet);
        time.advanceTimeBy(Duration.ofDays(1));
        schedule = new Standing.Schedule(
                null,
                null,
                clock.instant(),
                2,
                0,
                new Standing.Fault(clock.instant(), "integrity", "bad blocks"),
                null);
        heartbeat.round(standing(), calls::incrementAndGet);

        assertThat(calls).hasValue(1);
    }

    @Test
    void heartbeat_isNotCalledForOneCluster_whileAnotherFails() {
        AtomicInteger calls = new AtomicInteger();
        Heartbeat heartbeat = new Heartbeat(EventLog.silent());
        Standing.Cluster sound = standing().clusters().get(0);
        schedule = new Standing.Schedule(
                null, null, null, 0, 1, new Standing.Fault(clock.instant(), "postgres", "no connection"), null);
        Standing.Cluster withoutBackup = standing().clusters().get(0);
        schedule = NOT_RUN;
        damaged = 1;
        Standing.Cluster withAGap = standing().clusters().get(0);
        damaged = 0;
        schedule = new Standing.Schedule(null, null, clock.instant(), 1, 0, null, null);
        Standing.Cluster backedUp = standing().clusters().get(0);
        Consumer<Standing.Cluster> beside = other -> heartbeat.round(
                new Standing(
                        clock.instant(),
                        clock.instant(),
                        0,
                        List.of(backedUp, other),
                        List.of(),
                        HostMetrics.Range.EVERYTHING,
                        null),
                calls::incrementAndGet);

        beside.accept(withoutBackup);
        beside.accept(withAGap);
        assertThat(calls).hasValue(0);

        beside.accept(sound);
        assertThat(calls).hasValue(1);
    }
}
