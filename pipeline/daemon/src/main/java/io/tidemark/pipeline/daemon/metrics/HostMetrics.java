package io.tidemark.pipeline.daemon.metrics;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.daemon.StatusReport;
import io.tidemark.pipeline.runtime.Site;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * All figures of one process. Operations report their events to {@link #counting}. {@link #watch} sets which clusters are
 * watched, and {@link #now} returns their state from facts that are already known.
 */
public final class HostMetrics implements StatusReport {
    private static final Duration TICK = Duration.ofSeconds(5);
    private static final Duration EXPIRIES = Duration.ofHours(1);

    /** A token that lasts an hour would seem to expire between two hourly looks, although it was renewed. */
    private static final Duration TOKENS = Duration.ofMinutes(1);

    /** The page and the status wait this long for a repository that a command has changed. Callers of the socket give up after 3 s. */
    private static final Duration FOR_A_CHANGE = Duration.ofSeconds(2);

    private static final Duration LOOK_AGAIN = Duration.ofMillis(25);

    private final Clock clock;
    private final Scheduler files;
    private final Instant started;
    private final Survey<Long> memory;
    private final Map<String, ClusterCounts> counts = new ConcurrentHashMap<>();
    private final Map<String, WalFigures> wal = new ConcurrentHashMap<>();
    private final Range range;
    private volatile List<ClusterWatch> watches = List.of();
    private volatile Survey<List<Standing.Expiry>> expiries;
    private volatile Survey<List<Standing.Expiry>> tokens;
    private volatile MapWatch maps;
    private volatile @Nullable Instant refused;
    private volatile Schedules schedules = cluster -> null;

    /** Knows the state of the backups that this process takes by itself. */
    @FunctionalInterface
    public interface Schedules {
        /** Returns null if the cluster has no schedule. */
        Standing.@Nullable Schedule of(String cluster);

        /** Returns the other scheduled jobs of a cluster. */
        default List<Standing.Job> jobs(String cluster) {
            return List.of();
        }
    }

    /** What is watched. */
    public enum Range {
        /** Also repositories and key servers. */
        EVERYTHING,
        /** Only pg_wal and the disks. A daemon that nobody has installed must not cause costs for requests. */
        THIS_HOST
    }

    /** @param files for everything that may block; a file system that hangs keeps one thread for each question */
    public HostMetrics(Range range, Clock clock, Scheduler files) {
        this.range = range;
        this.clock = clock;
        this.files = files;
        this.started = clock.instant();
        this.expiries = new Survey<>(Mono.empty(), EXPIRIES, clock);
        this.tokens = new Survey<>(Mono.empty(), TOKENS, clock);
        this.maps = new MapWatch(List.of(), clock, files);
        this.memory = new Survey<>(Mono.fromCallable(ProcessMemory::bytes).subscribeOn(files), TICK, clock);
    }

    /**
     * Returns a log that passes all events on. It also counts those that are reported to the log of a cluster ({@link
     * EventLog#ofCluster}).
     */
    public EventLog counting(EventLog next) {
        return new EventLog() {
            @Override
            public void report(Event event) {
                next.report(event);
            }

            @Override
            public EventLog ofCluster(String cluster) {
                ClusterCounts ours = of(cluster);
                EventLog nextOfCluster = next.ofCluster(cluster);
                return event -> {
                    ours.report(event);
                    nextOfCluster.report(event);
                };
            }
        };
    }

    /** Returns whether a process takes backups of a cluster, according to its status as JSON. */
    public static boolean takesBackups(String json, String cluster) {
        JsonArray clusters = JsonParser.parseString(json).getAsJsonObject().getAsJsonArray("clusters");
        return clusters != null
                && clusters.asList().stream()
                        .map(JsonElement::getAsJsonObject)
                        .anyMatch(one -> one.get("name").getAsString().equals(cluster)
                                && one.get("schedule") instanceof JsonObject);
    }

    /** Includes the state of scheduled backups from now on. */
    public void tell(Schedules taking) {
        schedules = taking;
    }

    /** Notes that the files have a configuration that cannot be used. That holds until the next one is watched. */
    public void configurationRefused() {
        refused = clock.instant();
    }

    /** Watches the clusters of a configuration, in place of those of the last one. The counts continue. Never blocks. */
    public void watch(Site site) {
        watch(WatchedCluster.all(site), range == Range.THIS_HOST ? Flux.empty() : Expiries.of(site));
        watchTokens(range == Range.THIS_HOST ? Flux.empty() : Expiries.ofTokens(site));
    }

    synchronized void watchTokens(Flux<Standing.Expiry> expiring) {
        tokens.stop();
        tokens = new Survey<>(expiring.collectList().subscribeOn(files), TOKENS, clock);
    }

    /** @param expiring asks files and key servers at each subscription for what expires */
    public synchronized void watch(List<WatchedCluster> clusters, Flux<Standing.Expiry> expiring) {
        refused = null;
        expiries.stop();
        expiries = new Survey<>(expiring.collectList().subscribeOn(files), EXPIRIES, clock);
        List<ClusterWatch> before = watches;
        watches = clusters.stream()
                .map(cluster -> new ClusterWatch(
                        cluster,
                        range,
                        of(cluster.name()),
                        wal.computeIfAbsent(cluster.name(), name -> new WalFigures()),
                        clock,
                        files))
                .toList();
        before.forEach(ClusterWatch::stop);
        maps.stop();
        maps = new MapWatch(range == Range.THIS_HOST ? List.of() : clusters, clock, files);
    }

    /**
     * Looks regularly, until the result is disposed of.
     *
     * @param timer threads that nothing else may block
     */
    public Disposable start(Scheduler timer) {
        Disposable looking = timer.schedulePeriodically(this::look, 0, TICK.toMillis(), TimeUnit.MILLISECONDS);
        return () -> {
            looking.dispose();
            memory.stop();
            tokens.stop();
            expiries.stop();
            watches.forEach(ClusterWatch::stop);
            maps.stop();
        };
    }

    /** Returns a page for people with the state of all clusters and what can be recovered. Never blocks. */
    String page() {
        watches.forEach(ClusterWatch::hurry);
        return new StatusPage(maps.look(now())).html();
    }

    @Override
    public Mono<Void> refreshed() {
        List<ClusterWatch> all = watches;
        if (range == Range.THIS_HOST || all.isEmpty()) {
            return Mono.empty();
        }
        return Mono.fromRunnable(() -> all.forEach(ClusterWatch::readMark))
                .subscribeOn(files)
                .then(Mono.fromCallable(() ->
                                all.stream().filter(watch -> !watch.catchUp()).toList())
                        .filter(List::isEmpty)
                        .repeatWhenEmpty(tries -> tries.delayElements(LOOK_AGAIN, files)))
                .timeout(FOR_A_CHANGE, files)
                .onErrorComplete()
                .then();
    }

    /** Starts all questions that are due. Never blocks. */
    void look() {
        memory.askIfDue();
        expiries.askIfDue();
        tokens.askIfDue();
        Instant now = clock.instant();
        watches.forEach(watch -> watch.look(now));
    }

    @Override
    public Standing now() {
        Long bytes = memory.last().answer();
        List<Standing.Expiry> known = Stream.of(expiries, tokens)
                .flatMap(survey -> Stream.ofNullable(survey.last().answer()))
                .flatMap(List::stream)
                .sorted(Comparator.comparing(Standing.Expiry::until))
                .toList();
        return new Standing(
                clock.instant(),
                started,
                bytes == null ? -1 : bytes,
                watches.stream()
                        .map(watch -> watch.standing(schedules.of(watch.name()), schedules.jobs(watch.name())))
                        .toList(),
                known,
                range,
                refused);
    }

    private ClusterCounts of(String cluster) {
        return counts.computeIfAbsent(cluster, name -> new ClusterCounts(clock));
    }
}
