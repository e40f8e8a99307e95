package io.tidemark.pipeline.backup.source;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.ForkNumber;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.tde.TdeSet;
import io.tidemark.crypto.tde.keys.InternalKey;
import io.tidemark.crypto.tde.relation.RelationCipher;
import io.tidemark.pipeline.backup.request.BackupResult;
import io.tidemark.pipeline.base.config.BackupDefaults;
import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.keys.tde.TdeDirectory;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.manifest.BackupFormat;
import io.tidemark.pipeline.repository.catalog.manifest.BackupKind;
import io.tidemark.pipeline.repository.catalog.manifest.FileState;
import io.tidemark.pipeline.repository.catalog.manifest.Layout;
import io.tidemark.pipeline.repository.catalog.manifest.LayoutChunk;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.manifest.PageList;
import io.tidemark.pipeline.repository.catalog.manifest.PageSpan;
import io.tidemark.sinks.testing.MemoryStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Clock;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * Backups that read only what WAL summaries name. The tests rewrite whole files and name only some pages, so the content of a backup shows
 * exactly which pages were read.
 */
@Tag("slow")
final class SummarizedBackupTest {
    private static final int PAGE = FakeCluster.PAGE;
    private static final long RELATION = 20_000;
    private static final String TABLE = "base/5/" + RELATION;
    private static final int PAGES = 512;
    /** The later chunks of such a file are asked for after its first one was compared, so unchanged ones are joined. */
    private static final int MANY_PAGES = 4000;

    private static final int FIRST_CHUNK = 128;
    private static final long NO_LIMIT = MadeSummary.NO_LIMIT;

    private final MemoryStore store = new MemoryStore();
    private BackupBench bench;
    private ServedCluster served;
    private Shelf shelf;
    private Path firstSummary;
    private int backups;

    @BeforeEach
    void open(@TempDir Path scratch) throws IOException {
        bench = new BackupBench(scratch);
        served = new ServedCluster(bench.cluster);
        served.set("summarize_wal", "on");
        shelf = bench.shelf("local", store, Requirement.REQUIRED);
        bench.dataDirectory = bench.cluster.root();
        bench.changes = BackupDefaults.Changes.SUMMARIES;
        bench.archiveWal(shelf);
        bench.cluster.relation(TABLE, 0, PAGES);
        firstSummary = new MadeSummary().write(bench.cluster, served.start.plus(-4096), served.start);
    }

    @AfterEach
    void close() {
        bench.close();
    }

    @Test
    void afterAChangeOfTheFormat_aFileIsReadWholeOnce() throws IOException {
        run();
        bench.settings = bench.settings.in(BackupFormat.SECOND);
        bench.cluster.relation(TABLE, 0, PAGES);
        summarize(new MadeSummary().main(RELATION, NO_LIMIT, 200));
        assertAsOnDisk(run(), TABLE);

        bench.cluster.damage(TABLE, 300);
        summarize(new MadeSummary().main(RELATION, NO_LIMIT, 200));
        assertThat(summaries(run()).skippedBytes()).isPositive();
    }

    @ParameterizedTest
    @EnumSource
    void onlyNamedPagesAndTheFirstChunk_areRead_throughSeveralBackups(BackupFormat format) throws IOException {
        bench.settings = bench.settings.in(format);
        byte[] expected = content(run(), TABLE);
        for (int round = 0; round < 3; round++) {
            int[] named = {130 + round, 255, 256, 511 - round};
            bench.cluster.relation(TABLE, 0, PAGES);
            summarize(new MadeSummary()
                    .main(RELATION, NO_LIMIT, named[0], named[1])
                    .main(RELATION + 1, 0, 300)
                    .fork(RELATION, 2, 0, 301));
            summarize(new MadeSummary().main(RELATION, NO_LIMIT, named[3], named[2]));

            BackupResult next = run();

            expected = withPages(
                    expected,
                    TABLE,
                    page -> page < FIRST_CHUNK || Arrays.stream(named).anyMatch(one -> one == page));
            assertThat(Arrays.mismatch(content(next, TABLE), expected)).isEqualTo(-1);
            assertThat(summaries(next).changes()).isEqualTo(BackupDefaults.Changes.SUMMARIES);
            assertThat(summaries(next).skippedBytes()).isGreaterThanOrEqualTo((PAGES - FIRST_CHUNK - 4L) * PAGE);
            assertThat(shelf.file(next.header().label(), TABLE).seen())
                    .as("it differs from the file on disk")
                    .isNull();
            assertDigestsOf(expected, next);
        }
    }

    @Test
    void changeThatNoSummaryNames_isStoredByAScheduledBackupWithinAWeek() throws IOException {
        bench.slot = "nightly";
        byte[] before = content(run(), TABLE);
        bench.cluster.relation(TABLE, 0, PAGES);
        byte[] trusted = withPages(before, TABLE, page -> page < FIRST_CHUNK);

        for (int day = 1; day <= 7; day++) {
            backups = day * 24;
            bench.wanted = day < 7 ? BackupKind.INCREMENTAL : BackupKind.EXTRA;
            summarize(new MadeSummary().main(RELATION, NO_LIMIT, 1));
            assertThat(Arrays.mismatch(content(run(), TABLE), trusted))
                    .as("day %d", day)
                    .isEqualTo(-1);
        }
        bench.wanted = BackupKind.INCREMENTAL;
        summarize(new MadeSummary().main(RELATION, NO_LIMIT, 1));
        BackupResult weekly = run();

        assertAsOnDisk(weekly, TABLE);
        assertThat(summaries(weekly).changesWhy()).contains("once a week");
        summarize(new MadeSummary().main(RELATION, NO_LIMIT, 1));
        assertThat(summaries(run()).changes()).isEqualTo(BackupDefaults.Changes.SUMMARIES);
    }

    private void assertDigestsOf(byte[] expected, BackupResult backup) {
        BackupLabel label = backup.header().label();
        PageList digests = requireNonNull(
                EncryptedCluster.layout(shelf, label, shelf.file(label, TABLE)).pages());
        for (int page = 0; page < expected.length / PAGE; page++) {
            assertThat(digests.get(page))
                    .isEqualTo(shelf.pageDigests()
                            .entry(bench.settings.format().digests(), ByteBuffer.wrap(expected, page * PAGE, PAGE)));
        }
    }

    @ParameterizedTest
    @CsvSource({"350, 512", "350, 700", "350, 350", "0, 512", "4294967295, 700"})
    void pagesFromTheLimitOn_andNewOnes_areRead(long limit, int pagesNow) throws IOException {
        byte[] before = content(run(), TABLE);
        bench.cluster.relation(TABLE, 0, pagesNow);
        summarize(new MadeSummary().main(RELATION, limit));
        summarize(new MadeSummary().main(RELATION, 600));

        byte[] expected = withPages(before, TABLE, page -> page < FIRST_CHUNK || page >= Math.min(limit, PAGES));
        assertThat(Arrays.mismatch(content(run(), TABLE), expected)).isEqualTo(-1);
    }

    @ParameterizedTest
    @ValueSource(ints = {MANY_PAGES - 10, MANY_PAGES, MANY_PAGES + 300})
    void longRowsOfUnchangedChunks_endAtNamedPages_andAtTheParentsEnd(int pagesNow) throws IOException {
        bench.cluster.relation(TABLE, 0, MANY_PAGES);
        byte[] before = content(run(), TABLE);
        bench.cluster.relation(TABLE, 0, pagesNow);
        summarize(new MadeSummary().main(RELATION, NO_LIMIT, 2559, 2816));

        BackupResult next = run();

        byte[] expected = withPages(
                before, TABLE, page -> page < FIRST_CHUNK || page == 2559 || page == 2816 || page >= MANY_PAGES);
        assertThat(Arrays.mismatch(content(next, TABLE), expected)).isEqualTo(-1);
        assertThat(summaries(next).skippedBytes()).isGreaterThanOrEqualTo((MANY_PAGES - 400L) * PAGE);
        assertDigestsOf(expected, next);
    }

    @Test
    void laterFileOfARelation_isFoundInABitmapByItsBlockNumbers() throws IOException {
        String second = TABLE + ".1";
        bench.cluster.relation(second, 131_072, PAGES);
        byte[] before = content(run(), second);
        bench.cluster.relation(second, 131_072, PAGES);
        summarize(new MadeSummary()
                .main(
                        RELATION,
                        NO_LIMIT,
                        IntStream.concat(IntStream.of(200, 131_072 + 209), IntStream.range(131_072 + 500, 140_000))
                                .toArray()));

        byte[] expected = withPages(before, second, page -> page < FIRST_CHUNK || page == 209 || page >= 500);
        assertThat(Arrays.mismatch(content(run(), second), expected)).isEqualTo(-1);
    }

    @Test
    void databaseThatWasCopiedAnew_isReadWhole() throws IOException {
        run();
        bench.cluster.relation(TABLE, 0, PAGES);
        summarize(new MadeSummary().main(0, 0));

        assertAsOnDisk(run(), TABLE);
    }

    @Test
    void mapsAndNewFiles_andFilesThatHadABadPage_areReadWhole() throws IOException {
        List<String> files = List.of(TABLE + "_vm", TABLE + "_fsm", TABLE, "base/5/20001");
        for (String file : files.subList(0, 2)) {
            bench.cluster.relation(file, 0, PAGES);
        }
        bench.cluster.damage(TABLE, 300);
        assertThat(run().footer().badBlocks()).isOne();
        for (String file : files) {
            bench.cluster.relation(file, 0, PAGES);
        }
        summarize(new MadeSummary());

        BackupResult next = run();

        for (String file : files) {
            assertAsOnDisk(next, file);
        }
    }

    @Test
    void namedPagesOfAnEncryptedFile_areDecryptedInTheirPlaces() throws IOException {
        EncryptedCluster encrypted = EncryptedCluster.lay(bench, TdeSet.bundled("basic"));
        String file = "base/5/" + EncryptedCluster.SEQUENCE;
        writeEncrypted(encrypted, file, 140, 150);
        byte[] before = Files.readAllBytes(bench.cluster.path(file));
        run();
        writeEncrypted(encrypted, file, 301, 400);
        int[] named = {140, 300, 301, 302, 511};
        summarize(new MadeSummary().main(EncryptedCluster.SEQUENCE, NO_LIMIT, named));

        BackupResult next = run();

        BackupLabel label = next.header().label();
        byte[] expected = withPages(
                before, file, page -> page < FIRST_CHUNK || Arrays.stream(named).anyMatch(one -> one == page));
        assertThat(next.badFiles()).isEmpty();
        assertThat(EncryptedCluster.layout(shelf, label, shelf.file(label, file))
                        .zeros())
                .containsExactly(new PageSpan(150, 1), new PageSpan(301, 1));
        assertThat(Arrays.mismatch(EncryptedCluster.closedAgain(shelf, label, shelf.file(label, file)), expected))
                .isEqualTo(-1);
    }

    /** Writes new pages. pg_tde does not encrypt the zeros with which a file is extended. */
    private void writeEncrypted(EncryptedCluster encrypted, String file, int... zeros) throws IOException {
        bench.cluster.relation(file, 0, PAGES);
        ByteBuffer plain = ByteBuffer.wrap(Files.readAllBytes(bench.cluster.path(file)));
        ByteBuffer pages = ByteBuffer.allocate(PAGES * PAGE);
        try (InternalKey key = encrypted.key(EncryptedCluster.SEQUENCE);
                RelationCipher cipher = new RelationCipher(key)) {
            for (int page = 0; page < PAGES; page++) {
                cipher.encrypt(ForkNumber.MAIN, page, plain, pages);
            }
        }
        for (int page : zeros) {
            pages.put(page * PAGE, new byte[PAGE]);
        }
        bench.cluster.write(file, pages.array());
    }

    @Test
    void namedPage_hasItsChecksumVerified() throws IOException {
        run();
        bench.cluster.damage(TABLE, 300);
        summarize(new MadeSummary().main(RELATION, NO_LIMIT, 300));

        assertThat(run().badFiles()).containsExactly(new BackupResult.BadFile(TABLE, List.of(new PageSpan(300, 1))));
    }

    @Test
    void pagesInACorruptPack_areReadAgain() throws IOException {
        BackupResult first = run();
        Layout layout = EncryptedCluster.layout(
                shelf, first.header().label(), shelf.file(first.header().label(), TABLE));
        int number = ((LayoutChunk.Stored) layout.chunks().get(2)).reference().pack();
        String pack =
                ObjectNames.pack(shelf.system, first.header().label(), number).value();
        byte[] sealed = store.content(pack);
        sealed[sealed.length / 3] ^= 1;
        store.plant(pack, sealed);
        // After a month, a backup reads back all packs that it reuses.
        backups += 40 * 24;
        summarize(new MadeSummary());

        BackupResult next = run();

        assertThat(summaries(next).changes()).isEqualTo(BackupDefaults.Changes.SUMMARIES);
        assertThat(shelf.manifest(next.header().label()))
                .noneMatch(line -> line instanceof ManifestLine.Pack used && used.number() == number);
        assertAsOnDisk(next, TABLE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"same", "lost"})
    void encryptedFile_isPutTogether_onlyWhileItsKeyIsThere(String key) throws IOException {
        EncryptedCluster encrypted = EncryptedCluster.lay(bench, TdeSet.bundled("basic"));
        served.keys = new TdeDirectory(bench.cluster.root(), Schedulers.boundedElastic());
        String file = "base/5/" + EncryptedCluster.SEQUENCE;
        bench.cluster.relation(file, 0, MANY_PAGES);
        byte[] pages = Files.readAllBytes(bench.cluster.path(file));
        byte[] plain = pages.clone();
        Arrays.fill(pages, 200 * PAGE, 210 * PAGE, (byte) 0);
        Arrays.fill(pages, 3000 * PAGE, 3100 * PAGE, (byte) 0);
        try (InternalKey internal = encrypted.key(EncryptedCluster.SEQUENCE);
                RelationCipher cipher = new RelationCipher(internal)) {
            IntStream.range(0, MANY_PAGES)
                    .filter(page -> page < 200 || page >= 210)
                    .filter(page -> page < 3000 || page >= 3100)
                    .forEach(page -> cipher.encrypt(
                            ForkNumber.MAIN,
                            page,
                            ByteBuffer.wrap(plain, page * PAGE, PAGE),
                            ByteBuffer.wrap(pages, page * PAGE, PAGE)));
            bench.cluster.write(file, pages);
            run();
            // One of the pages that were plain zeros is now in use.
            cipher.encrypt(
                    ForkNumber.MAIN,
                    205,
                    ByteBuffer.wrap(plain, 205 * PAGE, PAGE),
                    ByteBuffer.wrap(pages, 205 * PAGE, PAGE));
        }
        bench.cluster.write(file, pages);
        summarize(new MadeSummary().main(EncryptedCluster.SEQUENCE, NO_LIMIT, 205));
        if (key.equals("lost")) {
            Files.delete(bench.keyRing);
        }

        BackupLabel label = run().header().label();

        ManifestLine.StoredFile stored = shelf.file(label, file);
        assertThat(stored.state()).isEqualTo(key.equals("lost") ? FileState.AS_FOUND : FileState.OPENED);
        assertThat(stored.seen() == null).as("read in part").isEqualTo(key.equals("same"));
        assertThat(Arrays.mismatch(EncryptedCluster.closedAgain(shelf, label, stored), pages))
                .isEqualTo(-1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "has no summary of the WAL",
                "wrong checksum",
                "is cut off",
                "was restarted",
                "not those that the parent",
                "has removed the summary",
                "summarize_wal is off",
                "taken without summaries",
                "limits.memory",
                "over the connection"
            })
    void anyDoubt_makesTheBackupCompare_andSayWhy(String why) throws IOException {
        bench.changes = why.equals("taken without summaries") ? BackupDefaults.Changes.COMPARE : bench.changes;
        run();
        bench.changes = BackupDefaults.Changes.SUMMARIES;
        bench.cluster.relation(TABLE, 0, PAGES);
        Path middle = summarize(new MadeSummary().main(RELATION, NO_LIMIT, 200));
        byte[] content = Files.readAllBytes(middle);
        switch (why) {
            case "has no summary of the WAL" -> Files.delete(middle);
            case "wrong checksum" -> {
                content[30] ^= 1;
                Files.write(middle, content);
            }
            case "is cut off" -> Files.write(middle, Arrays.copyOf(content, 32));
            case "was restarted" -> served.started = served.started.plusSeconds(1);
            case "not those that the parent" -> Files.setLastModifiedTime(firstSummary, FileTime.fromMillis(1));
            case "has removed the summary" -> Files.delete(firstSummary);
            case "summarize_wal is off" -> served.set("summarize_wal", "off");
            case "limits.memory" ->
                summarize(new MadeSummary()
                        .main(
                                RELATION,
                                NO_LIMIT,
                                IntStream.range(1, 100)
                                        .map(range -> (range << 16) - 1)
                                        .toArray()));
            case "over the connection" -> bench.reading = BackupDefaults.Reading.CONNECTION;
            default -> {}
        }
        summarize(new MadeSummary());

        BackupResult next = run();

        assertThat(next.header().backup()).isEqualTo(BackupKind.INCREMENTAL);
        assertThat(summaries(next).changes()).isEqualTo(BackupDefaults.Changes.COMPARE);
        assertThat(summaries(next).changesWhy()).contains(why);
        assertAsOnDisk(next, TABLE);
    }

    /** Lets the server write more WAL, a checkpoint, and this summary. */
    private Path summarize(MadeSummary summary) throws IOException {
        Lsn from = served.start;
        served.position = served.stop;
        served.start = from.plus(4096);
        served.stop = served.stop.plus(4096);
        return summary.write(bench.cluster, from, served.start);
    }

    private BackupResult run() {
        Clock clock = Clock.fixed(BackupBench.NOW.plus(Duration.ofHours(backups++)), ZoneOffset.UTC);
        return bench.online(served, clock).run(system -> Mono.empty());
    }

    private static BackupResult.Summaries summaries(BackupResult result) {
        return requireNonNull(requireNonNull(result.reading()).summaries());
    }

    private byte[] content(BackupResult backup, String file) {
        return shelf.content(backup.header().label(), shelf.file(backup.header().label(), file));
    }

    private void assertAsOnDisk(BackupResult backup, String file) throws IOException {
        assertThat(Arrays.mismatch(content(backup, file), Files.readAllBytes(bench.cluster.path(file))))
                .as(file)
                .isEqualTo(-1);
    }

    /** Returns the file with these pages as they are on disk, and the others as they were. */
    private byte[] withPages(byte[] before, String file, IntPredicate read) throws IOException {
        byte[] now = Files.readAllBytes(bench.cluster.path(file));
        IntStream.range(0, now.length / PAGE)
                .filter(read.negate())
                .forEach(page -> System.arraycopy(before, page * PAGE, now, page * PAGE, PAGE));
        return now;
    }
}
