package io.tidemark.pipeline.archive.receive;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.pipeline.base.control.Await.within;
import static io.tidemark.sinks.SideBySide.sideBySide;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.base.failure.DeadlinePassed;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.hint.ShownCommand;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.holdings.TimelineMarks;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.sealed.PutReceipt;
import io.tidemark.pipeline.repository.catalog.sealed.SealedBody;
import io.tidemark.pipeline.repository.catalog.segments.StoredHistory;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.ObjectName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The required repositories of a cluster, opened for one stream. Each must have a piece before the server hears of it. */
final class Targets implements AutoCloseable {
    /** A store that takes longer is given up, so that a server which shuts down need not wait for it. */
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final List<Repository> repositories = new ArrayList<>();

    private Targets() {}

    static Targets open(List<Mono<Repository>> openings) {
        Targets targets = new Targets();
        boolean opened = false;
        try {
            openings.forEach(opening -> targets.repositories.add(await(opening)));
            opened = true;
            return targets;
        } finally {
            if (!opened) {
                targets.close();
            }
        }
    }

    List<Repository> all() {
        return repositories;
    }

    /** Stores an object in all repositories at the same time, and returns the receipts when it is durable in each. */
    List<PutReceipt> put(ObjectName name, SealedBody body) {
        try (Upload upload = begin(name, body)) {
            return upload.receipts();
        }
    }

    /** Begins to store an object in all repositories, and does not wait. */
    Upload begin(ObjectName name, SealedBody body) {
        return new Upload(
                name,
                Flux.fromIterable(repositories)
                        .transform(sideBySide(
                                repository -> repository.objects().putOrBeside(name, body), repositories.size()))
                        .collectList()
                        .toFuture());
    }

    /** An object on its way into all repositories. Closing gives it up. */
    static final class Upload implements AutoCloseable {
        private final ObjectName name;
        private final CompletableFuture<@Nullable List<PutReceipt>> outcome;

        private Upload(ObjectName name, CompletableFuture<@Nullable List<PutReceipt>> outcome) {
            this.name = name;
            this.outcome = outcome;
        }

        /** Returns the receipts when the object is durable in each repository. After a failure, each call fails. */
        List<PutReceipt> receipts() {
            List<PutReceipt> receipts = within(PATIENCE, () -> await(Mono.fromFuture(outcome)), () -> {
                throw new DeadlinePassed(name + " was not stored within " + PATIENCE.toSeconds() + " s");
            });
            for (PutReceipt receipt : receipts) {
                if (receipt instanceof PutReceipt.Foreign foreign) {
                    throw new IntegrityFailed(
                            name + " cannot be stored, because corrupt objects have its names: " + foreign.why());
                }
            }
            return receipts;
        }

        @Override
        public void close() {
            outcome.cancel(false);
        }
    }

    /** Fails if a server on this timeline is not the cluster's primary any more, by what the repositories know. Returns their highest timeline. */
    TimelineId requireNewest(SystemIdentifier system, TimelineId timeline, String where) {
        TimelineMarks marks = TimelineMarks.NONE;
        NavigableSet<TimelineId> later = new TreeSet<>();
        for (Repository repository : repositories) {
            later.addAll(awaitList(StoredHistory.timelinesAfter(repository.objects(), system, timeline)));
            // An identity that only archives may not read the marks. Then no timeline counts as abandoned.
            marks = marks.and(await(TimelineMarks.of(repository.objects(), system)
                    .onErrorReturn(AccessRefused.class, TimelineMarks.NONE)));
        }
        TimelineId highest = later.isEmpty() ? timeline : later.last();
        later.removeAll(marks.abandoned());
        if (marks.abandoned().contains(timeline)) {
            throw new RefusedForSafety(
                    where + " is on timeline " + timeline.number() + ", which is abandoned",
                    "stream from the production server");
        }
        if (!later.isEmpty()) {
            throw new RefusedForSafety(
                    where + " is a stale primary: it is on timeline " + timeline.number()
                            + ", and the archive has timeline " + later.last().number(),
                    "stop that server, and add the new primary to the hosts. If the newer timeline was only a trial: "
                            + ShownCommand.of(
                                    "timeline", "--abandon", later.last().number()));
        }
        return highest;
    }

    @Override
    public void close() {
        repositories.forEach(Repository::close);
    }
}
