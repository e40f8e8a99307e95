package io.tidemark.pipeline.backup.request;

import static io.tidemark.sinks.InTurn.inTurn;
import static io.tidemark.sinks.SideBySide.sideBySide;

import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.failure.DeadlinePassed;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.sealed.PutReceipt;
import io.tidemark.pipeline.repository.catalog.sealed.SealedBody;
import io.tidemark.sinks.ObjectName;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;

/**
 * The repositories of one backup. Each object is uploaded to all of them at once. If a required repository fails, the backup
 * fails. If an optional one fails or is much slower than the others, it is left out from then on, because a manifest may only
 * be stored where all packs have arrived.
 */
public final class TargetSet {
    /** How much longer than the others an optional repository may take for one object. */
    static final Duration PATIENCE = Duration.ofMinutes(2);

    private final List<BackupTarget> targets;
    private final Scheduler timer;
    private final EventLog events;
    // Written by whichever thread a store answers on.
    private final Map<String, Throwable> dropped = new ConcurrentHashMap<>();

    /** @param timer measures how long an optional repository takes */
    public TargetSet(List<BackupTarget> targets, Scheduler timer, EventLog events) {
        if (targets.isEmpty()) {
            throw new IllegalArgumentException("a backup without repositories");
        }
        this.targets = List.copyOf(targets);
        this.timer = timer;
        this.events = events;
    }

    /**
     * Uploads the object to every repository that is not left out. Completes when all of these have it durably.
     *
     * @param judge decides what a repository's answer means
     */
    public Mono<Void> put(ObjectName name, SealedBody body, Function<PutReceipt, Mono<Void>> judge) {
        return Mono.defer(() -> {
            List<BackupTarget> now = remaining();
            Others others = new Others(now);
            return Flux.fromIterable(now)
                    .transform(sideBySide(target -> put(target, name, body, judge, others), targets.size()))
                    .then(Mono.defer(this::requireOne));
        });
    }

    /**
     * Tells when the other repositories are done, which limits the time of an optional one. These are the required repositories
     * or, if there are none, the fastest optional one.
     */
    private final class Others {
        private final AtomicInteger awaited;
        private final boolean noneRequired;
        private final Sinks.Empty<Void> done = Sinks.empty();

        Others(List<BackupTarget> targets) {
            int required = (int) targets.stream().filter(TargetSet::isRequired).count();
            this.noneRequired = required == 0;
            this.awaited = new AtomicInteger(Math.max(1, required));
        }

        void requiredDone() {
            if (awaited.decrementAndGet() == 0) {
                var unused = done.tryEmitEmpty();
            }
        }

        void optionalDone() {
            if (noneRequired) {
                requiredDone();
            }
        }

        Mono<Long> longSince() {
            return done.asMono().then(Mono.delay(PATIENCE, timer));
        }
    }

    private static boolean isRequired(BackupTarget target) {
        return target.requirement() == Requirement.REQUIRED;
    }

    /**
     * Fails unless the repository stored the object. The names of a backup's objects contain its label, so nobody else can use
     * them.
     */
    public static Mono<Void> requireOurs(PutReceipt receipt) {
        if (receipt instanceof PutReceipt.Stored || receipt instanceof PutReceipt.AlreadyStored) {
            return Mono.empty();
        }
        return Mono.error(new IntegrityFailed(
                receipt.name() + " is held by another object: the backup cannot be stored under its label",
                "start it again; it takes another label"));
    }

    /** Returns the repositories that have everything so far. */
    public List<BackupTarget> remaining() {
        return targets.stream()
                .filter(target -> !dropped.containsKey(target.name()))
                .toList();
    }

    /** Returns the names of these repositories. */
    public List<String> stillIn() {
        return remaining().stream().map(BackupTarget::name).toList();
    }

    /** Returns the repositories that were left out, with the reason. */
    public Map<String, String> whyDropped() {
        Map<String, String> why = new TreeMap<>();
        dropped.forEach((name, error) -> why.put(name, String.valueOf(error.getMessage())));
        return why;
    }

    private Mono<Void> put(
            BackupTarget target,
            ObjectName name,
            SealedBody body,
            Function<PutReceipt, Mono<Void>> judge,
            Others others) {
        // The name of a capture follows from its content, so an earlier backup may have left a corrupt object there.
        boolean isShared = ObjectNames.parse(name)
                .filter(parsed -> parsed instanceof CatalogName.Capture || parsed instanceof CatalogName.CaptureKeys)
                .isPresent();
        Mono<Void> put = (isShared
                        ? target.objects().putOrBeside(name, body)
                        : target.objects().put(name, body))
                .flatMap(judge);
        if (isRequired(target)) {
            return put.doOnSuccess(stored -> others.requiredDone());
        }
        return put.doOnSuccess(stored -> others.optionalDone())
                .timeout(others.longSince())
                .onErrorMap(TimeoutException.class, e -> late(name, e))
                .onErrorResume(error -> Mono.fromRunnable(() -> drop(target, error)));
    }

    private static DeadlinePassed late(ObjectName name, TimeoutException cause) {
        return new DeadlinePassed(
                name + " was not stored " + PATIENCE.toSeconds() + " s after the other repositories had it", cause);
    }

    /** Runs a check in each repository. An optional one that fails it is left out. */
    public Mono<Void> require(Function<BackupTarget, Mono<Void>> check) {
        return Flux.defer(() -> Flux.fromIterable(remaining()))
                .transform(inTurn(target -> check.apply(target)
                        .onErrorResume(why -> !isRequired(target), why -> Mono.fromRunnable(() -> drop(target, why)))))
                .then(Mono.defer(this::requireOne));
    }

    /** Leaves an optional repository out of this backup. */
    public void drop(BackupTarget target, Throwable error) {
        if (dropped.putIfAbsent(target.name(), error) != null) {
            return;
        }
        events.report(Event.of(BackupEvent.REPOSITORY_DROPPED)
                .with("repository", target.name())
                .with("why", SystemWords.of(error)));
    }

    private Mono<Void> requireOne() {
        return dropped.size() < targets.size()
                ? Mono.empty()
                : Mono.error(dropped.values().iterator().next());
    }
}
