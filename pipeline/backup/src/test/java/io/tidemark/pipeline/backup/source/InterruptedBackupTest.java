package io.tidemark.pipeline.backup.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.pipeline.backup.request.BackupResult;
import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.repository.catalog.expiry.Tombstone;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.manifest.BackupKind;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Pack;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.StoredFile;
import io.tidemark.sinks.StoreUnavailable;
import io.tidemark.sinks.testing.Fault;
import io.tidemark.sinks.testing.FaultyStore;
import io.tidemark.sinks.testing.MemoryStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The next backup continues one that was interrupted. */
@Tag("slow")
final class InterruptedBackupTest {
    private static final StoreUnavailable DOWN = new StoreUnavailable("reset by peer", null);

    private BackupBench bench;

    @BeforeEach
    void open(@TempDir Path scratch) throws IOException {
        bench = new BackupBench(scratch);
        bench.cluster.relation("base/5/20000", 0, 400);
        bench.cluster.relation("base/5/20001", 0, 400);
    }

    @AfterEach
    void close() {
        bench.close();
    }

    private Shelf failingAtPack(int... numbers) {
        Fault[] faults = Arrays.stream(numbers)
                .mapToObj(number -> Fault.put().named("pack").nth(number).fails(DOWN))
                .toArray(Fault[]::new);
        return bench.shelf("local", FaultyStore.of(new MemoryStore(), faults), Requirement.REQUIRED);
    }

    private void interrupt() {
        assertThatThrownBy(bench::run).isInstanceOf(StoreUnavailable.class);
    }

    @Test
    void interruptedFullBackup_isContinued() throws IOException {
        Shelf whole = failingAtPack();
        long needed = bench.backupTo(whole, Requirement.REQUIRED)
                .run(bench.cluster.root())
                .storedBytes();
        bench.close();
        bench = new BackupBench(bench.scratch("second"));
        bench.cluster.relation("base/5/20000", 0, 400);
        bench.cluster.relation("base/5/20001", 0, 400);
        Shelf shelf = failingAtPack(8);
        interrupt();

        BackupResult result = bench.run();

        requireWhole(shelf, result);
        assertThat(result.header().backup()).isEqualTo(BackupKind.FULL);
        assertThat(result.storedBytes()).isLessThan(needed * 4 / 5);
        assertThat(labels(shelf, result)).hasSize(2);
    }

    @Test
    void backupInterruptedTwice_isStillComplete() throws IOException {
        Shelf shelf = failingAtPack(4, 7);
        interrupt();
        interrupt();

        BackupResult result = bench.run();

        requireWhole(shelf, result);
        assertThat(labels(shelf, result)).hasSizeGreaterThan(1);
    }

    @Test
    void interruptedIncrementalBackup_isContinued_onTheSameParent() throws IOException {
        Shelf shelf = failingAtPack(14);
        BackupResult full = bench.run();
        assertThat(full.header().backup()).isEqualTo(BackupKind.FULL);
        for (String name : new String[] {"base/5/20000", "base/5/20001", "base/5/16432"}) {
            bench.cluster.relation(name, 0, 400);
        }
        interrupt();

        BackupResult next = bench.run();
        BackupResult last = bench.run();

        requireWhole(shelf, next);
        requireWhole(shelf, last);
        assertThat(next.header().parent()).isEqualTo(full.header().label());
        assertThat(last.header().parent()).isEqualTo(next.header().label());
        assertThat(last.storedBytes()).isLessThan(next.storedBytes());
    }

    @Test
    void interruptedBackupThatWasGivenUp_isNotContinued() throws IOException {
        Shelf shelf = failingAtPack(6);
        interrupt();
        BackupLabel given = new BackupLabel(shelf.names().get(0).split("/", -1)[2]);
        assertThat(bench.put(shelf, ObjectNames.manifest(Shelf.SYSTEM, given), "manifest", new byte[10])
                        .block())
                .isNotNull();

        BackupResult result = bench.run();

        requireWhole(shelf, result);
        assertThat(labels(shelf, result)).containsExactly(result.header().label());
    }

    /**
     * The manifest is deleted first, then the packs, then the intents. In between, the backup looks like an interrupted one.
     */
    @Test
    void halfRemovedBackup_isNotTakenForAnInterruptedOne() throws IOException {
        MemoryStore store = new MemoryStore();
        Shelf shelf = bench.shelf("local", store, Requirement.REQUIRED);
        BackupLabel removed = bench.run().header().label();
        Tombstone tombstone = new Tombstone(removed, 1, BackupBench.NOW, BackupBench.NOW, "it is old");
        assertThat(bench.put(shelf, ObjectNames.tombstone(Shelf.SYSTEM, removed, 1), "tombstone", tombstone.write())
                        .block())
                .isNotNull();
        store.uproot(ObjectNames.manifest(Shelf.SYSTEM, removed).value());

        BackupResult result = bench.run();

        requireWhole(shelf, result);
        assertThat(labels(shelf, result)).containsExactly(result.header().label());
    }

    @Test
    void missingPackOfAnInterruptedBackup_onlyItsFilesAreStoredAgain() throws IOException {
        MemoryStore store = new MemoryStore();
        Shelf shelf = bench.shelf(
                "local", FaultyStore.of(store, Fault.put().named("pack").nth(9).fails(DOWN)), Requirement.REQUIRED);
        interrupt();
        store.uproot(shelf.names().stream()
                .filter(name -> name.endsWith("/00000004"))
                .findFirst()
                .orElseThrow());

        BackupResult result = bench.run();

        requireWhole(shelf, result);
        assertThat(labels(shelf, result)).hasSize(2);
    }

    private static Set<BackupLabel> labels(Shelf shelf, BackupResult result) {
        return packs(shelf, result).values().stream().map(Pack::label).collect(Collectors.toSet());
    }

    private static Map<Integer, Pack> packs(Shelf shelf, BackupResult result) {
        return shelf.manifest(result.header().label()).stream()
                .filter(Pack.class::isInstance)
                .map(Pack.class::cast)
                .collect(Collectors.toMap(Pack::number, pack -> pack));
    }

    private void requireWhole(Shelf shelf, BackupResult result) throws IOException {
        Map<Integer, Pack> packs = packs(shelf, result);
        for (StoredFile file : shelf.files(result.header().label()).values()) {
            String name = file.path().toString();
            assertThat(Arrays.equals(shelf.content(packs, file), Files.readAllBytes(bench.cluster.path(name))))
                    .as(name)
                    .isTrue();
        }
    }
}
