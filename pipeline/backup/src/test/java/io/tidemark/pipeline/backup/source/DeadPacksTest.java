package io.tidemark.pipeline.backup.source;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.backup.request.BackupSettings;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.manifest.ChunkReference;
import io.tidemark.pipeline.repository.catalog.manifest.LayoutChunk;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Pack;
import io.tidemark.pipeline.repository.catalog.pack.LiveBytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Packs of which little is needed do not stay for ever. */
@Tag("slow")
final class DeadPacksTest {
    private static final int PAGES = 16;

    /** Each day some tables are dropped and others made, and pages of the rest change. One table in four never changes. */
    @Test
    void sixtyDailyBackups_ofWhichTwoAreKept_nameLessThanTwiceTheirLiveData(@TempDir Path scratch) throws IOException {
        Random random = new Random(BackupBench.SEED);
        try (BackupBench bench = new BackupBench(scratch)) {
            Shelf shelf = bench.shelf();
            bench.settings = new BackupSettings(1, 4, 4 << 20, 1, 1 << 20, scratch, "tidemark test");
            Files.delete(bench.cluster.path("base/5/16432"));
            List<String> changing = new ArrayList<>();
            for (int table = 0; table < 12; table++) {
                String name = "base/5/" + (20_000 + table);
                bench.cluster.relation(name, 0, table % 4 == 0 ? 2 : PAGES);
                changing.addAll(table % 4 == 0 ? List.of() : List.of(name));
            }
            BackupLabel before = bench.run().header().label();
            double worst = 0;
            for (int day = 1; day <= 60; day++) {
                Files.delete(bench.cluster.path(changing.remove(random.nextInt(changing.size()))));
                changing.add("base/5/" + (30_000 + 2 * day));
                bench.cluster.relation(changing.get(changing.size() - 1), 0, PAGES);
                bench.cluster.write("base/5/kept" + day, new byte[] {1});
                change(bench.cluster, changing.get(random.nextInt(changing.size())), random);
                // The bench's clock stands still, so the position in the WAL has to say which backup is the newest.
                bench.cluster.control(1, Lsn.parse("0/1000028").plus(8L * day), 0, 0);
                BackupLabel now = bench.run().header().label();
                LiveBytes.Total shown = new Inventory(shelf.objects(), Shelf.SYSTEM)
                        .headsWithPacks()
                        .liveBytes(shelf.objects(), List.of(before, now))
                        .total();
                worst = Math.max(worst, 1 + (double) shown.deadBytes() / shown.liveBytes());
                if (day % 30 == 0) {
                    assertAsInTheLayouts(shown, shelf, List.of(before, now));
                }
                before = now;
            }
            System.out.printf("the packs of two kept backups were at most %.2f times their live data%n", worst);
            assertThat(worst).isLessThan(2);
        }
    }

    private static void change(FakeCluster cluster, String table, Random random) throws IOException {
        byte[] before = Files.readAllBytes(cluster.path(table));
        cluster.relation(table, 0, PAGES);
        byte[] fresh = Files.readAllBytes(cluster.path(table));
        random.ints(PAGES / 4, 0, PAGES)
                .forEach(page -> System.arraycopy(
                        fresh, page * FakeCluster.PAGE, before, page * FakeCluster.PAGE, FakeCluster.PAGE));
        cluster.write(table, before);
    }

    private static void assertAsInTheLayouts(LiveBytes.Total shown, Shelf shelf, List<BackupLabel> kept) {
        Set<Pack> named = new HashSet<>();
        Set<Map.Entry<Pack, ChunkReference>> needed = new HashSet<>();
        for (BackupLabel label : kept) {
            Map<Integer, Pack> packs = shelf.manifest(label).stream()
                    .filter(Pack.class::isInstance)
                    .map(Pack.class::cast)
                    .collect(Collectors.toMap(Pack::number, pack -> pack));
            named.addAll(packs.values());
            shelf.files(label).values().stream()
                    .filter(file -> file.size() > PAGES)
                    .flatMap(file -> shelf.layout(packs, file).chunks().stream())
                    .filter(LayoutChunk.Stored.class::isInstance)
                    .map(chunk -> ((LayoutChunk.Stored) chunk).reference())
                    .forEach(chunk -> needed.add(Map.entry(packs.get(chunk.pack()), chunk)));
        }
        long all = named.stream().mapToLong(Pack::objectLength).sum();
        long live = needed.stream()
                .mapToLong(chunk -> chunk.getValue().storedLength())
                .sum();

        assertThat(shown.liveBytes() + shown.deadBytes()).isEqualTo(all);
        assertThat(shown.liveBytes()).isBetween(live, live + all / 20);
    }
}
