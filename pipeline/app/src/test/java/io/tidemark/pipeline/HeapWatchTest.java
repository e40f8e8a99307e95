package io.tidemark.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** All sizes here are MiB. */
final class HeapWatchTest {
    private final List<Long> collectedAt = new ArrayList<>();
    private long used;

    @Test
    void garbage_isCollectedEachTimeThatThereIsMuchOfIt() {
        watch(20, 60, 96, 100, 116, 120, 50, 118);

        assertThat(collectedAt).containsExactly(100L, 120L, 118L);
    }

    @Test
    void heapWithManyLiveObjects_isCollectedOnlyWhenItHasDoubled() {
        watch(300, 310, 450, 600, 610);

        assertThat(collectedAt).containsExactly(310L, 610L);
    }

    private void watch(long live, long... seen) {
        HeapWatch watch = new HeapWatch(() -> used << 20, () -> {
            collectedAt.add(used);
            used = live;
        });
        for (long size : seen) {
            used = size;
            watch.look();
        }
    }
}
