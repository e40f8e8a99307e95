package io.tidemark.pipeline.restore.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonParser;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.NotInThisVersion;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.manifest.BackupOrigin;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.testing.Backups;
import io.tidemark.pipeline.repository.catalog.testing.TestBackup;
import io.tidemark.pipeline.repository.catalog.testing.TestRepository;
import io.tidemark.pipeline.repository.json.Json;
import io.tidemark.pipeline.restore.files.RestoreMarker;
import io.tidemark.pipeline.restore.plan.PlanReport;
import io.tidemark.pipeline.restore.plan.PlanText;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.request.Destination.Action;
import io.tidemark.pipeline.restore.request.Destination.Lineage;
import io.tidemark.pipeline.restore.request.KeyChoice;
import io.tidemark.pipeline.restore.request.Note;
import io.tidemark.pipeline.restore.request.RecoveryGoal.Inclusion;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.restore.request.RestoreSource;
import io.tidemark.pipeline.restore.request.ServerSetting;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.StoreUnavailable;
import io.tidemark.sinks.testing.Fault;
import io.tidemark.sinks.testing.FaultyStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RestoreTest {
    private static final Header STOPPED =
            Backups.header("20261127T020000Z-0a1b2c", 1, "0/3000028", "0/30000A0", "2026-11-27T02:00:00Z");
    private static final String LABEL_FILE = "START WAL LOCATION: 0/3000028 (file 000000010000000000000003)\n";

    private final TestRepository repository = new TestRepository();

    @TempDir
    private Path scratch;

    private Path target;

    @BeforeEach
    void place() {
        target = scratch.resolve("data");
    }

    @AfterEach
    void wipe() {
        repository.keyring().close();
    }

    @Test
    void plan_saysWhatItWillDoAndWritesNothing() {
        TestBackup.ofDirectory(STOPPED).store(repository);
        repository.wal(1, 3, 5);

        RestorePlan plan = plan(RestoreRequest.latest(target));

        assertThat(String.join("\n", PlanText.lines(plan, java.time.ZoneOffset.UTC)))
                .contains("20261127T020000Z-0a1b2c", "3 segments from 000000010000000000000003")
                .contains("through segment 000000010000000000000005", "last commit ")
                .contains("archive-get --repository local --through 000000010000000000000005 %f");
        assertThat(JsonParser.parseString(Json.of(PlanReport.of(plan)))
                        .getAsJsonObject()
                        .getAsJsonObject("wal")
                        .get("through")
                        .getAsString())
                .isEqualTo("000000010000000000000005");
        assertThat(plan.through()).contains("000000010000000000000005");
        assertThat(target).doesNotExist();
    }

    /** Anybody who may write into the repository can put such names there. */
    @Test
    void namesThatNoSegmentOfTheClusterHas_areLeftOut() {
        TestBackup.ofDirectory(STOPPED).store(repository);
        repository.wal(1, 3, 5);
        for (String odd : List.of("000000010000000000000100", "0000000100000000FFFFFFFF", "000000020000000100000100")) {
            ObjectName name = ObjectNames.segment(Backups.SYSTEM, WalSegmentName.parse(odd));
            repository.store().plant(name.value(), new byte[] {1});
        }

        RestorePlan plan = plan(RestoreRequest.latest(target));

        assertThat(plan.through()).contains("000000010000000000000005");
        assertThat(Note.texts(plan.notes()))
                .anySatisfy(note -> assertThat(note).contains("left out: 000000010000000000000100"));
    }

    @Test
    void plan_isWhatIsExecuted() throws IOException {
        TestBackup.ofDirectory(STOPPED).store(repository);
        repository.wal(1, 3, 5);
        RestorePlan plan = plan(RestoreRequest.latest(target));

        run(plan);

        assertThat(target.resolve("PG_VERSION")).hasContent("17");
        assertThat(target.resolve("global/pg_control")).hasContent("control of " + STOPPED.label());
        assertThat(target.resolve("recovery.signal")).isEmptyFile();
        assertThat(target.resolve(RestoreMarker.NAME)).doesNotExist();
        String conf = Files.readString(target.resolve("postgresql.auto.conf"));
        assertThat(conf).contains("work_mem = '5MB'\n");
        plan.settings().forEach(setting -> assertThat(conf).contains(setting.line() + "\n"));
        assertThat(Files.getLastModifiedTime(target.resolve("PG_VERSION")).toInstant())
                .isEqualTo(TestBackup.MODIFIED);
    }

    @Test
    void files_ofAllShapes_comeBackByteForByte() throws IOException {
        byte[] long3 = RandomContent.random(3 * (1 << 20) + 12_345, 7);
        byte[] pages = RandomContent.random(5 * 8192, 8);
        withOwnWal(TestBackup.ofDirectory(STOPPED))
                .file("base/5/1", new byte[0])
                .file("base/5/2", long3)
                .with(backup -> backup.scattered(
                        "base/5/3", pages, repository.keyring().derivations().pages()))
                .with(backup -> backup.zeros("base/5/4", 200_000))
                .store(repository);

        run(plan(RestoreRequest.latest(target)));

        assertThat(target.resolve("base/5/1")).isEmptyFile();
        assertThat(target.resolve("base/5/2")).hasBinaryContent(long3);
        assertThat(target.resolve("base/5/3")).hasBinaryContent(pages);
        assertThat(target.resolve("base/5/4")).hasBinaryContent(new byte[200_000]);
    }

    @Test
    void pageMap_thatMixesUpPages_isFoundByThePageList() {
        byte[] pages = RandomContent.random(5 * 8192, 8);
        withOwnWal(TestBackup.ofDirectory(STOPPED))
                .with(backup -> backup.scattered(
                        "base/5/3", pages, repository.keyring().derivations().pages(), 1))
                .store(repository);
        RestorePlan plan = plan(RestoreRequest.latest(target));

        assertThatThrownBy(() -> run(plan))
                .isInstanceOf(IntegrityFailed.class)
                .hasMessageContaining("differs from the page list");
        assertThat(target.resolve("global/pg_control")).doesNotExist();
    }

    @Test
    void backupWhoseOwnWalIsMissing_isRefusedAndTheSegmentsAreNamed() {
        TestBackup.ofDirectory(online(LABEL_FILE, null)).store(repository);
        repository.wal(1, 3, 3);

        assertThatThrownBy(() -> plan(RestoreRequest.latest(target)))
                .isInstanceOf(IntegrityFailed.class)
                .hasMessageContaining("missing")
                .hasMessageContaining("000000010000000000000004 to 000000010000000000000005");
        assertThat(target).doesNotExist();
    }

    @Test
    void walOfAStoppedDirectory_isInTheBackupOrMissing() {
        Header stopped = Backups.header("20261127T020000Z-0a1b2c", 1, "0/3000028", "0/30000A0", "2026-11-27T02:00:00Z");
        TestBackup.ofDirectory(stopped).store(repository);

        assertThatThrownBy(() -> plan(RestoreRequest.latest(target)))
                .isInstanceOf(IntegrityFailed.class)
                .hasMessageContaining("000000010000000000000003");
    }

    @Test
    void latest_ofAStoppedDirectoryWithoutArchivedWal_needsNoArchive() throws IOException {
        withOwnWal(TestBackup.ofDirectory(STOPPED)).store(repository);

        run(plan(RestoreRequest.latest(target)));

        assertThat(Files.readString(target.resolve("postgresql.auto.conf")))
                .contains("restore_command")
                .doesNotContain("--through");
    }

    @Test
    void immediate_withoutAnyRecordBehindTheCheckpoint_setsNoTargetAndFetchesNoWal() {
        withOwnWal(TestBackup.ofDirectory(STOPPED)).store(repository);

        RestorePlan plan = plan(RestoreRequest.latest(target).withTarget(new RecoveryTarget.Immediate()));

        assertThat(plan.settings()).contains(new ServerSetting("recovery_target", ""));
        assertThat(plan.settings().get(0).value()).contains("archive-get", " --after-timeline 1 ");
    }

    @Test
    void gap_onTheWay_isNamedBeforeAnythingIsWritten() {
        TestBackup.ofDirectory(STOPPED).store(repository);
        repository.wal(1, 3, 4).wal(1, 7, 9);

        assertThatThrownBy(() -> plan(RestoreRequest.latest(target)))
                .isInstanceOf(IntegrityFailed.class)
                .hasMessageContaining("000000010000000000000005 to 000000010000000000000006")
                .satisfies(e ->
                        assertThat(((TidemarkException) e).hint().orElseThrow()).contains("0/5000000"));
        assertThat(target).doesNotExist();
    }

    @Test
    void gap_behindTheTarget_doesNotMatter() {
        TestBackup.ofDirectory(STOPPED).store(repository);
        repository.wal(1, 3, 4).wal(1, 7, 9);

        RestorePlan plan =
                plan(RestoreRequest.latest(target).withTarget(new RecoveryTarget.Position(Lsn.parse("0/4FFFFFF"))));

        assertThat(plan.through()).contains("000000010000000000000004");
        assertThat(plan.settings()).contains(new ServerSetting("recovery_prefetch", "off"));
    }

    /** PostgreSQL would continue along timeline 1, because it does not check where that timeline was left. */
    @Test
    void latest_onATimelineWithoutWalYet_endsWhereItBegins_andReplaysNothingThatWasLeft() {
        TestBackup.ofDirectory(STOPPED).store(repository);
        repository.wal(1, 3, 7).history(2, "1\t0/5000100\tno recovery target specified\n");

        RestorePlan young = plan(RestoreRequest.latest(target));
        repository.wal(2, 5, 5);
        RestorePlan later = plan(RestoreRequest.latest(target));

        assertThat(young.settings().get(0).value())
                .contains(" --through 000000010000000000000004 --streamed 0/5000100 ");
        assertThat(young.settings()).contains(new ServerSetting("recovery_target_timeline", "2"));
        assertThat(Note.texts(young.notes()))
                .anySatisfy(note -> assertThat(note).contains("recovery ends where it begins"));
        assertThat(later.settings()).contains(new ServerSetting("recovery_target_lsn", ""));
    }

    /** With a summarizer, the server would not open after this recovery. */
    @Test
    void recoveryAcrossTimelines_withAConfigurationOutsideOfTheBackup_switchesTheSummarizerOff() {
        TestBackup.ofDirectory(STOPPED).store(repository);
        repository
                .wal(1, 3, 4)
                .history(2, "1\t0/5000100\tno recovery target specified\n")
                .wal(2, 5, 5);

        assertThat(plan(RestoreRequest.latest(target)).settings()).contains(new ServerSetting("summarize_wal", "OFF"));
    }

    @Test
    void lsn_thatTheArchiveDoesNotReach_isRefused() {
        TestBackup.ofDirectory(STOPPED).store(repository);
        repository.wal(1, 3, 4);

        assertThatThrownBy(() -> plan(
                        RestoreRequest.latest(target).withTarget(new RecoveryTarget.Position(Lsn.parse("0/5000000")))))
                .isInstanceOf(RefusedForSafety.class)
                .hasMessageContaining("0/5000000");
    }

    @Test
    void atLeast_aboveWhatIsReachable_isRefused() {
        TestBackup.ofDirectory(STOPPED).store(repository);
        repository.wal(1, 3, 4);

        assertThat(plan(atLeast("0/5000000")).through()).isPresent();
        assertThatThrownBy(() -> plan(atLeast("0/5000001")))
                .isInstanceOf(RefusedForSafety.class)
                .hasMessageContaining("--at-least");
    }

    @Test
    void time_afterTheLastArchivedSegmentOrInTheFuture_isRefused() {
        TestBackup.ofDirectory(STOPPED).store(repository);
        repository.wal(1, 3, 4);

        assertThat(plan(at("2026-11-27T02:59:00Z")).through()).isPresent();
        assertThatThrownBy(() -> plan(at("2026-11-27T03:00:01Z"))).isInstanceOf(RefusedForSafety.class);
        assertThatThrownBy(() -> plan(at("2030-01-01T00:00:00Z")))
                .isInstanceOf(RefusedForSafety.class)
                .hasMessageContaining("future");
    }

    @Test
    void backupLabel_isWrittenWhereThereIsOneAndOnlyThen() throws IOException {
        TestBackup.ofDirectory(online(LABEL_FILE, null)).store(repository);
        repository.wal(1, 3, 5);

        run(plan(RestoreRequest.latest(target)));

        assertThat(Files.readString(target.resolve("backup_label"))).isEqualTo(LABEL_FILE);
        assertThat(target.resolve("tablespace_map")).doesNotExist();
    }

    @Test
    void forkThatEncryptsItsWal_getsNoWalFromTheBackup() {
        withOwnWal(TestBackup.ofDirectory(STOPPED))
                .directory("open_pg_tde")
                .file("open_pg_tde/wal_keys", new byte[424])
                .store(repository);

        assertThatThrownBy(() -> plan(RestoreRequest.latest(target)))
                .isInstanceOf(NotInThisVersion.class)
                .hasMessageContaining("open_pg_tde");
    }

    @Test
    void forkWithPlainWal_isNamedInThePlan() {
        withOwnWal(TestBackup.ofDirectory(STOPPED)).directory("open_pg_tde").store(repository);

        assertThat(Note.texts(plan(RestoreRequest.latest(target)).notes()))
                .anyMatch(note -> note.contains("open_pg_tde"));
    }

    @Test
    void stoppedDirectory_hasNoBackupLabelNotEvenAnOldOne() throws IOException {
        withOwnWal(TestBackup.ofDirectory(STOPPED))
                .file("backup_label", "an old one")
                .file("standby.signal", "x")
                .file("postmaster.pid", "1\n")
                .store(repository);

        run(plan(RestoreRequest.latest(target)));

        assertThat(target.resolve("backup_label")).doesNotExist();
        assertThat(target.resolve("standby.signal")).doesNotExist();
        assertThat(target.resolve("postmaster.pid")).doesNotExist();
    }

    @Test
    void directoryThatIsNotEmpty_isRefusedAndLeftAlone() throws IOException {
        withOwnWal(TestBackup.ofDirectory(STOPPED)).store(repository);
        Files.createDirectory(target);
        Files.writeString(target.resolve("precious"), "x");

        assertThatThrownBy(() -> plan(RestoreRequest.latest(target)))
                .isInstanceOf(RefusedForSafety.class)
                .hasMessageContaining("not empty");
        assertThat(target.resolve("precious")).hasContent("x");
    }

    @Test
    void directoryThatFillsAfterThePlan_isRefused() throws IOException {
        withOwnWal(TestBackup.ofDirectory(STOPPED)).store(repository);
        RestorePlan plan = plan(RestoreRequest.latest(target));
        Files.createDirectory(target);
        Files.writeString(target.resolve("precious"), "x");

        assertThatThrownBy(() -> run(plan)).isInstanceOf(RefusedForSafety.class);
        assertThat(target).isDirectoryNotContaining("glob:**PG_VERSION");
    }

    @Test
    void directoryOfARunningServer_isRefusedAndTheProcessIsNamed() throws IOException {
        withOwnWal(TestBackup.ofDirectory(STOPPED)).store(repository);
        Files.createDirectory(target);
        long pid = ProcessHandle.current().pid();
        Files.writeString(target.resolve("postmaster.pid"), pid + "\n/data\n");

        assertThatThrownBy(() -> plan(RestoreRequest.latest(target)))
                .isInstanceOf(RefusedForSafety.class)
                .hasMessageContaining("server runs")
                .hasMessageContaining(Long.toString(pid));
    }

    @Test
    void oddNames_comeBackByteForByte() throws IOException {
        withOwnWal(TestBackup.ofDirectory(STOPPED))
                .file("a b'c\"d", "1")
                .file("50%25%0anewline", "2")
                .file("caf\u00e9", "3")
                .file("not-utf8-%ff%fe", "4")
                .store(repository);

        run(plan(RestoreRequest.latest(target)));

        for (var entry : Map.of("a b'c\"d", "1", "50%25%0anewline", "2", "caf\u00e9", "3", "not-utf8-%ff%fe", "4")
                .entrySet()) {
            Path file = io.tidemark.pipeline.repository.catalog.manifest.FilePath.parse(entry.getKey())
                    .under(target);
            assertThat(Files.readString(file)).isEqualTo(entry.getValue());
        }
    }

    @Test
    void modes_areSetWhateverTheBackupSays() throws IOException {
        withOwnWal(TestBackup.ofDirectory(STOPPED))
                .header(header -> Backups.withDirectoryMode(header, 0755))
                .store(repository);

        run(plan(RestoreRequest.latest(target)));

        assertThat(mode(target)).isEqualTo("rwxr-x---");
        assertThat(mode(target.resolve("base/5"))).isEqualTo("rwx------");
        assertThat(mode(target.resolve("PG_VERSION"))).isEqualTo("rw-------");
        assertThat(mode(target.resolve("recovery.signal"))).isEqualTo("rw-r-----");
    }

    @Test
    @Tag("slow")
    void restoreThatFailsAnywhere_cannotBeStartedAndCompletesWhenRunAgain() throws IOException {
        withOwnWal(TestBackup.ofDirectory(STOPPED))
                .file("base/5/9", RandomContent.random(100_000, 3))
                .store(repository);
        int interrupted = 0;
        // a plan can do without the configuration files and pg_control, so some early faults stop nothing
        for (int n = 1, passed = 0; passed < 12; n++) {
            Path directory = scratch.resolve("data" + n);
            RestoreRequest request = RestoreRequest.latest(directory);
            var faulty = new FaultyStore(
                    repository.store(), List.of(Fault.get().nth(n).fails(new StoreUnavailable("down", null))));
            RestoreSource source = Sources.of(repository, "local", faulty);
            try {
                run(Running.plan(request, source));
                passed++;
                continue;
            } catch (StoreUnavailable expected) {
                interrupted++;
                passed = 0;
            }
            assertThat(directory.resolve("global/pg_control")).doesNotExist();
            run(plan(request));
            assertThat(directory.resolve("base/5/9")).hasBinaryContent(RandomContent.random(100_000, 3));
            assertThat(directory.resolve("global/pg_control")).exists();
            assertThat(directory.resolve(RestoreMarker.NAME)).doesNotExist();
        }
        assertThat(interrupted).isGreaterThan(3);
    }

    @Test
    void fileThatSomebodyPutIntoAnUnfinishedRestore_staysAndStopsIt() throws IOException {
        withOwnWal(TestBackup.ofDirectory(STOPPED)).store(repository);
        interruptedIn(target);
        Files.writeString(target.resolve("base/mine"), "x");
        RestorePlan plan = plan(RestoreRequest.latest(target));

        assertThatThrownBy(() -> run(plan)).isInstanceOf(RefusedForSafety.class).hasMessageContaining("somebody else");
        assertThat(target.resolve("base/mine")).hasContent("x");
        assertThat(target.resolve("global/pg_control")).doesNotExist();
    }

    @Test
    void restoreThatWasAlmostFinished_isNotWrittenOver() throws IOException {
        withOwnWal(TestBackup.ofDirectory(STOPPED)).store(repository);
        interruptedIn(target);
        Files.writeString(target.resolve("global/pg_control"), "started since");

        assertThatThrownBy(() -> plan(RestoreRequest.latest(target)))
                .isInstanceOf(RefusedForSafety.class)
                .hasMessageContaining("almost finished");
    }

    @Test
    void packThatIsMissingOrCut_isNamedBeforeAnythingIsWritten() {
        withOwnWal(TestBackup.ofDirectory(STOPPED)).store(repository);
        String pack = Backups.SYSTEM + "/backup/" + STOPPED.label() + "/pack/01/00000001";
        byte[] content = repository.store().content(pack);
        repository.store().uproot(pack);

        assertThatThrownBy(() -> plan(RestoreRequest.latest(target)))
                .isInstanceOf(IntegrityFailed.class)
                .hasMessageContaining(pack + " is missing");

        repository.store().plant(pack, java.util.Arrays.copyOf(content, content.length - 1));
        assertThatThrownBy(() -> plan(RestoreRequest.latest(target)))
                .isInstanceOf(IntegrityFailed.class)
                .hasMessageContaining("bytes, not " + content.length);
        assertThat(target).doesNotExist();
    }

    @Test
    void repositoryThatIsDown_doesNotStandInTheWayOfAnother() {
        withOwnWal(TestBackup.ofDirectory(STOPPED)).store(repository);
        repository.wal(1, 3, 4);
        RestoreSource down = Sources.of(
                repository,
                "paris",
                new FaultyStore(
                        repository.store(), List.of(Fault.any().fails(new StoreUnavailable("no route", null)))));

        RestorePlan plan = Running.plan(RestoreRequest.latest(target), down, Sources.of(repository));

        assertThat(plan.repositories()).containsExactly("local");
        assertThat(Note.texts(plan.notes())).anyMatch(note -> note.contains("no route"));
    }

    @Test
    void repositoriesThatReachAsFar_areBothAskedForWal() {
        withOwnWal(TestBackup.ofDirectory(STOPPED)).store(repository);
        repository.wal(1, 3, 4);

        RestorePlan plan = Running.plan(
                RestoreRequest.latest(target),
                Sources.of(repository),
                Sources.of(repository, "paris", repository.store()));

        assertThat(plan.repositories()).containsExactly("local", "paris");
    }

    @Test
    void repositoryWithoutABackup_saysSo() {
        assertThatThrownBy(() -> plan(RestoreRequest.latest(target)))
                .isInstanceOf(RefusedForSafety.class)
                .hasMessageContaining("has no backup");
    }

    private static TestBackup withOwnWal(TestBackup backup) {
        return backup.zeros("pg_wal/000000010000000000000003", 16 << 20);
    }

    private static Header online(String label, @Nullable String map) {
        return Backups.header(
                "20261127T020000Z-0a1b2c",
                1,
                "0/3000028",
                "0/50000A0",
                "2026-11-27T02:00:00Z",
                BackupOrigin.PRIMARY,
                label,
                map);
    }

    private void interruptedIn(Path directory) {
        var faulty = new FaultyStore(
                repository.store(), List.of(Fault.get().named("/pack/").fails(new StoreUnavailable("down", null))));
        RestoreSource source = Sources.of(repository, "local", faulty);
        RestorePlan plan = Running.plan(RestoreRequest.latest(directory), source);
        assertThatThrownBy(() -> run(plan)).isInstanceOf(StoreUnavailable.class);
        assertThat(directory.resolve(RestoreMarker.NAME)).exists();
    }

    private RestoreRequest atLeast(String lsn) {
        RestoreRequest latest = RestoreRequest.latest(target);
        return Requests.of(
                target,
                latest.goal().target(),
                Inclusion.INCLUSIVE,
                Action.PAUSE,
                Lineage.COPY,
                null,
                new RecoveryTarget.Position(Lsn.parse(lsn)),
                null,
                null,
                Map.of(),
                KeyChoice.ORIGINS);
    }

    private RestoreRequest backup(Header header) {
        return Requests.of(
                target,
                new RecoveryTarget.Latest(),
                Inclusion.INCLUSIVE,
                Action.PAUSE,
                Lineage.COPY,
                null,
                null,
                header.label(),
                null,
                Map.of(),
                KeyChoice.ORIGINS);
    }

    private RestoreRequest at(String time) {
        return RestoreRequest.latest(target).withTarget(new RecoveryTarget.Time(Instant.parse(time)));
    }

    private static String mode(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }

    private RestorePlan plan(RestoreRequest request) {
        return Running.plan(repository, request);
    }

    private static void run(RestorePlan plan) {
        Running.run(plan);
    }
}
