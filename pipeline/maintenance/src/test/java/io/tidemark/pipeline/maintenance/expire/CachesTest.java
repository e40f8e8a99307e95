package io.tidemark.pipeline.maintenance.expire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.heads.BackupHeads;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.production.RepeatedLook;
import io.tidemark.pipeline.repository.catalog.recovery.RecoveryWindow;
import io.tidemark.pipeline.repository.catalog.sealed.SmallDocuments;
import io.tidemark.pipeline.repository.catalog.view.WalView;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.testing.RecordingStore;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The index of backups and the daemon's short listings must not hide a change, nor decide a deletion. */
@Tag("slow")
final class CachesTest {
    private final Estate estate = new Estate();
    private final List<BackupLabel> labels = new ArrayList<>();

    @BeforeEach
    void backUp() {
        for (int i = 0; i < 8; i++) {
            labels.add(estate.backup(i == 0 ? null : labels.get(i - 1)));
        }
        heads().keep(estate.repository.objects(), estate.clock.now);
    }

    private BackupHeads heads() {
        return new Inventory(estate.repository, Estate.SYSTEM).headsWithPacks();
    }

    private ObjectName index() {
        return ObjectNames.index("backups/" + Estate.SYSTEM + "/packs/00000001");
    }

    @Test
    void index_answersForAllButTheNewestManifest_andNotForOneThatWasReplaced() {
        assertThat(labels).filteredOn(heads()::isCached).isEqualTo(labels.subList(0, 7));
        assertThat(labels).allMatch(label -> heads().packs(label).equals(estate.packs(label)));

        String name = ObjectNames.manifest(Estate.SYSTEM, labels.get(2)).value();
        estate.store.plant(name, new byte[estate.store.content(name).length]);

        assertThatThrownBy(() -> heads().first(labels.get(2))).hasMessageContaining("corrupt");
    }

    @Test
    void corruptIndex_isIgnored_andReplaced() {
        estate.store.plant(index().value(), new byte[200]);
        assertThat(labels)
                .noneMatch(heads()::isCached)
                .allMatch(label -> heads().packs(label).equals(estate.packs(label)));

        heads().keep(estate.repository.objects(), estate.clock.now);

        assertThat(heads().isCached(labels.get(0))).isTrue();
        assertThat(estate.has(index())).isFalse();
    }

    @Test
    void indexThatLeavesOutAPack_makesExpiryDeleteNoPack() {
        estate.backup(null);
        String text = SmallDocuments.read(
                        estate.repository.objects(), index(), bytes -> new String(bytes, StandardCharsets.UTF_8))
                .block();
        estate.store.uproot(index().value());
        estate.put(
                index(),
                "index",
                text.replace("\"packs\":[[0,", "\"packs\":[[1,").getBytes(StandardCharsets.UTF_8));

        assertThatThrownBy(() -> estate.expire(Estate.keepLast(4, Duration.ZERO)))
                .hasMessageContaining("the index says something else");

        assertThat(estate.missing(labels.get(7))).isEmpty();
    }

    @Test
    void repeatedLook_atALargeRepository_followsWalBackupsAndPromotions_andFindsALossLater() {
        estate.hours(1000);
        RepeatedLook look = new RepeatedLook();
        RecordingStore store = new RecordingStore(estate.store);
        Repository repository = estate.open(store);
        Instant begin = estate.clock.now.plus(Duration.ofHours(20));
        IntFunction<RecoveryWindow> after =
                minutes -> look.at(repository, null, begin.plus(Duration.ofMinutes(minutes)))
                        .window();
        Supplier<RecoveryWindow> fresh = () -> new WalView(new Inventory(estate.repository, Estate.SYSTEM)).window();
        estate.backup(null);
        assertThat(after.apply(0)).isEqualTo(fresh.get());
        assertThat(store.taken()).contains("LIST ");

        // This WAL reaches into the next directory.
        estate.hours(18);
        requireSame(after.apply(5), fresh.get());
        assertThat(store.taken()).doesNotContain("LIST ");
        estate.backup(null);
        requireSame(after.apply(10), fresh.get());
        estate.promote(estate.next().start(Estate.SIZE).plus(-100).toString());
        estate.hours(1);
        requireSame(after.apply(15), fresh.get());
        estate.store.uproot(ObjectNames.segment(Estate.SYSTEM, Estate.name(500)).value());
        requireSame(after.apply(15 + 360), fresh.get());
    }

    /** Each look examines more segments than the one before. The size of the WAL is only an estimate. */
    private static void requireSame(RecoveryWindow repeated, RecoveryWindow fresh) {
        assertThat(repeated)
                .usingRecursiveComparison()
                .ignoringFields("unexamined", "replay.storedBytes")
                .isEqualTo(fresh);
        assertThat(repeated.unexamined()).isLessThan(fresh.unexamined());
    }
}
