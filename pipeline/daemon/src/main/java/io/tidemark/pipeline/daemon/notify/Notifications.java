package io.tidemark.pipeline.daemon.notify;

import static io.tidemark.pipeline.base.control.Await.sequential;

import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.daemon.metrics.Standing;
import io.tidemark.pipeline.runtime.FileThreads;
import io.tidemark.pipeline.runtime.Site;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;

/** Sends the notifications of a service. Each receiver is served by itself and only reads what the service knows already, so a slow one delays nothing. */
public final class Notifications {
    private static final Duration TICK = Duration.ofSeconds(2);

    /** When the service ends, a message that is on its way gets this long. Then it is cancelled, and its program is killed. */
    private static final Duration TO_END = Duration.ofSeconds(2);

    private final Supplier<Standing> standing;
    private final EventLog events;
    private final Map<String, Courier> couriers = new ConcurrentHashMap<>();
    private final Heartbeat heartbeat;
    private final Sinks.Empty<Void> ending = Sinks.empty();

    private volatile @Nullable Followed followed;
    private volatile Mono<Void> rounds = Mono.empty();
    private volatile boolean ended;
    private boolean started;

    private record Followed(Site site, Destinations destinations) {}

    /** @param standing never blocks */
    public Notifications(Supplier<Standing> standing, EventLog events) {
        this.standing = standing;
        this.events = events;
        this.heartbeat = new Heartbeat(events);
    }

    /** Changes to another configuration. Nothing runs until one names a receiver. */
    public synchronized void follow(Site site) {
        boolean wanted = site.configuration().notifications().hasReceiver();
        followed = wanted ? new Followed(site, new Destinations(site)) : null;
        if (wanted && !started) {
            started = true;
            // The timer is separate, because a file system that hangs may keep all other threads.
            FileThreads timer = new FileThreads("notify");
            rounds = Mono.when(
                            repeated(timer, now -> deliver("webhook", now.destinations().webhook, now.site())),
                            repeated(timer, now -> deliver("program", now.destinations().program, now.site())),
                            repeated(
                                    timer,
                                    now -> Optional.ofNullable(now.destinations().heartbeat)
                                            .ifPresent(url -> heartbeat.round(standing.get(), url::get))))
                    .doFinally(signal -> timer.dispose())
                    .cache();
            var unused = rounds.subscribe();
        }
    }

    private Mono<Void> repeated(Scheduler timer, Consumer<Followed> round) {
        return Mono.delay(TICK, timer)
                .takeUntilOther(ending.asMono())
                .flatMap(tick -> sequential(() -> {
                            Optional.ofNullable(followed).ifPresent(round);
                            return tick;
                        })
                        .takeUntilOther(ending.asMono().then(Mono.delay(TO_END, timer))))
                .doOnError(bug -> events.report(Event.of(NotifyEvent.FAILED).because(bug)))
                .onErrorComplete()
                .repeat(() -> !ended)
                .then();
    }

    private void deliver(String name, @Nullable Receiver receiver, Site site) {
        if (receiver == null) {
            return;
        }
        Courier courier = couriers.get(name);
        if (courier == null) {
            courier = new Courier(
                    "notify." + name,
                    site.keys().memoryDirectory().resolve("problems-of-" + name),
                    site.clock(),
                    events);
            couriers.put(name, courier);
        }
        courier.round(standing.get(), site, receiver);
    }

    /** Begins no more rounds. The result completes when the messages that are on their way have been answered or cancelled. */
    public Mono<Void> end() {
        ended = true;
        var unused = ending.tryEmitEmpty();
        return rounds;
    }
}
