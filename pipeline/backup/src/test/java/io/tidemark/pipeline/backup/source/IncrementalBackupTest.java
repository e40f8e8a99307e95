package io.tidemark.pipeline.backup.source;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.backup.request.BackupResult;
import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.repository.catalog.expiry.Tombstone;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.manifest.BackupKind;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Pack;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.StoredFile;
import io.tidemark.pipeline.repository.catalog.pack.PackReader;
import io.tidemark.pipeline.repository.catalog.pack.ReadingTurns;
import io.tidemark.pipeline.repository.catalog.pack.StoredChunks;
import io.tidemark.pipeline.repository.catalog.pack.StoredText;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.testing.MemoryStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a backup stores if an earlier one has most of the data, and which earlier backups it builds on. */
@Tag("slow")
final class IncrementalBackupTest {
    private static final String TABLE = "base/5/16432";

    private BackupBench bench;

    @BeforeEach
    void open(@TempDir Path scratch) throws IOException {
        bench = new BackupBench(scratch);
    }

    @AfterEach
    void close() {
        bench.close();
    }

    @Test
    void unchangedCluster_storesAlmostNothing_andCanBeRestored() throws IOException {
        Shelf shelf = bench.shelf();
        BackupResult full = bench.run();

        BackupResult next = bench.run();

        assertThat(full.header().backup()).isEqualTo(BackupKind.FULL);
        assertThat(full.whyFull()).isEqualTo("there is no earlier backup");
        assertThat(next.header().backup()).isEqualTo(BackupKind.INCREMENTAL);
        assertThat(next.header().parent()).isEqualTo(full.header().label());
        assertThat(header(shelf, next)).isEqualTo(next.header());
        // The WAL of a stopped directory does not change either.
        assertThat(next.storedBytes()).isLessThan(full.storedBytes() / 50);
        requireWhole(shelf, next);
        assertThat(shelf.file(label(next), TABLE).layout())
                .as("the unchanged file's layout")
                .isEqualTo(shelf.file(label(full), TABLE).layout());
    }

    @Test
    void changedPages_areStored_andNoOthers() throws IOException {
        Shelf shelf = bench.shelf();
        BackupResult full = bench.run();
        change(TABLE, 3, 130, 131);

        BackupResult next = bench.run();

        requireWhole(shelf, next);
        requireWhole(shelf, full.header().label(), Set.of(TABLE));
        assertThat(next.storedBytes()).isBetween(3L * FakeCluster.PAGE / 2, 20L * FakeCluster.PAGE);
    }

    /** A search for names reads catalogs like this, and an old page would bring back the rows that it had. */
    @Test
    void pagesOfAFile_areReadWithoutThoseThatWereReplaced() throws IOException {
        Shelf shelf = bench.shelf();
        bench.run();
        change(TABLE, 3, 130);
        BackupLabel label = label(bench.run());
        Map<Integer, ManifestLine.Pack> packs = new HashMap<>();
        shelf.manifest(label).forEach(line -> {
            if (line instanceof ManifestLine.Pack pack) {
                packs.put(pack.number(), pack);
            }
        });
        StoredText text = new StoredText(
                new StoredChunks(
                        new PackReader(shelf.objects(), new ReadingTurns(1)), shelf.system, packs, bench.cpu()),
                FakeCluster.PAGE);
        ByteBuffer file = ByteBuffer.wrap(Files.readAllBytes(bench.cluster.path(TABLE)));
        List<Boolean> areCurrent = new ArrayList<>();

        awaitDone(text.pages(
                shelf.file(label, TABLE),
                (page, number) ->
                        areCurrent.add(page.equals(file.slice((int) number * FakeCluster.PAGE, FakeCluster.PAGE)))));

        assertThat(areCurrent).hasSize(file.limit() / FakeCluster.PAGE).containsOnly(true);
    }

    @Test
    void fileThatGrowsAndShrinks_isWholeEachTime() throws IOException {
        Shelf shelf = bench.shelf();
        bench.run();
        byte[] before = Files.readAllBytes(bench.cluster.path(TABLE));

        bench.cluster.relation(TABLE, 0, 300);
        byte[] grown = Files.readAllBytes(bench.cluster.path(TABLE));
        System.arraycopy(before, 0, grown, 0, before.length);
        bench.cluster.write(TABLE, grown);
        BackupResult larger = bench.run();
        requireWhole(shelf, larger);
        bench.cluster.write(TABLE, Arrays.copyOf(grown, 150 * FakeCluster.PAGE));
        BackupResult smaller = bench.run();

        requireWhole(shelf, smaller);
        assertThat(smaller.header().parent()).isEqualTo(larger.header().label());
        assertThat(smaller.storedBytes()).isLessThan(20L * FakeCluster.PAGE);
    }

    @Test
    void manyBackupsInARow_withRandomChanges_areWhole_andNoneReadsMuchMoreThanItNeeds() throws IOException {
        Shelf shelf = bench.shelf();
        bench.run();
        Random random = new Random(BackupBench.SEED);
        BackupLabel last = null;
        for (int round = 0; round < 10; round++) {
            long[] pages = random.longs(20, 0, 200).distinct().toArray();
            change(TABLE, pages);
            if (round == 5) {
                bench.cluster.write("base/5/17000", new byte[40 * FakeCluster.PAGE]);
            }
            BackupResult next = bench.run();
            requireWhole(shelf, next);
            last = label(next);
        }
        StoredFile file = shelf.file(Objects.requireNonNull(last), TABLE);
        long expanded = shelf.layout(packs(shelf, last), file).chunks().stream()
                .mapToLong(chunk -> chunk.length())
                .sum();
        assertThat(expanded).isBetween(file.size(), file.size() * 3 / 2);
    }

    @Test
    void manifest_namesOnlyPacksThatItNeeds() throws IOException {
        Shelf shelf = bench.shelf();
        BackupResult full = bench.run();
        BackupLabel last = label(full);
        for (String name : List.of("base/1/1259", TABLE, TABLE + "_fsm", "global/1262")) {
            bench.cluster.relation(name, 0, 5);
        }
        bench.cluster.write("pg_wal/" + bench.cluster.lastSegment(), segment());

        BackupResult next = bench.run();

        assertThat(packs(shelf, last)).hasSizeGreaterThan(3);
        assertThat(packs(shelf, label(next)).values().stream()
                        .filter(pack -> pack.label().equals(last)))
                .as("those with pg_control and pg_xact, which have not changed")
                .hasSize(2);
    }

    @Test
    void fullBackup_buildsOnNoEarlierOne() throws IOException {
        Shelf shelf = bench.shelf();
        bench.run();
        bench.wanted = BackupKind.FULL;

        BackupResult next = bench.run();

        assertThat(next.header().backup()).isEqualTo(BackupKind.FULL);
        assertThat(next.whyFull()).isEqualTo("it was asked for");
        assertThat(packs(shelf, label(next)).values())
                .allMatch(pack -> pack.label().equals(label(next)));
    }

    @Test
    void backupThatIsBeingRemoved_isNoParent() {
        Shelf shelf = bench.shelf();
        BackupResult first = bench.run();
        Tombstone tombstone =
                new Tombstone(label(first), 1, BackupBench.NOW, BackupBench.NOW.plus(Duration.ofDays(7)), "it is old");
        assertThat(bench.put(
                                shelf,
                                ObjectNames.tombstone(Shelf.SYSTEM, label(first), 1),
                                "tombstone",
                                tombstone.write())
                        .block())
                .isNotNull();

        assertThat(bench.run().whyFull()).isEqualTo("there is no earlier backup");
    }

    @Test
    void backupThatARepositoryLacks_isNoParent() {
        bench.shelf();
        bench.run();
        bench.shelf("second", new MemoryStore(), Requirement.REQUIRED);

        assertThat(bench.run().whyFull()).contains("is not a parent: not every repository has it");
    }

    @Test
    void backupThatLostAPack_isNoParent() {
        MemoryStore store = new MemoryStore();
        Shelf shelf = bench.shelf("local", store, Requirement.REQUIRED);
        BackupResult first = bench.run();
        ObjectName pack = ObjectNames.pack(Shelf.SYSTEM, label(first), 2);
        store.delete(pack).block();
        assertThat(shelf.names()).doesNotContain(pack.value());

        BackupResult next = bench.run();

        assertThat(next.header().backup()).isEqualTo(BackupKind.FULL);
        assertThat(next.whyFull()).contains(first.header().label() + " is not a parent", "lacks 1 of its packs");
    }

    @Test
    void backupFromBeforeChecksumsWereSwitched_isNoParent() throws IOException {
        bench.shelf();
        bench.cluster.controlWithoutChecksums();
        bench.run();
        bench.cluster.control(1);

        assertThat(bench.run().whyFull()).contains("data checksums were switched on since");
    }

    /** A page is checked again unless the parent has the same page in the same place, and found its whole file sound. */
    @Test
    void badPage_isReportedByEveryBackup_alsoIfItIsASoundPageOfAnotherPlace() throws IOException {
        bench.shelf();
        assertThat(bench.run().footer().badBlocks()).isZero();
        byte[] content = Files.readAllBytes(bench.cluster.path(TABLE));
        content[3 * FakeCluster.PAGE + 4000] ^= 1;
        System.arraycopy(content, 2 * FakeCluster.PAGE, content, 130 * FakeCluster.PAGE, FakeCluster.PAGE);
        bench.cluster.write(TABLE, content);

        assertThat(bench.run().footer().badBlocks()).isEqualTo(2);
        assertThat(bench.run().footer().badBlocks()).isEqualTo(2);
    }

    private static BackupLabel label(BackupResult result) {
        return result.header().label();
    }

    private static Header header(Shelf shelf, BackupResult result) {
        return (Header) shelf.manifest(label(result)).get(0);
    }

    private static Map<Integer, Pack> packs(Shelf shelf, BackupLabel label) {
        return shelf.manifest(label).stream()
                .filter(Pack.class::isInstance)
                .map(Pack.class::cast)
                .collect(Collectors.toMap(Pack::number, pack -> pack));
    }

    private byte[] segment() {
        byte[] segment = bench.cluster.bytes(FakeCluster.SEGMENT.bytes());
        // The length of the last checkpoint's record, which a backup reads.
        segment[0x28] = 114;
        segment[0x29] = 0;
        segment[0x2a] = 0;
        segment[0x2b] = 0;
        return segment;
    }

    /** Writes new content into these pages, with correct checksums. */
    private void change(String name, long... pages) throws IOException {
        byte[] content = Files.readAllBytes(bench.cluster.path(name));
        bench.cluster.relation("base/5/1", 0, 200);
        byte[] fresh = Files.readAllBytes(bench.cluster.path("base/5/1"));
        Files.delete(bench.cluster.path("base/5/1"));
        for (long page : pages) {
            int at = (int) page * FakeCluster.PAGE;
            System.arraycopy(fresh, at, content, at, FakeCluster.PAGE);
        }
        bench.cluster.write(name, content);
    }

    private void requireWhole(Shelf shelf, BackupResult result) throws IOException {
        requireWhole(shelf, label(result), Set.of());
        assertThat(result.footer().badBlocks()).isZero();
    }

    /** @param changed files that are different in the directory now */
    private void requireWhole(Shelf shelf, BackupLabel label, Set<String> changed) throws IOException {
        Map<Integer, Pack> packs = packs(shelf, label);
        for (StoredFile file : shelf.files(label).values()) {
            String name = file.path().toString();
            byte[] content = shelf.content(packs, file);
            if (!changed.contains(name)) {
                assertThat(Arrays.equals(content, Files.readAllBytes(bench.cluster.path(name))))
                        .as(name + " in " + label)
                        .isTrue();
            }
        }
    }
}
