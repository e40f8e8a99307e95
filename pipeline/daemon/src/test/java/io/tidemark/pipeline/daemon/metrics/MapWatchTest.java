package io.tidemark.pipeline.daemon.metrics;

import static io.tidemark.pipeline.daemon.metrics.Standings.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.check.health.RecoveryTime;
import io.tidemark.pipeline.daemon.metrics.WatchedCluster.Place;
import io.tidemark.pipeline.postgres.wal.MadeWal;
import io.tidemark.pipeline.repository.catalog.log.MadeArchive;
import io.tidemark.pipeline.runtime.cluster.FirstBackup;
import io.tidemark.pipeline.runtime.store.ConfiguredRepository;
import io.tidemark.pipeline.search.timeline.RecoveryMap;
import io.tidemark.pipeline.search.timeline.RepositoryMap;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** However often the page is requested, the repositories must be read only from time to time. */
final class MapWatchTest {
    private final MadeArchive archive = new MadeArchive();
    private final AtomicInteger opened = new AtomicInteger();
    private volatile Instant now = NOW;
    private final Clock clock = new Clock() {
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
            return now;
        }
    };

    @AfterEach
    void close() {
        archive.close();
    }

    /** The repository is read on a thread of its own. */
    private static void awaitMap(MapWatch watch) {
        assertThat(Flux.interval(Duration.ofMillis(10))
                        .onBackpressureDrop()
                        .any(tick -> watch.look(standing(List.of(), null))
                                        .maps()
                                        .get(0)
                                        .map()
                                != null)
                        .block(Duration.ofMinutes(1)))
                .isTrue();
    }

    private MapWatch watch(@Nullable Path directory) {
        ConfiguredRepository repository = new ConfiguredRepository(
                "nas",
                Requirement.REQUIRED,
                "nas",
                Mono.fromCallable(() -> {
                    opened.incrementAndGet();
                    return archive.repository();
                }),
                Mono.empty());
        return new MapWatch(
                List.of(Standings.watched("shop", List.of(new Place(repository, directory)))),
                clock,
                Schedulers.immediate());
    }

    @Test
    void repository_isReadWhenSomebodyLooks_andThenNowAndThen() {
        MapWatch watch = watch(Path.of("/srv/nas"));
        assertThat(opened).hasValue(0);

        for (int i = 0; i < 100; i++) {
            assertThat(watch.look(standing(List.of(), null)).maps())
                    .singleElement()
                    .extracting(RepositoryMap::cluster)
                    .isEqualTo("shop");
        }
        assertThat(opened).hasValue(1);

        // The repository is read on another thread, and is not asked again before that has ended.
        while (String.valueOf(
                        watch.look(standing(List.of(), null)).maps().get(0).problem())
                .contains("for the first time")) {
            Thread.yield();
        }
        now = now.plus(Duration.ofMinutes(2));
        assertThat(watch.look(standing(List.of(), null)).maps()).hasSize(1);
        assertThat(opened).hasValue(2);
    }

    @Test
    void bucket_isAskedLessOften() {
        MapWatch watch = watch(null);
        awaitMap(watch);

        now = now.plus(Duration.ofMinutes(14));
        assertThat(watch.look(standing(List.of(), null)).maps()).hasSize(1);

        assertThat(opened).hasValue(1);
    }

    @Test
    void firstLook_waitsForNothing() {
        MapWatch watch = new MapWatch(
                List.of(Standings.watched(
                        "shop",
                        List.of(new Place(
                                new ConfiguredRepository(
                                        "nas", Requirement.REQUIRED, "nas", Mono.never(), Mono.empty()),
                                null)))),
                clock,
                Schedulers.immediate());

        assertThat(watch.look(standing(List.of(), null)).maps()).singleElement().satisfies(map -> {
            assertThat(map.map()).isNull();
            assertThat(map.problem()).contains("is being read for the first time");
        });
        watch.stop();
    }

    @Test
    void map_showsTheWindowOfTheStanding_howeverOldItsOwnReadingIs() {
        now = NOW.minus(Duration.ofDays(1));
        MapWatch watch = watch(null);
        awaitMap(watch);
        Standing.Repository nas = Standings.repository("nas", Requirement.REQUIRED, null, -1);
        Standing standing = standing(List.of(), null);

        assertThat(watch.look(standing).maps().get(0).map().newest())
                .contains(new RecoveryMap.Span(nas.span().from(), nas.span().until()));
    }

    @Test
    void scheduledRehearsalThatHasFailed_hidesAnOlderOneThatHasPassed() {
        now = NOW.minus(Duration.ofDays(1));
        MapWatch watch = watch(null);
        awaitMap(watch);
        Standing standing = standing(
                List.of(new Standing.Job("rehearse", "rehearsal", Standings.SCHEDULE, NOW)),
                "sftp://nas.example:22 is away");

        assertThat(watch.look(standing).maps().get(0).map().rehearsals().last().passed())
                .isFalse();
        assertThat(new StatusPage(watch.look(standing)).html())
                .contains("FAILED")
                .doesNotContain("passed", "nas.example");
    }

    @Test
    void map_isDrawnFromTheReadingOfTheStanding_andListsNoWalItself() {
        MadeWal wal = MadeWal.ofDefaults();
        wal.commit(700, NOW);
        archive.put(wal, TimelineId.FIRST);
        now = NOW.plus(Duration.ofMinutes(4));
        MapWatch watch = watch(null);
        awaitMap(watch);
        Standing standing = standing(List.of(), null);

        MapWatch.Page page = watch.look(standing);

        assertThat(page.maps().get(0).map().lanes()).isEmpty();
        assertThat(page.standing()).isEqualTo(standing);
    }

    @Test
    void topOfThePage_showsStreaming() {
        assertThat(top()).contains("streaming");
    }

    @Test
    void checkThatDoesNotApply_isNotNamed() {
        assertThat(top()).doesNotContain("not tested", "skipped", "filling-stray");
    }

    private static String top() {
        return new StatusPage(new MapWatch.Page(standing(List.of(), null), List.of(), List.of())).html();
    }

    private static Standing standing(List<Standing.Job> jobs, @Nullable String problem) {
        return new Standing(
                NOW,
                NOW,
                0,
                List.of(new Standing.Cluster(
                        new ClusterSettings("shop", null, null, null, null),
                        Standings.whole().clusters().get(0).wal(),
                        Map.of(),
                        0,
                        null,
                        jobs,
                        List.of(Standings.repository("nas", Requirement.REQUIRED, problem, -1)),
                        Standing.Receiver.STREAMING,
                        null,
                        null,
                        null,
                        FirstBackup.State.DUE,
                        RecoveryTime.Way.ORDINARY)),
                List.of(),
                HostMetrics.Range.EVERYTHING,
                null);
    }
}
