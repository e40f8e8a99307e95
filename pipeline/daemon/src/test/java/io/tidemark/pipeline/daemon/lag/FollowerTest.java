package io.tidemark.pipeline.daemon.lag;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.failure.StoreFailed;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;
import reactor.test.scheduler.VirtualTimeScheduler;

/** An optional repository that cannot be reached for a while. The test plays the part of the copy. */
final class FollowerTest {
    private final VirtualTimeScheduler time = VirtualTimeScheduler.create();
    private final List<List<String>> asked = new ArrayList<>();
    private final Deque<Mono<List<String>>> answers = new ArrayDeque<>();
    private final List<Event> events = new ArrayList<>();
    private final Follower follower = new Follower("far", "s/wal/", this::copy, time, events::add);

    private Mono<List<String>> copy(List<String> prefixes) {
        asked.add(prefixes);
        return answers.isEmpty() ? Mono.just(List.of()) : answers.remove();
    }

    private void follow(String prefix) {
        follower.follow(prefix);
        time.advanceTime();
    }

    private List<String> told() {
        return events.stream().map(event -> event.kind().code()).toList();
    }

    @Test
    void firstFile_startsACopyOfAllWal_andLaterOnesOnlyOfNewWal() {
        follow("s/wal/1/a/");
        follow("s/wal/1/b/");

        assertThat(asked).containsExactly(List.of("s/wal/"), List.of("s/wal/1/b/"));
        assertThat(events).isEmpty();
    }

    @Test
    void unreachableRepository_isTriedAfterLongerPauses_andThenGetsEverything() {
        follow("s/wal/1/a/");
        for (int i = 0; i < 10; i++) {
            answers.add(Mono.error(new StoreFailed("away")));
        }
        follow("s/wal/1/b/");
        follow("s/wal/1/c/");

        time.advanceTimeBy(Duration.ofMinutes(30));

        assertThat(asked).as("as often as its pauses let it").hasSizeBetween(8, 10);
        assertThat(told()).contains("TM-FOL-001").doesNotContain("TM-FOL-002");
        time.advanceTimeBy(Duration.ofHours(1));
        assertThat(asked.get(asked.size() - 1)).containsExactly("s/wal/1/b/", "s/wal/1/c/");
        assertThat(told()).endsWith("TM-FOL-002");
    }

    @Test
    void filesArchivedDuringACopy_areCopiedNext() {
        follow("s/wal/1/a/");
        answers.add(Mono.delay(Duration.ofSeconds(5), time).thenReturn(List.of("x is damaged")));
        follow("s/wal/1/b/");
        follow("s/wal/1/c/");
        assertThat(asked).hasSize(2);

        time.advanceTimeBy(Duration.ofSeconds(5));

        assertThat(asked).hasSize(3).last().isEqualTo(List.of("s/wal/1/c/"));
        assertThat(told()).containsExactly("TM-FOL-003");
    }
}
