package io.tidemark.pipeline.repository.catalog.holdings;

import static io.tidemark.pipeline.repository.catalog.log.MadeArchive.SIZE;
import static io.tidemark.pipeline.repository.catalog.log.MadeArchive.SYSTEM;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.segments.StoredHistory;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.catalog.spans.SegmentRuns;
import io.tidemark.pipeline.repository.catalog.timeline.TimelinePath;
import io.tidemark.pipeline.repository.catalog.timeline.Timelines;
import io.tidemark.pipeline.repository.catalog.timeline.WalReach;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares the model with an oracle that looks at every single segment. */
@Tag("slow")
final class RandomInventoryTest {
    static LongStream seeds() {
        return LongStream.range(0, 50);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void inventory_ofARandomRepository_agreesWithTheOracle(long seed) {
        try (RandomRepository made = new RandomRepository(seed)) {
            Inventory inventory = new Inventory(made.archive.objects(), SYSTEM);
            Map<TimelineId, StoredHistory> histories =
                    inventory.readHistories((timeline, why) -> Unreadable.isDamaged(why));

            assertThat(histories.values().stream().map(StoredHistory::history))
                    .containsExactlyElementsOf(made.histories.values());
            assertThat(inventory.backups().stream()
                            .collect(Collectors.toMap(RootInfo.Backup::label, RootInfo.Backup::state)))
                    .isEqualTo(made.states);
            assertThat(inventory.backups().stream()
                            .filter(RootInfo.Backup::held)
                            .map(RootInfo.Backup::label))
                    .containsExactlyElementsOf(made.held);
            assertThat(inventory.keptBackups().stream().map(Header::label))
                    .containsExactlyInAnyOrderElementsOf(made.kept);
            assertThat(inventory.rivals()).isEqualTo(made.rivals.size());
            assertThat(names(inventory.segments())).containsExactlyElementsOf(made.all);
            assertThat(names(inventory.normalSegments())).containsExactlyElementsOf(made.normal);
            inventory.timelines().forEach(timeline -> checkCounts(made, inventory, timeline));
            Timelines timelines = new Timelines(histories, inventory.segments(), List.of(TimelineId.FIRST), SIZE);
            for (TimelineId timeline : timelines.newestFirst()) {
                TimelinePath path = timelines.path(timeline).orElseThrow();
                made.all.forEach(from -> checkReach(made, path, timelines.reach(path, from.start(SIZE))));
            }
            for (Inventory listed :
                    Inventory.ofListing(made.archive.store().list(""), made.archive.objects(), (system, name) -> {})) {
                assertThat(listed.timelines()).isEqualTo(inventory.timelines());
                assertThat(listed.backups()).isEqualTo(inventory.backups());
                assertThat(listed.marks()).isEqualTo(inventory.marks());
            }
        }
    }

    private static Stream<WalSegmentName> names(SegmentRuns runs) {
        return runs.timelines().stream()
                .flatMap(timeline -> runs.spans(timeline, SIZE).stream())
                .flatMap(span -> span.names(SIZE, LogSpan.Order.OLDEST_FIRST));
    }

    private static void checkCounts(RandomRepository made, Inventory inventory, RootInfo.Timeline timeline) {
        Predicate<WalSegmentName> own = segment -> segment.timeline().equals(timeline.timeline());
        List<WalSegmentName> stored = made.all.stream().filter(own).toList();
        assertThat(timeline.segments()).isEqualTo(stored.size());
        if (stored.isEmpty() || inventory.segmentSize() == null) {
            return;
        }
        List<WalSegmentName> missing = new LogSpan(stored.get(0), stored.get(stored.size() - 1))
                .names(SIZE, LogSpan.Order.OLDEST_FIRST)
                .filter(segment -> !stored.contains(segment) && !made.removed.contains(segment))
                .toList();
        assertThat(timeline.gaps().stream()
                        .flatMap(gap -> new LogSpan(gap.first(), gap.last()).names(SIZE, LogSpan.Order.OLDEST_FIRST)))
                .containsExactlyElementsOf(missing);
        assertThat(timeline.missing()).isEqualTo(missing.size());
        assertThat(timeline.asFound())
                .isEqualTo(stored.stream()
                        .filter(segment -> !made.normal.contains(segment))
                        .count());
        assertThat(timeline.expired())
                .isEqualTo(made.removed.stream()
                        .filter(own)
                        .filter(segment -> !stored.contains(segment))
                        .count());
    }

    private static void checkReach(RandomRepository made, TimelinePath path, WalReach reach) {
        List<WalSegmentName> read = Stream.iterate(reach.first(), segment -> path.segmentAt(segment.end(SIZE), SIZE))
                .limit(60)
                .toList();
        List<WalSegmentName> unbroken =
                read.stream().takeWhile(made.all::contains).toList();
        assertThat(reach.segments()).isEqualTo(unbroken.size());
        assertThat(reach.through()).isEqualTo(unbroken.isEmpty() ? null : unbroken.get(unbroken.size() - 1));
        assertThat(reach.gaps().isEmpty())
                .isEqualTo(read.stream().skip(unbroken.size()).noneMatch(made.all::contains));
    }
}
