package io.tidemark.pipeline.daemon.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.base.config.CheckRules;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.ReceiveRules;
import io.tidemark.pipeline.base.config.RehearsalRules;
import io.tidemark.pipeline.base.config.RetentionRules;
import io.tidemark.pipeline.base.config.ScheduleRules;
import io.tidemark.pipeline.base.config.TdeSettings;
import io.tidemark.pipeline.base.config.reading.ConfigurationReader;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.failure.Busy;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.daemon.schedule.SlotWork.Kept;
import io.tidemark.pipeline.daemon.schedule.SlotWork.Outcome;
import io.tidemark.pipeline.daemon.schedule.SlotWork.Taken;
import io.tidemark.pipeline.daemon.schedule.Timetable.Slot;
import io.tidemark.pipeline.repository.catalog.manifest.BackupKind;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

final class ClusterScheduleTest {
    private final Time clock = new Time(Instant.parse("2026-12-24T12:00:00Z"));
    private final List<String> events = new ArrayList<>();
    /** When each backup began. */
    private final List<String> begun = new ArrayList<>();

    private Mono<Outcome> answer = Mono.just(new Taken("20261224T120000Z-000001", null));

    /** A clock that only the test moves. */
    private static final class Time extends Clock {
        private Instant now;

        Time(Instant now) {
            this.now = now;
        }

        @Override
        public Instant instant() {
            return now;
        }

        @Override
        public ZoneId getZone() {
            return ZoneOffset.UTC;
        }

        @Override
        public Clock withZone(ZoneId zone) {
            return this;
        }
    }

    private Mono<Outcome> run(List<Slot> due) {
        begun.add(clock.now.toString());
        return answer;
    }

    private ClusterSchedule schedule(Duration delay) {
        return new ClusterSchedule(
                JobKind.BACKUP,
                new Timetable(TimetableTest.rules("schedule=30 2 * * *"), ZoneOffset.UTC),
                () -> delay,
                this::run,
                clock,
                event -> events.add(event.kind().code()));
    }

    private void pass(ClusterSchedule schedule, Duration time) {
        for (Instant end = clock.now.plus(time); clock.now.isBefore(end); ) {
            schedule.look();
            clock.now = clock.now.plus(Duration.ofMinutes(1));
        }
    }

    @Test
    void serviceThatWasDownForAWeek_takesOneBackupAtOnce_andThenOneADay() {
        ClusterSchedule schedule = schedule(Duration.ZERO);

        pass(schedule, Duration.ofDays(2));

        assertThat(begun).containsExactly("2026-12-24T12:00:00Z", "2026-12-25T02:30:00Z", "2026-12-26T02:30:00Z");
        assertThat(schedule.standing().taken()).isEqualTo(3);
        assertThat(schedule.standing().next()).isEqualTo("2026-12-27T02:30:00Z");
        assertThat(events).containsExactly("TM-SCH-002", "TM-SCH-002", "TM-SCH-002");
    }

    @Test
    void delay_appliesToEachBackup_andToTheReportedNextTime() {
        answer = Mono.just(new Kept());
        ClusterSchedule schedule = schedule(Duration.ofMinutes(17));

        pass(schedule, Duration.ofDays(1));

        assertThat(begun).containsExactly("2026-12-24T12:00:00Z", "2026-12-25T02:47:00Z");
        assertThat(schedule.standing().next()).isEqualTo("2026-12-26T02:47:00Z");
        assertThat(schedule.standing().taken()).isZero();
    }

    @Test
    void failure_isTriedAgainAfterLongerAndLongerPauses_andForgottenAfterAGoodBackup() {
        answer = Mono.error(new StoreFailed("the bucket does not answer"));
        ClusterSchedule schedule = schedule(Duration.ZERO);

        pass(schedule, Duration.ofHours(3));

        assertThat(begun)
                .containsExactly(
                        "2026-12-24T12:00:00Z",
                        "2026-12-24T12:05:00Z",
                        "2026-12-24T12:15:00Z",
                        "2026-12-24T12:35:00Z",
                        "2026-12-24T13:15:00Z",
                        "2026-12-24T14:15:00Z");
        assertThat(schedule.standing().failures()).isEqualTo(6);
        assertThat(schedule.standing().lastFailure().message()).isEqualTo("the bucket does not answer");
        assertThat(events).containsOnly("TM-SCH-003");

        answer = Mono.just(new Taken("20261224T151500Z-000001", null));
        pass(schedule, Duration.ofHours(1));

        assertThat(schedule.standing().lastFailure()).isNull();
        assertThat(begun).hasSize(7);
    }

    @Test
    void longBackup_isNotStartedTwice_andReplacesThoseThatWereDueMeanwhile() {
        Sinks.One<Outcome> end = Sinks.one();
        answer = end.asMono();
        ClusterSchedule schedule = schedule(Duration.ZERO);
        pass(schedule, Duration.ofDays(1));

        assertThat(begun).hasSize(1);
        assertThat(schedule.standing().since()).isEqualTo("2026-12-24T12:00:00Z");

        end.emitValue(new Taken("20261224T120000Z-000001", null), Sinks.EmitFailureHandler.FAIL_FAST);
        answer = Mono.just(new Kept());
        pass(schedule, Duration.ofMinutes(10));

        // The nightly backup is due by itself, and the repository shows whether one is needed.
        assertThat(begun).containsExactly("2026-12-24T12:00:00Z", "2026-12-25T12:00:00Z");
        assertThat(schedule.standing().since()).isNull();
    }

    @Test
    void backupByAnotherNode_isNoFailure_andIsCheckedLater() {
        answer = Mono.error(new Busy("node db2 takes the backup"));
        ClusterSchedule schedule = schedule(Duration.ZERO);

        pass(schedule, Duration.ofMinutes(5));

        assertThat(begun).containsExactly("2026-12-24T12:00:00Z", "2026-12-24T12:02:00Z", "2026-12-24T12:04:00Z");
        assertThat(schedule.standing().failures()).isZero();
        assertThat(events).containsOnly("TM-SCH-006");
        assertThat(schedule.standing().waitingSince())
                .as("no backup exists yet")
                .isEqualTo("2026-12-24T12:00:00Z");

        answer = Mono.just(new Kept());
        pass(schedule, Duration.ofMinutes(5));
        assertThat(schedule.standing().waitingSince()).isNull();
    }

    @Test
    void failure_isForgotten_whenAnotherNodeHasTakenTheBackup() {
        answer = Mono.error(new StoreFailed("the bucket does not answer"));
        ClusterSchedule schedule = schedule(Duration.ZERO);
        pass(schedule, Duration.ofMinutes(1));
        assertThat(schedule.standing().lastFailure()).isNotNull();

        answer = Mono.just(new Kept());
        pass(schedule, Duration.ofMinutes(10));

        assertThat(schedule.standing().lastFailure()).isNull();
    }

    @Test
    void clockThatIsSetBack_causesNoSecondBackup() {
        ClusterSchedule schedule = schedule(Duration.ZERO);
        pass(schedule, Duration.ofDays(1));
        assertThat(begun).hasSize(2);

        clock.now = clock.now.minus(Duration.ofDays(3));
        pass(schedule, Duration.ofDays(3));

        assertThat(begun).hasSize(2);
    }

    @Test
    void stop_endsTheBackupThatRuns() {
        List<String> ended = new ArrayList<>();
        answer = Mono.<Outcome>never().doOnCancel(() -> ended.add("cancelled"));
        ClusterSchedule schedule = schedule(Duration.ZERO);
        schedule.look();

        schedule.stop();

        assertThat(ended).containsExactly("cancelled");
    }

    @Test
    void delay_isTheSameForTheSameName_andDiffersBetweenHosts() {
        Duration most = Duration.ofMinutes(30);
        List<Duration> fleet = new ArrayList<>();
        for (int host = 0; host < 50; host++) {
            fleet.add(ScheduledJobs.drawn(most, "prod/db" + host));
        }

        assertThat(fleet).allMatch(delay -> !delay.isNegative() && delay.compareTo(most) <= 0);
        assertThat(fleet.stream().distinct().count()).isGreaterThan(40);
        assertThat(ScheduledJobs.drawn(most, "prod/db7")).isEqualTo(fleet.get(7));
        assertThat(ScheduledJobs.drawn(Duration.ZERO, "prod/db7")).isZero();
    }

    private ClusterJobs backupAndDrill(Mono<Outcome> ofDrill) {
        ScheduleRules nightly = TimetableTest.rules("schedule=30 2 * * *");
        ScheduleRules rules = new ScheduleRules(
                nightly.normal(),
                null,
                Duration.ZERO,
                ScheduleRules.Preferred.ANY,
                null,
                Map.of("drill", nightly.normal()),
                ScheduleRules.AfterBackup.NEW);
        JobKind drill = new JobKind("drill", "drill", (context, cluster, due) -> new Kept());
        ClusterJobs jobs = new ClusterJobs(
                List.of(JobKind.BACKUP, drill),
                clock,
                event -> events.add(event.kind().code()));
        jobs.follow(
                new ClusterSettings(
                        "prod",
                        null,
                        null,
                        null,
                        null,
                        TdeSettings.STANDARD,
                        ZoneOffset.UTC,
                        rules,
                        RetentionRules.NONE,
                        RehearsalRules.STANDARD,
                        ReceiveRules.STANDARD,
                        CheckRules.STANDARD,
                        List.of(),
                        List.of()),
                () -> Duration.ZERO,
                kind -> due -> {
                    begun.add(kind.command());
                    return kind.isBackup() ? answer : ofDrill;
                });
        return jobs;
    }

    @Test
    void otherJob_waitsForABackup_butABackupNeverWaitsForIt() {
        Sinks.One<Outcome> backup = Sinks.one();
        answer = backup.asMono();
        ClusterJobs jobs = backupAndDrill(Mono.never());
        jobs.look();
        jobs.look();
        assertThat(begun).containsExactly("backup");

        backup.emitValue(new Kept(), Sinks.EmitFailureHandler.FAIL_FAST);
        jobs.look();
        clock.now = clock.now.plus(Duration.ofDays(1));
        jobs.look();
        assertThat(begun).containsExactly("backup", "drill", "backup");
        assertThat(jobs.others()).singleElement().satisfies(job -> {
            assertThat(job.schedule().since()).isEqualTo("2026-12-24T12:00:00Z");
            assertThat(job.expectedSince()).isEqualTo("2026-12-24T02:30:00Z");
        });
    }

    @Test
    void otherJob_thatFindsAFault_isNotRepeatedBeforeItsNextTime_andLeavesBackupsGood() {
        ClusterJobs jobs = backupAndDrill(Mono.just(new Taken("failed", new StoreFailed("a pack is missing"))));
        jobs.look();
        clock.now = clock.now.plus(Duration.ofHours(3));
        jobs.look();

        assertThat(begun).containsExactly("backup", "drill");
        assertThat(events).containsExactly("TM-SCH-002", "TM-SCH-011");
        assertThat(jobs.backups().lastFailure()).isNull();
        assertThat(jobs.others().get(0).schedule().lastFailure().message()).isEqualTo("a pack is missing");
    }

    @Test
    void pause_holdsBackWhatIsDue_untilItsEnd(@TempDir Path directory) {
        ClusterSchedule schedule = schedule(Duration.ZERO);
        JobPause pause = new JobPause(directory.resolve("pause"));
        pause.endAt(Instant.parse("2026-12-25T06:00:00Z"));
        schedule.pauseUntil(pause.end());
        assertThat(schedule.standing().next()).isEqualTo("2026-12-25T06:00:00Z");

        pass(schedule, Duration.ofDays(2));

        assertThat(begun).containsExactly("2026-12-25T06:00:00Z", "2026-12-26T02:30:00Z");
    }

    @Test
    void nextTime_afterAFailure_isThatOfTheNextTry() {
        answer = Mono.error(new StoreFailed("away"));
        ClusterSchedule schedule = schedule(Duration.ZERO);

        pass(schedule, Duration.ofMinutes(1));

        assertThat(schedule.standing().next()).isEqualTo("2026-12-24T12:05:00Z");
    }

    private ClusterJobs jobsWith(String... settings) {
        ClusterJobs jobs = new ClusterJobs(JobKind.ALL, clock, EventLog.silent());
        jobs.follow(
                ConfigurationReader.read(
                                "/dev/null",
                                Stream.concat(Stream.of("backup.schedule=30 2 * * *"), Stream.of(settings))
                                        .map("cluster.prod."::concat)
                                        .toList(),
                                Map.of(),
                                Path.of("/"))
                        .configuration()
                        .cluster(null),
                () -> Duration.ZERO,
                kind -> due -> {
                    begun.add(kind.command() + " " + due.get(0).kind().name());
                    return kind.isBackup() ? answer : Mono.just(new Kept());
                });
        return jobs;
    }

    @Test
    void verificationOfNewObjects_followsEachBackupOnce_alsoOneThatWasTriedAgain() {
        ClusterJobs jobs = jobsWith("verify.schedule=0 6 * * *");
        Mono<Outcome> good = answer;
        answer = Mono.error(new StoreFailed("away"));
        jobs.look();
        jobs.look();
        assertThat(begun).containsExactly("backup INCREMENTAL", "verify FULL");

        begun.clear();
        answer = good;
        clock.now = clock.now.plus(Duration.ofMinutes(6));
        jobs.look();
        jobs.look();

        assertThat(begun).containsExactly("backup INCREMENTAL", "verify INCREMENTAL");
    }

    @Test
    void verificationAfterBackups_canBeSwitchedOff() {
        ClusterJobs jobs = jobsWith("verify.after-backup=off");
        jobs.look();
        jobs.look();

        assertThat(begun).containsExactly("backup INCREMENTAL");
    }

    @Test
    void extraBackups_thatAreAlwaysDue_takeATenthOfTheTime_byTheirWholeProcess() {
        ClusterSchedule schedule = new ClusterSchedule(
                JobKind.EXTRA,
                new Timetable(ScheduleRules.NONE, ZoneOffset.UTC),
                () -> Duration.ZERO,
                due -> Mono.fromSupplier(() -> {
                    begun.add(clock.now.toString());
                    clock.now = clock.now.plus(Duration.ofMinutes(6));
                    return new SlotWork.Taken("label", null);
                }),
                clock,
                EventLog.silent());

        for (Instant end = clock.now.plus(Duration.ofDays(1)); clock.now.isBefore(end); ) {
            schedule.ask(new Slot(clock.now, BackupKind.EXTRA), 10);
            pass(schedule, Duration.ofMinutes(1));
        }

        assertThat(begun).hasSize(24);
    }
}
