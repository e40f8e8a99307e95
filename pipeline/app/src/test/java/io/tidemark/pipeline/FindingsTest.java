package io.tidemark.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.base.config.Concern;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventKind;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.event.Severity;
import io.tidemark.pipeline.daemon.metrics.ServiceView;
import io.tidemark.pipeline.daemon.metrics.Standing;
import io.tidemark.pipeline.daemon.notify.Inbox;
import io.tidemark.pipeline.demo.scratch.ScratchDirectory;
import io.tidemark.pipeline.postgres.PromotionFiles;
import io.tidemark.pipeline.postgres.UnfinishedRestore;
import io.tidemark.pipeline.postgres.pgwal.ArchiverProcess;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.RehearsalName;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.rehearsal.Rehearsal;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.SmallDocuments;
import io.tidemark.pipeline.repository.filling.FillingDirectory;
import io.tidemark.pipeline.runtime.cluster.DataDirectorySystem;
import io.tidemark.sinks.ObjectName;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Causes each finding in a recorded cluster with pg_tde, looks for it in every place that can observe it, and sees it end. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class FindingsTest {
    /** The commands see these only with a live server, a key server or a small disk. {@code LiveFindingsTest} continues the table with those. */
    private static final Set<Concern> NEED_MORE = Set.of(
            Concern.ARCHIVER_OFF,
            Concern.SLOT_FILLS_WAL,
            Concern.RECEIVER_STOPPED,
            Concern.CERTIFICATE_EXPIRES,
            Concern.REPOSITORY_FULL);

    private RecordedCluster cluster;
    private Path saved;
    private Path root;
    private SystemIdentifier system;
    private Duration later = Duration.ZERO;

    @BeforeAll
    void protect(@TempDir Path directory) throws IOException {
        cluster = new RecordedCluster(Files.createDirectory(directory.resolve("host")));
        root = cluster.directory.resolve("repository/prod");
        List.of(
                        "repository.spare.directory=" + cluster.directory.resolve("spare"),
                        "repository.spare.required=false",
                        "cluster.prod.backup.max-age=3650d",
                        "cluster.prod.objectives.rpo=1s",
                        "cluster.prod.objectives.rto=1h",
                        "cluster.prod.connection=host=" + directory + " user=postgres")
                .forEach(cluster::set);
        cluster.must("init");
        cluster.at("before").backup();
        cluster.at("keys").archive("89");
        cluster.backup();
        cluster.at("crashed").archive("ABC");
        system = DataDirectorySystem.read(cluster.data).orElseThrow();
        // Without its unfinished segment, the server is idle.
        Files.delete(cluster.data.resolve("pg_wal/" + RecordedCluster.segment('D')));
        Files.write(cluster.data.resolve("global/pg_control"), RecordedCluster.file("keys/global/pg_control"));
        Files.createDirectories(status(""));
        Files.createDirectories(cluster.data.resolve("pg_replslot"));
        rehearsed(-60, Duration.ofMinutes(5));
        saved = directory.resolve("saved");
        copy(cluster.directory, saved);
    }

    private void cause(Concern concern) throws IOException {
        switch (concern) {
            case WAL_WAITS ->
                Files.setLastModifiedTime(
                        Files.createFile(status(name('C') + ".ready")),
                        FileTime.from(Instant.now().minusSeconds(3600)));
            case WAL_GIVEN_UP -> {
                Files.delete(stored('C', ""));
                Files.createFile(status(name('C') + ".ready"));
                cluster.must("wal", "give-up", "--yes", "--without", "local");
            }
            case PROMOTION_WAITS -> {
                Path data = status("").resolve("../..").normalize();
                Files.createFile(data.resolve("standby.signal"));
                Files.writeString(data.resolve("postmaster.pid"), Integer.MAX_VALUE + "\n");
                new PromotionFiles(data)
                        .note(new PromotionFiles.Wait(
                                PromotionFiles.Stage.REQUESTED, Instant.EPOCH, Instant.EPOCH, Lsn.INVALID));
            }
            // The record of this filling is lost, and nothing is mounted.
            case FILLING_UNFINISHED, FILLING_STUCK -> {
                Path filling = Files.createDirectory(cluster.data.resolve(FillingDirectory.NAME));
                Files.move(cluster.data.resolve("base"), filling.resolve("base"));
                Files.createSymbolicLink(cluster.data.resolve("base"), Path.of(FillingDirectory.NAME, "mount/base"));
            }
            case RESTORE_UNFINISHED -> {
                Files.createDirectory(cluster.data.resolve(UnfinishedRestore.DIRECTORY));
                Files.writeString(
                        cluster.data.resolve(UnfinishedRestore.ADVICE), "the server refuses logins\nrun it again\n");
            }
            case FILLING_STRAY -> Files.createDirectories(cluster.data.resolve(FillingDirectory.NAME + "/base"));
            case PG_WAL_UNREADABLE -> ScratchDirectory.delete(status(""));
            case KEY_UNAVAILABLE -> cluster.loseKeyRing();
            case WAL_UNENCRYPTED -> cluster.withWalRangesOn(2);
            case WAL_KEY_STUCK -> cluster.withWalRangesOn(1, 2);
            case UPGRADE_UNENCRYPTED -> {
                cluster.withWalRangesOn(2);
                Files.write(
                        cluster.data.resolve("pg_wal/" + name('D').withTimeline(TimelineId.of(2))),
                        new byte[RecordedCluster.SIZE.bytes()]);
            }
            case RPO_MISSED -> {
                Files.delete(stored('B', ""));
                Files.delete(stored('C', ""));
            }
            case RTO_MISSED -> rehearsed(0, Duration.ofHours(2));
            case SHEET_OLD ->
                cluster.must(
                        "sheet",
                        "--set=repository.gone.directory=" + cluster.directory.resolve("gone"),
                        "--set=repository.gone.required=false");
            case BAD_BLOCKS -> {
                cluster.later(Duration.ofMinutes(1));
                assertThat(cluster.at("keys")
                                .withBadBlock()
                                .run("backup", "--from-directory", cluster.data.toString())
                                .code())
                        .isEqualTo(4);
            }
            case REHEARSAL_FAILED -> rehearsed(0, null);
            case REHEARSAL_OLD, BACKUP_OLD -> later = Duration.ofDays(4000);
            case REPOSITORY_LEFT -> cluster.must("leave", "spare");
            case REPOSITORY_UNREADABLE -> ScratchDirectory.delete(root);
            case REPOSITORY_REFUSES ->
                RecordedCluster.write(cluster.directory.resolve("spare/prod/index/check"), new byte[1]);
            case REPOSITORY_DAMAGED ->
                RecordedCluster.write(root.resolve(system + "/backup/20260101T000000Z-0a1b2c/manifest"), new byte[100]);
            case REPOSITORY_BEHIND -> ScratchDirectory.delete(cluster.directory.resolve("spare/prod/" + system));
            case NO_BACKUP -> ScratchDirectory.delete(root.resolve(system + "/backup"));
            case WAL_MISSING -> Files.delete(stored('B', ""));
            case OLD_WAL_MISSING -> Files.delete(stored('9', ""));
            case WAL_OLD -> {
                later = Duration.ofHours(3);
                Files.write(cluster.data.resolve("pg_wal/" + name('F')), new byte[RecordedCluster.SIZE.bytes()]);
                Files.createFile(status(name('F') + ".done"));
            }
            case WAL_STILL_ENCRYPTED -> {
                Files.delete(stored('C', ""));
                cluster.loseKeyRing();
                cluster.push(RecordedCluster.segment('C'));
                cluster.bringKeyRing();
            }
            case WAL_STORED_TWICE -> Files.write(stored('B', ".again.3364ee031880bac0"), new byte[1]);
            case CONFLICTING_WAL ->
                put(
                        ObjectNames.rival(system, TimelineId.FIRST, name('B').toString(), "3364ee031880bac0"),
                        Facts.WAL,
                        new byte[1]);
            case TIMELINE_UNREACHABLE ->
                put(ObjectNames.segment(system, name('C').withTimeline(TimelineId.of(2))), Facts.WAL, new byte[1]);
            case PRODUCTION_UNCERTAIN ->
                put(
                        ObjectNames.history(system, TimelineId.of(2)),
                        Facts.HISTORY,
                        "1\t0/B00000\ttrial\n".getBytes(StandardCharsets.UTF_8));
            case COMMITS_LEFT_OUT ->
                put(
                        ObjectNames.history(system, TimelineId.of(2)),
                        Facts.HISTORY,
                        "1\t0/B00000\tno recovery target specified\n".getBytes(StandardCharsets.UTF_8),
                        Instant.parse("2026-12-25T23:34:00Z"));
            case ARCHIVER_OFF, SLOT_FILLS_WAL, RECEIVER_STOPPED, CERTIFICATE_EXPIRES, JOB_FAILED, REPOSITORY_FULL -> {
                // The service is told of these.
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void finding_isShownEverywhere_untilItsCauseEnds(Concern concern) throws IOException {
        Inbox inbox = new Inbox();
        String name = "[" + concern + "]";
        String metric = "tidemark_finding\\{cluster=\"prod\",name=\"" + concern + "\",subject=\"[^\"]*\"} ";
        try {
            cause(concern);
            ServiceView service = service(concern);
            assertThat(places(concern, service))
                    .allSatisfy(said -> assertThat(said).containsPattern("(WARN|FAIL).*" + Pattern.quote(name)));
            assertThat(service.metrics()).containsPattern(metric + "[12]");
            assertThat(service.page()).doesNotContain(cluster.directory.toString());
            assertThat(inbox.after(service.standing())).anyMatch(message -> message.contains(name));
        } finally {
            ScratchDirectory.delete(cluster.directory);
            copy(saved, cluster.directory);
            later = Duration.ZERO;
        }
        ServiceView service = service(null);
        assertThat(places(concern, service)).allSatisfy(said -> assertThat(said).doesNotContain(name));
        assertThat(service.metrics()).containsPattern(metric + "0");
        assertThat(inbox.after(service.standing())).isNotEmpty().allMatch(message -> message.contains("RESOLVED"));
        assertThat(inbox.hasOpenProblems()).isFalse();
    }

    @Test
    void whatACommandCannotObserve_isSkipped_andANewWarningCanBeSilenced() {
        assertThat(cluster.must("info", "--json").said())
                .contains("{\"name\":\"key-unavailable\",\"subject\":\"\",\"status\":\"skipped\"");
        cluster.later(Duration.ofDays(40));
        assertThat(cluster.run("check").said()).contains("[rehearsal-old]");
        assertThat(cluster.run("check", "--set=cluster.prod.check.silence.0=rehearsal-old")
                        .said())
                .contains("prod: ")
                .doesNotContain("[rehearsal-old]");
        cluster.later(Duration.ZERO);
    }

    /** The rehearsal itself meets the objective, and has replayed almost nothing. */
    @Test
    void walSinceTheNewestBackup_countsTowardsTheRto() throws IOException {
        try {
            rehearsed(0, Duration.ofHours(1).minusMillis(1));
            cluster.later(Duration.ZERO);

            assertThat(cluster.run("info").said()).contains("is missed", "[rto-missed]");
            rehearsed(1, Duration.ofMinutes(59));
            assertThat(cluster.run("info").said()).doesNotContain("[rto-missed]");
        } finally {
            ScratchDirectory.delete(cluster.directory);
            copy(saved, cluster.directory);
        }
    }

    @Test
    void growthSinceTheRehearsal_countsTowardsTheRto() throws IOException {
        try {
            rehearsed(0, Duration.ofHours(1).minusMillis(1), 1, 0);
            cluster.later(Duration.ZERO);
            assertThat(cluster.run("info").said()).contains("[rto-missed]");
        } finally {
            ScratchDirectory.delete(cluster.directory);
            copy(saved, cluster.directory);
        }
    }

    private List<String> places(Concern concern, ServiceView service) {
        cluster.later(later);
        List<String> all = new ArrayList<>(List.of(
                String.join("\n", service.standing().text()), service.page().replace("\n", "")));
        if (!NEED_MORE.contains(concern) && concern.seen() != Concern.Seen.BY_SERVICE) {
            all.add((concern == Concern.REPOSITORY_REFUSES ? cluster.run("check") : cluster.run("check", "--dry-run"))
                    .said());
            if (concern.seen() == Concern.Seen.BY_ALL) {
                all.add(cluster.run("info").said());
            }
        }
        return all;
    }

    private ServiceView service(Concern caused) {
        return cluster.with(context -> ServiceView.of(
                context.site(),
                Clock.offset(Clock.systemUTC(), later),
                metrics -> {
                    EventLog log = metrics.counting(EventLog.silent()).ofCluster("prod");
                    log.report(event(caused == Concern.RECEIVER_STOPPED ? "TM-RCV-002" : "TM-RCV-001"));
                    log.report(event(caused == Concern.REPOSITORY_REFUSES ? "TM-ARC-004" : "TM-ARC-002"));
                    Standing.Fault fault = caused == Concern.JOB_FAILED
                            ? new Standing.Fault(Instant.now(), "postgres", root + " is gone")
                            : null;
                    metrics.tell(name -> new Standing.Schedule(null, null, null, 1, 0, fault, null));
                },
                standing -> ServiceView.with(
                        standing,
                        caused == Concern.ARCHIVER_OFF ? ArchiverProcess.MISSING : ArchiverProcess.RUNS,
                        caused == Concern.SLOT_FILLS_WAL ? 1L << 60 : 0,
                        caused == Concern.REPOSITORY_FULL ? 0 : 1L << 40,
                        Duration.ofDays(caused == Concern.CERTIFICATE_EXPIRES ? 1 : 99))));
    }

    private static Event event(String code) {
        return Event.of(new EventKind(code, Severity.WARN, "of a test")).with("repository", "spare");
    }

    /** @param took null for one that has failed */
    private void rehearsed(int seconds, Duration took) {
        rehearsed(seconds, took, 0, 1);
    }

    private void rehearsed(int seconds, Duration took, long fileMillis, long replayMillis) {
        Instant end = Instant.now().plusSeconds(seconds);
        put(
                RehearsalName.of(end, 0).objectName(),
                Rehearsal.KIND,
                new Rehearsal(
                                end,
                                end,
                                took != null,
                                "db1",
                                "the end",
                                List.of(),
                                null,
                                took == null
                                        ? null
                                        : new Rehearsal.Measured(took.toMillis(), null, 1, fileMillis, 1, replayMillis),
                                1,
                                took == null ? root + " is gone" : null,
                                system)
                        .content());
    }

    private void put(ObjectName name, String kind, byte[] content) {
        put(name, kind, content, Instant.parse("2026-01-01T00:00:00Z"));
    }

    private void put(ObjectName name, String kind, byte[] content, Instant written) {
        cluster.with(context -> {
            try (Repository opened = context.site()
                    .open(
                            context.cluster(),
                            context.configuration().repositories().get("local"))
                    .block()) {
                return SmallDocuments.put(opened.objects(), name, kind, content, written)
                        .block();
            }
        });
    }

    private static WalSegmentName name(char digit) {
        return WalSegmentName.parse(RecordedCluster.segment(digit));
    }

    private Path stored(char digit, String ending) {
        return root.resolve(ObjectNames.segment(system, name(digit)) + ending);
    }

    private Path status(String file) {
        return cluster.data.resolve("pg_wal/archive_status").resolve(file);
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> all = Files.walk(from)) {
            for (Path one : all.toList()) {
                Files.copy(one, to.resolve(from.relativize(one)), StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
    }
}
