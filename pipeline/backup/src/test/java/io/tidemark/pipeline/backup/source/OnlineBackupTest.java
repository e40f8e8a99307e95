package io.tidemark.pipeline.backup.source;

import static io.tidemark.sinks.InTurn.inTurn;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.Unpooled;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.RelFileLocator;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.backup.request.BackupEvent;
import io.tidemark.pipeline.backup.request.BackupResult;
import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.base.control.Await;
import io.tidemark.pipeline.base.failure.DeadlinePassed;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.postgres.BaseBackupMessage;
import io.tidemark.pipeline.postgres.BaseBackupMessage.Data;
import io.tidemark.pipeline.postgres.BaseBackupMessage.Noticed;
import io.tidemark.pipeline.postgres.PageChecksum;
import io.tidemark.pipeline.postgres.ServerNotice;
import io.tidemark.pipeline.postgres.wal.MadeWal;
import io.tidemark.pipeline.postgres.wal.MadeWal.Change;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.manifest.BackupOrigin;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.StoredFile;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.StoredLink;
import io.tidemark.pipeline.repository.catalog.manifest.PageChecksums;
import io.tidemark.pipeline.repository.catalog.manifest.PageSpan;
import io.tidemark.pipeline.repository.stage.tar.ForeignTar;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.ForwardingStore;
import io.tidemark.sinks.ObjectBody;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.PutOutcome;
import io.tidemark.sinks.testing.Fault;
import io.tidemark.sinks.testing.FaultyStore;
import io.tidemark.sinks.testing.MemoryStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.test.StepVerifier;

/** Content of a backup over the replication protocol, and faults after which it has no manifest. */
@Tag("slow")
final class OnlineBackupTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private BackupBench bench;
    private ServedCluster served;
    private Shelf shelf;

    @BeforeEach
    void open(@TempDir Path scratch) throws IOException {
        bench = new BackupBench(scratch);
        served = new ServedCluster(bench.cluster);
        shelf = bench.shelf();
    }

    @AfterEach
    void close() {
        bench.close();
    }

    private BackupResult run() {
        return bench.online(served).run(system -> Mono.empty());
    }

    @ParameterizedTest
    @ValueSource(ints = {511, 512, 32_768, 1_048_576})
    void run_ofAServer_canBeReadBackByteForByte(int messageBytes) throws IOException {
        served.messageBytes = messageBytes;
        served.tablespace(16_400, bench.scratch("ts1"));
        bench.cluster.write("log/a.log", bench.cluster.bytes(3_000_001));
        bench.archiveWal(shelf);

        BackupResult result = run();

        BackupLabel label = result.header().label();
        Map<String, StoredFile> files = shelf.files(label);
        assertThat(files)
                .containsKeys(
                        "PG_VERSION", "base/5/16432", "global/pg_control", "empty", "log/a.log", "backup_manifest")
                .containsKey("pg_tblspc/16400/PG_17_202406281/5/17000")
                .doesNotContainKeys("backup_label", "tablespace_map");
        for (StoredFile file : files.values()) {
            if (!file.path().equals(ServerManifest.PATH)) {
                byte[] onDisk =
                        Files.readAllBytes(bench.cluster.path(file.path().toString()));
                assertThat(Arrays.equals(shelf.content(label, file), onDisk))
                        .as(file.path().toString())
                        .isTrue();
            }
        }
        assertThat(new String(shelf.content(label, files.get("backup_manifest")), StandardCharsets.UTF_8))
                .contains("\"Path\": \"base/5/16432\"")
                .endsWith("\"}\n");
        assertThat(result.footer().badBlocks()).isZero();
        assertThat(served.closed).isEqualTo(1);
    }

    @Test
    void run_ofAServer_saysInTheHeaderWhereItBeganAndEnded() throws IOException {
        served.tablespace(16_400, bench.scratch("ts1"));
        bench.archiveWal(shelf);

        Header header = run().header();

        assertThat(header.origin()).isEqualTo(BackupOrigin.PRIMARY);
        assertThat(header.redo()).isEqualTo(ServedCluster.START);
        assertThat(header.stop().lsn()).isEqualTo(ServedCluster.STOP);
        assertThat(header.stop().time()).isEqualTo(ServedCluster.SERVER_TIME);
        assertThat(header.backupLabel()).startsWith("START WAL LOCATION: 0/1100028");
        assertThat(header.tablespaceMap()).isEqualTo("16400 " + bench.scratch("ts1") + "\n");
        assertThat(header.cluster().checksumVersion()).isEqualTo(1);
        assertThat(shelf.manifest(header.label()))
                .filteredOn(StoredLink.class::isInstance)
                .singleElement()
                .extracting(line -> ((StoredLink) line).target().toPath())
                .isEqualTo(bench.scratch("ts1"));
    }

    @Test
    void run_whereConfigurationLiesOutside_listsItAsNotIncluded() {
        bench.archiveWal(shelf);

        assertThat(run().warnings())
                .containsExactly(
                        "not included: /etc/postgresql/17/main/pg_hba.conf, /etc/postgresql/17/main/pg_ident.conf,"
                                + " /etc/postgresql/17/main/postgresql.conf, because it is on another host, and the role may not read files there:"
                                + " that takes the role pg_read_server_files, and the right to execute pg_read_binary_file, pg_stat_file and pg_ls_dir",
                        "/etc/postgresql/17/main/conf.d/extra.conf is outside the data directory and is not included");
    }

    @Test
    void withoutItsWal_isNotPublishedAndSaysWhatTheArchiverSays() {
        assertThatThrownBy(() ->
                        bench.online(served, advancing(Duration.ofSeconds(20))).run(system -> Mono.empty()))
                .isInstanceOf(DeadlinePassed.class)
                .hasMessageContaining("000000010000000000000011 did not arrive in repository \"local\"")
                .hasMessageContaining("archiving of 000000010000000000000011 fails");
        assertThat(shelf.manifests()).isEmpty();
        assertThat(shelf.names()).anyMatch(name -> name.contains("/intent/"));
    }

    @Test
    void walThatIsStillEncryptedByPgTde_countsAsArrived() {
        bench.archiveWalAsFound(shelf);

        assertThat(bench.online(served, advancing(Duration.ofSeconds(20))).run(system -> Mono.empty()))
                .isNotNull();

        assertThat(shelf.manifests()).hasSize(1);
    }

    @Test
    void whenItsWalArrivesLate_waitsForIt() {
        AtomicInteger asked = new AtomicInteger();
        bench.events = event -> {
            if (event.kind() == BackupEvent.WAITING_FOR_WAL && asked.getAndIncrement() == 0) {
                assertThat(bench.wal(shelf).subscribe()).isNotNull();
            }
        };

        BackupResult result =
                bench.online(served, advancing(Duration.ofSeconds(6))).run(system -> Mono.empty());

        assertThat(asked).hasPositiveValue();
        assertThat(shelf.manifests()).hasSize(1);
        assertThat(result.repositories()).containsExactly("local");
    }

    @Test
    void run_whereAnOptionalRepositoryDoesNotGetTheWal_leavesItOut() {
        Shelf far = bench.shelf("far", new MemoryStore(), Requirement.OPTIONAL);
        bench.archiveWal(shelf);

        BackupResult result =
                bench.online(served, advancing(Duration.ofSeconds(40))).run(system -> Mono.empty());

        assertThat(result.repositories()).containsExactly("local");
        assertThat(result.dropped()).containsKey("far");
        assertThat(far.manifests()).isEmpty();
    }

    @Test
    void run_whereAnOptionalRepositoryCannotOpenTheLastSegment_leavesItOut() {
        Shelf far = bench.shelf("far", withUnreadableWal(), Requirement.OPTIONAL);
        bench.archiveWal(shelf);
        bench.archiveWal(far);

        BackupResult result =
                bench.online(served, advancing(Duration.ofSeconds(1))).run(system -> Mono.empty());

        assertThat(result.repositories()).containsExactly("local");
        assertThat(result.dropped().get("far")).asString().contains("reading is denied");
    }

    @Test
    void run_whereARequiredRepositoryCannotOpenTheLastSegment_isNotPublished() {
        bench.archiveWal(shelf);
        bench.archiveWal(bench.shelf("far", withUnreadableWal(), Requirement.REQUIRED));

        assertThatThrownBy(() ->
                        bench.online(served, advancing(Duration.ofSeconds(1))).run(system -> Mono.empty()))
                .hasMessageContaining("reading is denied");
        assertThat(shelf.manifests()).isEmpty();
    }

    private static ObjectStore withUnreadableWal() {
        return FaultyStore.of(
                new MemoryStore(), Fault.get().named("/wal/").fails(new AccessRefused("reading is denied", null)));
    }

    @Test
    void run_whereAFileIsNotWhatTheServersManifestSays_isNotPublished() {
        served.manifest = text -> text.replaceFirst("(global/1262.*?\"Checksum\": \")[0-9a-f]{2}", "$1ee");

        assertNotPublished("global/1262 is not what the server's manifest says");
    }

    @Test
    void run_whereTheServersManifestNamesMore_isNotPublished() {
        served.manifest = text -> text.replace(
                "\"Files\": [\n",
                "\"Files\": [\n{ \"Path\": \"base/5/777\", \"Size\": 1,"
                        + " \"Checksum-Algorithm\": \"CRC32C\", \"Checksum\": \"00000000\" },\n");

        assertNotPublished("sent no base/5/777, which its manifest names");
    }

    @Test
    void run_whereTheServersManifestNamesLess_isNotPublished() {
        served.manifest = text -> text.replaceFirst("\\{ \"Path\": \"base/5/16432\"[^}]*\\},\n", "");

        assertNotPublished("base/5/16432, which its manifest does not name");
    }

    @Test
    void run_whereTheServersManifestIsCut_isNotPublished() {
        served.messages = sent ->
                sent.map(message -> message instanceof Data data && isEndOfManifest(data) ? cut(data) : message);

        assertNotPublished("does not have the checksum");
    }

    @Test
    void run_whereAnArchiveIsCut_isNotPublished() {
        served.messageBytes = 512;
        AtomicInteger dropped = new AtomicInteger();
        served.messages = sent -> sent.filter(message -> {
            boolean drop = message instanceof Data data && dropped.get() == 0 && isZero(data);
            if (drop) {
                dropped.incrementAndGet();
                ((Data) message).data().release();
            }
            return !drop;
        });

        assertNotPublished("");
    }

    @Test
    void run_whereTheConnectionIsLost_isNotPublished() {
        served.messageBytes = 4096;
        served.messages = sent -> sent.doOnDiscard(
                        Data.class, data -> data.data().release())
                .index()
                .transform(inTurn(one -> one.getT1() == 7
                        ? release(one.getT2()).then(Mono.error(new PostgresFailed("connection to db1:5432 was lost")))
                        : Mono.just(one.getT2())));

        assertThatThrownBy(this::run).isInstanceOf(PostgresFailed.class).hasMessageContaining("was lost");
        assertThat(shelf.manifests()).isEmpty();
        assertThat(served.closed).isEqualTo(1);
    }

    @Test
    void whereTheTimelineChanges_isNotPublished() {
        served.stopTimeline = TimelineId.of(2);

        assertThatThrownBy(this::run)
                .isInstanceOf(PostgresFailed.class)
                .hasMessageContaining("went from timeline 1 to 2");
        assertThat(shelf.manifests()).isEmpty();
    }

    @Test
    void ofAPromotedServer_putsItsHistoryFile() {
        served.timeline = TimelineId.of(2);

        assertThatThrownBy(() ->
                        bench.online(served, advancing(Duration.ofSeconds(40))).run(system -> Mono.empty()))
                .isInstanceOf(DeadlinePassed.class);
        assertThat(shelf.names()).contains(Shelf.SYSTEM + "/wal/00000002.history");
    }

    @Test
    void whereAnotherServerTookTheSameTimeline_isRefused() {
        bench.archiveHistory(shelf, TimelineId.of(2), "1\t0/900000\tbefore\n");
        served.timeline = TimelineId.of(2);

        assertThatThrownBy(this::run)
                .isInstanceOf(IntegrityFailed.class)
                .hasMessageContaining("two servers were promoted to the same timeline");
        assertThat(shelf.names()).noneMatch(name -> name.contains("/pack/"));
    }

    @Test
    void run_ofADivergedOldPrimary_isRefusedBeforeItBegins() {
        bench.archiveHistory(shelf, TimelineId.of(2), "1\t0/1000000\tpromoted\n");

        assertThatThrownBy(this::run)
                .isInstanceOf(RefusedForSafety.class)
                .hasMessageContaining("timeline 2 left that timeline at 0/1000000")
                .hasMessageContaining("diverged old primary");
        assertThat(shelf.names()).noneMatch(name -> name.contains("/backup/"));
    }

    @Test
    void run_whereATimelineLeftLaterThanTheServerIs_isNoDivergence() {
        bench.archiveHistory(shelf, TimelineId.of(2), "1\t0/2000000\tpromoted\n");
        bench.archiveWal(shelf);

        assertThat(run().repositories()).containsExactly("local");
    }

    @Test
    void run_ofADivergedServerThatAPersonNamed_isTaken() {
        bench.archiveHistory(shelf, TimelineId.of(2), "1\t0/1000000\tpromoted\n");
        bench.archiveWal(shelf);
        bench.said = TimelineId.FIRST;

        assertThat(run().repositories()).containsExactly("local");
    }

    @Test
    void run_onAnotherTimelineThanAPersonNamed_isRefused() {
        bench.said = TimelineId.of(3);

        assertThatThrownBy(this::run).isInstanceOf(RefusedForSafety.class).hasMessageContaining("timeline 1, not on 3");
    }

    @Test
    void run_whereNothingIsArchived_refusesBeforeItWritesAnything() {
        served.set("archive_mode", "off");

        assertThatThrownBy(this::run).isInstanceOf(RefusedForSafety.class).hasMessageContaining("archive_mode is off");
        assertThat(shelf.names()).isEmpty();
    }

    @Test
    void run_whereTheServerSendsAPathThatLeadsOut_refusesIt() throws IOException {
        served.messages = sent -> sent.map(message -> message instanceof Data data ? renamed(data) : message);

        assertNotPublished("");
    }

    @Test
    void ifTheWalCannotBeRead_pagesWithAnLsnOfTheBackupAreTorn_andOthersAreBad() throws IOException {
        damaged("base/5/16432", 3, Lsn.parse("0/1000000"));
        damaged("base/5/16432", 7, Lsn.parse("0/1100100"));
        damaged("base/5/16432", 8, Lsn.parse("0/1100100"));
        damaged("base/5/16432", 9, Lsn.parse("0/2000000"));
        bench.archiveWal(shelf);

        BackupResult result = run();

        StoredFile file = shelf.file(result.header().label(), "base/5/16432");
        assertThat(file.checksums().bad()).containsExactly(new PageSpan(3, 1), new PageSpan(9, 1));
        assertThat(file.checksums().torn()).containsExactly(new PageSpan(7, 2));
        assertThat(result.footer().badBlocks()).isEqualTo(2);
        assertThat(result.badFiles()).hasSize(1);
    }

    /**
     * The server writes a page of 8 KiB in two halves, in any order. Replay repairs a torn page only if the first record that
     * changes it contains the whole page.
     */
    @Test
    void halfWrittenPages_areTornIfTheBackupsWalContainsThemWhole_andDamagedOtherwise() throws IOException {
        String name = "base/5/16432";
        RelFileLocator relation = new RelFileLocator(1663, 5, 16_432);
        byte[] content = Files.readAllBytes(bench.cluster.path(name));
        for (int page : new int[] {1, 2}) {
            Arrays.fill(content, page * FakeCluster.PAGE, page * FakeCluster.PAGE + FakeCluster.PAGE / 2, (byte) 0);
        }
        for (int page : new int[] {3, 4, 5, 6}) {
            content[(page + 1) * FakeCluster.PAGE - 1] ^= 1;
        }
        bench.cluster.write(name, content);
        damaged(name, 7, Lsn.parse("0/1100100"));
        MadeWal wal = MadeWal.from(Lsn.parse("0/1100000"));
        wal.change(relation, 1, Change.MADE_ANEW);
        wal.change(relation, 2, Change.IMAGE);
        wal.change(relation, 3, Change.IMAGE);
        wal.change(relation, 3, Change.PART);
        wal.change(relation, 4, Change.PART);
        wal.change(relation, 4, Change.IMAGE);
        wal.change(relation, 5, Change.COMPARED_IMAGE);
        served.stop = wal.backupEnd(ServedCluster.START);
        wal.change(relation, 6, Change.IMAGE);
        bench.archiveWal(shelf, wal);

        StoredFile file = shelf.file(run().header().label(), name);

        assertThat(file.checksums().torn()).containsExactly(new PageSpan(1, 3));
        assertThat(file.checksums().bad()).containsExactly(new PageSpan(4, 4));
    }

    /** Replay copies the directory of a new or moved database anew, but only that directory, and only for a file copy. */
    @ParameterizedTest
    @CsvSource({"0, 5, 1663, true", "16, 5, 1663, false", "0, 6, 1663, false", "0, 5, 16400, false"})
    void halfCopiedFile_isTornIfReplayCopiesItsDirectoryAnew(int kind, int database, int tablespace, boolean isTorn)
            throws IOException {
        String name = "base/5/16432";
        byte[] content = Files.readAllBytes(bench.cluster.path(name));
        bench.cluster.write(name, Arrays.copyOf(content, 2 * FakeCluster.PAGE + FakeCluster.PAGE / 2));
        MadeWal wal = MadeWal.from(Lsn.parse("0/1100000"));
        ByteBuffer create = ByteBuffer.allocate(16).order(ByteOrder.LITTLE_ENDIAN);
        wal.record(
                4,
                kind,
                create.putInt(database)
                        .putInt(tablespace)
                        .putInt(1)
                        .putInt(1663)
                        .array());
        served.stop = wal.backupEnd(ServedCluster.START);
        bench.archiveWal(shelf, wal);

        PageChecksums pages = shelf.file(run().header().label(), name).checksums();

        assertThat(isTorn ? pages.torn() : pages.bad()).containsExactly(new PageSpan(2, 1));
        assertThat(isTorn ? pages.bad() : pages.torn()).isEmpty();
    }

    /** A server that was set back in time writes segments whose names are taken already, so its own WAL is refused. */
    @Test
    void run_whereTheWalUnderItsNamesIsAnotherServers_isRefused() throws IOException {
        RelFileLocator relation = new RelFileLocator(1663, 5, 16_432);
        MadeWal wal = MadeWal.from(Lsn.parse("0/1100000"));
        wal.change(relation, 1, Change.IMAGE);
        served.stop = wal.position();
        wal.change(relation, 2, Change.IMAGE);
        bench.archiveWal(shelf, wal);

        assertThatThrownBy(this::run)
                .isInstanceOf(IntegrityFailed.class)
                .hasMessageContaining("was not written by the server that was backed up");
        assertThat(shelf.manifests()).isEmpty();
    }

    @Test
    void run_whereTheServersVerificationFailsAtTheEnd_keepsTheDamagedCopyAndSaysSo() throws IOException {
        bench.cluster.damage("base/5/16432", 3);
        bench.archiveWal(shelf);
        served.messages = sent -> sent.concatWith(Mono.error(corrupted()));

        BackupResult result = run();

        assertThat(result.footer().badBlocks()).isEqualTo(1);
        assertThat(shelf.manifests()).hasSize(1);
    }

    @Test
    void run_whereOnlyTheServerFindsDamage_endsWithAnError() {
        bench.archiveWal(shelf);
        served.messages = sent -> sent.concatWith(Mono.error(corrupted()));

        assertThatThrownBy(this::run).isInstanceOf(IntegrityFailed.class).hasMessageContaining("page checksums failed");
    }

    @Test
    void run_withAWarningOfTheServer_tellsIt() {
        bench.archiveWal(shelf);
        served.messages = sent -> sent.transform(inTurn(message -> message instanceof BaseBackupMessage.Begun
                ? Flux.just(
                        message,
                        new Noticed(new ServerNotice("WARNING", "01000", "skipping special file \"./x\"", null, null)))
                : Flux.just(message)));

        assertThat(run().warnings()).contains("WARNING: skipping special file \"./x\"");
    }

    /** However long a file is, only as much is read from the server as fits into the packs and chunks in flight. */
    @Test
    void run_intoAStoreThatStalls_stopsAskingTheServer() {
        Sinks.Empty<Void> withdrawn = Sinks.empty();
        bench.shelf(
                "slow",
                FaultyStore.of(
                        new WatchedStore(withdrawn), Fault.put().named("/pack/").hangs()),
                Requirement.REQUIRED);
        AtomicLong sent = new AtomicLong();
        served.messages = unsent -> Flux.<BaseBackupMessage>just(
                        new BaseBackupMessage.Begun(ServedCluster.START, TimelineId.FIRST, List.of()),
                        new BaseBackupMessage.ArchiveBegun("base.tar", ""))
                .concatWith(Flux.defer(() ->
                        Flux.just(new Data(Unpooled.wrappedBuffer(ForeignTar.header("base/5/16432", 8_000_000_000L))))))
                .concatWith(Flux.<BaseBackupMessage>generate(sink -> {
                            sent.addAndGet(32 << 10);
                            sink.next(new Data(Unpooled.wrappedBuffer(bench.cluster.bytes(32 << 10))));
                        })
                        .doOnDiscard(Data.class, data -> data.data().release()));
        // In addition to the chunks in flight, one is being read, one is checked for encryption, and one is being
        // packed.
        long most = 4 * bench.settings.packBytes() + (5L + bench.settings.chunksInFlight()) * (1 << 20);

        StepVerifier.create(Await.sequential(() -> bench.online(served).run(system -> Mono.empty())))
                .thenAwait(Duration.ofSeconds(2))
                .then(() -> assertThat(sent).hasPositiveValue())
                .thenCancel()
                .verify();
        // The bench must not end its threads while the repositories are told.
        withdrawn.asMono().block(PATIENCE);
        Await.settle(PATIENCE);

        assertThat(sent).as("bytes asked of the server").hasValueLessThan(most);
    }

    @Test
    void run_cancelledMidway_leavesNoManifestAndClosesTheSession() {
        Sinks.Empty<Void> sentAll = Sinks.empty();
        Sinks.Empty<Void> withdrawn = Sinks.empty();
        bench.shelf("watched", new WatchedStore(withdrawn), Requirement.REQUIRED);
        served.messageBytes = 4096;
        served.messages = sent -> sent.doOnComplete(() -> {
                    var unused = sentAll.tryEmitEmpty();
                })
                .concatWith(Flux.never());

        StepVerifier.create(Await.sequential(() -> bench.online(served).run(system -> Mono.empty())))
                .then(() -> sentAll.asMono().block(PATIENCE))
                .thenCancel()
                .verify();
        // The repositories are told after the cancellation, on threads that the bench ends.
        withdrawn.asMono().block(PATIENCE);
        Await.settle(PATIENCE);

        assertThat(shelf.manifests()).isEmpty();
        assertThat(served.closed).isEqualTo(1);
    }

    @Test
    void plan_ofAServer_writesNothing() {
        OnlineBackup.Plan plan = bench.online(served).plan();

        assertThat(plan.databaseBytes()).isEqualTo(12_345_678);
        assertThat(shelf.names()).isEmpty();
        assertThat(served.closed).isEqualTo(1);
    }

    private void assertNotPublished(String message) {
        bench.archiveWal(shelf);
        assertThatThrownBy(this::run).isInstanceOf(IntegrityFailed.class).hasMessageContaining(message);
        assertThat(shelf.manifests()).isEmpty();
        assertThat(served.closed).isEqualTo(1);
    }

    private static PostgresFailed corrupted() {
        return new PostgresFailed("checksum verification failure during base backup", null, "XX001", List.of(), null);
    }

    /** Damages a page and sets its LSN. The old checksum stays, and is wrong. */
    private void damaged(String name, int page, Lsn lsn) throws IOException {
        byte[] content = Files.readAllBytes(bench.cluster.path(name));
        ByteBuffer.wrap(content)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putInt(page * FakeCluster.PAGE, (int) (lsn.value() >>> 32))
                .putInt(page * FakeCluster.PAGE + 4, (int) lsn.value());
        bench.cluster.write(name, content);
        assertThat(new PageChecksum(FakeCluster.PAGE).isRight(content, page * FakeCluster.PAGE, page))
                .isFalse();
    }

    private static boolean isEndOfManifest(Data data) {
        String text = data.data().toString(StandardCharsets.UTF_8);
        return text.contains("Manifest-Checksum");
    }

    private static Data cut(Data data) {
        return new Data(data.data().writerIndex(data.data().writerIndex() - 5));
    }

    private static boolean isZero(Data data) {
        for (int i = data.data().readerIndex(); i < data.data().writerIndex(); i++) {
            if (data.data().getByte(i) != 0) {
                return false;
            }
        }
        return true;
    }

    private static Mono<Void> release(BaseBackupMessage message) {
        return Mono.fromRunnable(() -> {
            if (message instanceof Data data) {
                data.data().release();
            }
        });
    }

    /** Returns the archive's first file under a name that leads out of the directory. */
    private static Data renamed(Data data) {
        byte[] name = "PG_VERSION".getBytes(StandardCharsets.US_ASCII);
        for (int i = data.data().readerIndex(); i + 512 < data.data().writerIndex(); i += 512) {
            byte[] found = new byte[name.length];
            data.data().getBytes(i, found);
            if (Arrays.equals(found, name)) {
                byte[] header = ForeignTar.header("../VERSION", 3);
                data.data().setBytes(i, header);
            }
        }
        return data;
    }

    private static Clock advancing(Duration step) {
        AtomicLong asked = new AtomicLong();
        return new Clock() {
            @Override
            public ZoneId getZone() {
                return ZoneOffset.UTC;
            }

            @Override
            public Clock withZone(ZoneId zone) {
                return this;
            }

            @Override
            public Instant instant() {
                return BackupBench.NOW.plus(step.multipliedBy(asked.getAndIncrement()));
            }
        };
    }

    /** Tells when a backup's second intent is stored: the one that says that the backup has ended. */
    private static final class WatchedStore extends ForwardingStore {
        private final Sinks.Empty<Void> withdrawn;

        WatchedStore(Sinks.Empty<Void> withdrawn) {
            super(new MemoryStore());
            this.withdrawn = withdrawn;
        }

        @Override
        public Mono<PutOutcome> putIfAbsent(ObjectName name, ObjectBody body) {
            boolean isLast = ObjectNames.parse(name)
                    .filter(parsed -> parsed instanceof CatalogName.Intent intent && intent.number() == 2)
                    .isPresent();
            return super.putIfAbsent(name, body).doOnSuccess(stored -> {
                if (isLast) {
                    var unused = withdrawn.tryEmitEmpty();
                }
            });
        }
    }
}
