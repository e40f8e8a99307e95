package io.tidemark.pipeline.backup.source;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.backup.request.BackupEvent;
import io.tidemark.pipeline.backup.request.BackupTarget;
import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.failure.DeadlinePassed;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.view.WalView;
import io.tidemark.sinks.StoredObject;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Waits until the WAL of a backup is in the repositories. The server archives it with its archive_command; only what really
 * arrived counts. Gives up if nothing more arrives for some time, and reports what the server says about its archiver.
 */
final class WalArrival {
    /** The last segment usually arrives within a moment. So the pauses between two looks begin short, and grow by this much. */
    private static final long PAUSE_STEP_MILLIS = 50;

    private static final long LONGEST_PAUSE_MILLIS = 500;
    private static final Duration TELL_EVERY = Duration.ofSeconds(10);

    private final SystemIdentifier system;
    private final WalSegmentSize size;
    private final Duration patience;
    private final Clock clock;
    private final Scheduler timer;
    private final EventLog events;
    private final Map<String, List<StoredObject>> listings = new ConcurrentHashMap<>();

    /**
     * A range of segments on one timeline.
     *
     * @param first the first segment
     * @param last the last segment
     */
    record Span(WalSegmentName first, WalSegmentName last) {
        Span {
            if (!first.timeline().equals(last.timeline()) || first.compareTo(last) > 0) {
                throw new IllegalArgumentException("not a span of WAL: " + first + " to " + last);
            }
        }
    }

    /** Knows why WAL does not arrive. */
    @FunctionalInterface
    interface Reason {
        /** Returns the reason in a few words. May fail or be empty. */
        Mono<String> words();
    }

    /**
     * @param patience how long to wait while nothing arrives
     * @param timer measures the time between two looks
     */
    WalArrival(
            SystemIdentifier system,
            WalSegmentSize size,
            Duration patience,
            Clock clock,
            Scheduler timer,
            EventLog events) {
        this.system = system;
        this.size = size;
        this.patience = patience;
        this.clock = clock;
        this.timer = timer;
        this.events = events;
    }

    /**
     * Waits for the segments.
     *
     * @param targets repositories that need them
     * @param meanwhile subscribed to after each look that did not find all segments
     * @return the optional repositories that did not get them in time. Fails with {@code DeadlinePassed} if a required
     *     repository does not get them, or with its error
     */
    Mono<List<BackupTarget>> await(List<BackupTarget> targets, Span span, Reason reason, Mono<Void> meanwhile) {
        return Mono.defer(() -> {
            List<Missing> missing = new ArrayList<>();
            targets.forEach(target -> missing.add(new Missing(target, span)));
            Progressing progressing = new Progressing(clock.instant());
            return look(missing, progressing, reason)
                    .switchIfEmpty(meanwhile.then(Mono.empty()))
                    .repeatWhenEmpty(
                            Integer.MAX_VALUE,
                            looks -> looks.transform(inTurn(look -> Mono.delay(pause(look), timer), 1)));
        });
    }

    /** Returns the directory of WAL that was listed last in a repository. */
    List<StoredObject> lastListed(BackupTarget target) {
        return listings.getOrDefault(target.name(), List.of());
    }

    private static Duration pause(long look) {
        return Duration.ofMillis(Math.min(LONGEST_PAUSE_MILLIS, (look + 1) * PAUSE_STEP_MILLIS));
    }

    /** Looks once at each incomplete repository. Emits when the waiting is over. */
    private Mono<List<BackupTarget>> look(List<Missing> missing, Progressing progressing, Reason reason) {
        return Flux.fromIterable(missing)
                .filter(one -> !one.isComplete())
                .transform(inTurn(one -> one.look(progressing), 1))
                .then(Mono.defer(() -> judged(missing, progressing, reason)));
    }

    private Mono<List<BackupTarget>> judged(List<Missing> missing, Progressing progressing, Reason reason) {
        List<Missing> left = missing.stream().filter(one -> !one.isComplete()).toList();
        if (left.isEmpty()) {
            return Mono.just(List.of());
        }
        Instant now = clock.instant();
        if (now.isAfter(progressing.last.plus(patience))) {
            return left.stream().allMatch(one -> one.target.requirement() == Requirement.OPTIONAL)
                    ? Mono.just(left.stream().map(one -> one.target).toList())
                    : words(reason).flatMap(words -> Mono.error(late(left.get(0), words)));
        }
        if (now.isBefore(progressing.nextWords)) {
            return Mono.empty();
        }
        progressing.nextWords = now.plus(TELL_EVERY);
        return words(reason)
                .doOnNext(words -> events.report(Event.of(BackupEvent.WAITING_FOR_WAL)
                        .with("segment", left.get(0).segment())
                        .with("repository", left.get(0).target.name())
                        .with("archiver", words)))
                .then(Mono.empty());
    }

    private static Mono<String> words(Reason reason) {
        return reason.words()
                .onErrorResume(e -> Mono.just("the server does not say: " + e.getMessage()))
                .defaultIfEmpty("the server does not say");
    }

    private DeadlinePassed late(Missing missing, String words) {
        return new DeadlinePassed(
                "WAL segment " + missing.segment() + " did not arrive in repository \"" + missing.target.name()
                        + "\", and nothing else did for " + patience.toSeconds() + " s: " + words,
                "check archive_command (`tidemark check`), then start the backup again; backup.archive-timeout is how long it waits");
    }

    private static final class Progressing {
        private Instant last;
        private Instant nextWords;

        Progressing(Instant now) {
            this.last = now;
            this.nextWords = now.plus(TELL_EVERY);
        }
    }

    /** The segments that one repository does not have yet. */
    private final class Missing {
        private final BackupTarget target;
        private final WalSegmentName last;
        private @Nullable WalSegmentName next;

        Missing(BackupTarget target, Span span) {
            this.target = target;
            this.next = span.first();
            this.last = span.last();
        }

        /** Returns the first missing segment. */
        WalSegmentName segment() {
            return next == null ? last : next;
        }

        boolean isComplete() {
            return next == null;
        }

        /**
         * Lists the objects. That takes one request for each complete directory of segments, and one for the first incomplete
         * one.
         */
        Mono<Void> look(Progressing progressing) {
            return Mono.defer(() -> {
                WalSegmentName from = next;
                if (from == null) {
                    return Mono.empty();
                }
                return target.objects()
                        .list(ObjectNames.runPrefix(system, from))
                        .collectList()
                        .doOnNext(listed -> listings.put(target.name(), listed))
                        .flatMapIterable(listed -> listed)
                        .mapNotNull(object -> ObjectNames.parse(object.name())
                                .map(CatalogName::original)
                                .orElse(null))
                        .transform(inTurn(name -> whole(name, from), 1))
                        .collect(HashSet<WalSegmentName>::new, Set::add)
                        .flatMap(present -> advance(present, progressing) ? look(progressing) : Mono.empty());
            });
        }

        /** Returns whether all segments of this directory are there, so that the next directory has to be listed. */
        private boolean advance(Set<WalSegmentName> present, Progressing progressing) {
            WalSegmentName at = next;
            String run = at == null ? "" : at.run();
            while (at != null && at.run().equals(run) && present.contains(at)) {
                at = at.equals(last) ? null : at.next(size);
                progressing.last = clock.instant();
            }
            boolean through = at != null && !at.run().equals(run);
            next = at;
            return through;
        }

        /** Emits the complete segment that an object holds, in any form. Only its metadata tells a partial encrypted one. */
        private Mono<WalSegmentName> whole(CatalogName name, WalSegmentName from) {
            if (name instanceof CatalogName.AsFound encrypted
                    && encrypted.segment().compareTo(from) >= 0
                    && encrypted.segment().compareTo(last) <= 0) {
                return WalView.archived(target.objects(), system)
                        .find(encrypted.segment())
                        .thenReturn(encrypted.segment())
                        .onErrorComplete(Unreadable::isDamagedOrMissing);
            }
            return name instanceof CatalogName.Segment segment ? Mono.just(segment.segment()) : Mono.empty();
        }
    }
}
