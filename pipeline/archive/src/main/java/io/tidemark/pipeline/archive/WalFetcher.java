package io.tidemark.pipeline.archive;

import static io.tidemark.sinks.SideBySide.sideBySide;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.archive.Answer.Doubt;
import io.tidemark.pipeline.archive.request.FetchRequest;
import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.config.ArchiveGetSettings;
import io.tidemark.pipeline.event.Event;
import io.tidemark.pipeline.event.EventKind;
import io.tidemark.pipeline.event.EventLog;
import io.tidemark.pipeline.failure.StoreFailed;
import io.tidemark.pipeline.failure.SystemWords;
import io.tidemark.pipeline.failure.TidemarkException;
import io.tidemark.pipeline.keys.TimeMarks;
import io.tidemark.pipeline.postgres.pgwal.ProvidedWal;
import io.tidemark.pipeline.stage.DurableFile.Admission;
import io.tidemark.sinks.StoreException;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;

/**
 * Fetches one file for PostgreSQL: {@code archive-get}. The way of a file:
 * <ol>
 * <li>For a segment of an old timeline that begins at or after the branch point, the answer is "absent". No repository is asked.
 * <li>The repositories are asked one after the other. None waits longer than {@link #HEAD_START} for one before it that does
 * not answer.
 * <li>{@link RepositorySearch} looks for the file in one repository, under every name that it may have there.
 * <li>{@link Delivery} writes the file, while it arrives, to the place that PostgreSQL has named. A server with pg_tde gets it
 * encrypted.
 * <li>If the file is not found, {@link AbsenceProof} looks for signs that it should be there.
 *   <li>If it is absent everywhere, {@link UnfinishedSegment} delivers what was streamed of it.
 * </ol>
 *
 * <p>PostgreSQL ends its recovery when it hears that a file is absent. So the answer is {@link Answer.Absent} only if all
 * repositories have proved it; otherwise it is {@link Answer.InDoubt}. If later files are there, the repositories are asked
 * again for a while, since parallel pushes may finish in any order. For a standby they are asked again after every doubt: a
 * doubt would shut it down, and it would ask for ever anyway.
 */
public final class WalFetcher {

    private static final Duration HEAD_START = Duration.ofSeconds(5);
    private static final Duration FIRST_PAUSE = Duration.ofMillis(500);
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(5);

    private final List<ConfiguredRepository> repositories;
    private final Origin origin;
    private final ServerKeys server;
    private final ArchiveGetSettings settings;
    private final Scheduler files;
    private final EventLog events;
    private final Delivery delivery;

    /** Whether somebody has asked this standby to become a primary. */
    private volatile boolean promoted;

    /** Null without {@code --standby}. */
    private volatile @Nullable StreamingStandby standby;

    /**
     * @param repositories to ask, in this order; at least one
     * @param server reads the pg_tde files of the data directory
     * @param settings its deadline is for asking all repositories once, its patience for asking again
     * @param files scheduler for writing the file, and for time limits
     * @param random for names of temporary files, and for signatures
     */
    public WalFetcher(
            List<ConfiguredRepository> repositories,
            Origin origin,
            ServerKeys server,
            ArchiveGetSettings settings,
            Scheduler files,
            SecureRandom random,
            EventLog events) {
        if (repositories.isEmpty()) {
            throw new IllegalArgumentException("nobody to ask");
        }
        this.repositories = List.copyOf(repositories);
        this.origin = origin;
        this.server = server;
        this.settings = settings;
        this.files = files;
        this.events = events;
        this.delivery = new Delivery(origin, server, settings.deadline(), files, random, events);
    }

    /**
     * Returns the answer of the repositories. A failure of a repository is an answer too, {@link Answer.InDoubt}. A cancelled
     * call leaves no temporary file.
     */
    public Mono<Answer> fetch(FetchRequest request) {
        return fetch(request, Admission.always());
    }

    /** @param admission decides, when the file has been written, whether it may still be put at its destination */
    public Mono<Answer> fetch(FetchRequest request, Admission admission) {
        return Mono.defer(() -> {
            server.requireNoWrapper(request.destination());
            if (isLeftOut(request)) {
                return Mono.just(new Answer.Absent());
            }
            long until = now() + settings.patience().toMillis();
            return askUntilSure(request, admission, FIRST_PAUSE, until);
        });
    }

    /**
     * Fetches a segment into memory before PostgreSQL asks for it. It passes the same checks as in {@link #fetch}. Empty if it
     * was not found for any reason; it may still exist, so it must be fetched again when PostgreSQL asks for it.
     */
    public Mono<HeldSegment> ahead(FetchRequest request) {
        return inTurn(repository -> repository
                        .use(opened -> Mono.using(
                                HeldSegment.Receiver::new,
                                memory -> search(opened, request, memory::receive)
                                        .deliverIfFound()
                                        .then(memory.held()),
                                HeldSegment.Receiver::close,
                                /* eager= */ false))
                        .timeout(settings.deadline(), files)
                        .onErrorResume(Exception.class, error -> Mono.empty()))
                .next()
                .doOnDiscard(HeldSegment.class, HeldSegment::close);
    }

    /** Does the same into the file that the request names, as the server will read it. Returns whether it is there. */
    public Mono<Boolean> aheadIntoFile(FetchRequest request) {
        if (isLeftOut(request)) {
            return Mono.just(false);
        }
        return inTurn(repository -> repository
                        .use(opened -> search(opened, request, found -> delivery.writeAhead(found, request))
                                .deliverIfFound())
                        .onErrorResume(Exception.class, error -> Mono.empty()))
                .any(answer -> answer instanceof Answer.Found);
    }

    /**
     * Writes a segment from memory to the place that PostgreSQL has named. It is encrypted and rewritten by what the data
     * directory says now, not by what it said when the segment was fetched.
     *
     * @param held given; always empty afterwards
     * @param request for the same file
     * @return fails if the file could not be written, or has to be read a second time. Then {@link #fetch} it
     */
    public Mono<Answer> deliver(HeldSegment held, FetchRequest request, Admission admission) {
        if (isLeftOut(request)) {
            held.close();
            return Mono.just(new Answer.Absent());
        }
        return Mono.defer(() -> {
                    server.requireNoWrapper(request.destination());
                    return delivery.write(held.found(), request, admission);
                })
                .<Answer>thenReturn(new Answer.Found(held.found().repository()))
                .doFinally(signal -> held.close());
    }

    /**
     * Returns what PostgreSQL will ask for when it has replayed a segment: for each of the next segments the names that it will
     * try, in its order.
     *
     * @param replayed the segment that PostgreSQL has got last
     */
    public Mono<List<List<WalSegmentName>>> following(WalSegmentName replayed, int count) {
        return Mono.fromCallable(() -> new FollowingSegments(origin).after(replayed, count))
                .subscribeOn(files);
    }

    /**
     * Makes this fetcher answer one call of {@code archive-get --standby}, which {@link #endCall} ends. Does nothing if the server is not a
     * running standby. Blocks.
     */
    public void serveStandby(FetchRequest request, TimeMarks marks) throws IOException {
        standby = StreamingStandby.begin(origin, request, marks, files, events).orElse(null);
    }

    /** Remembers the answer for the standby's next call. Blocks. */
    public void endCall(Answer answer) {
        StreamingStandby streaming = standby;
        if (streaming != null) {
            streaming.end(answer);
        }
    }

    private boolean isLeftOut(FetchRequest request) {
        return request.branchPoints().leavesOut(request.file(), origin.segmentSize());
    }

    private RepositorySearch search(
            Repository repository, FetchRequest request, Function<FoundFile, Mono<Void>> target) {
        return new RepositorySearch(repository, origin, server, request, target, files, events);
    }

    private Mono<Answer> askUntilSure(FetchRequest request, Admission admission, Duration pause, long until) {
        lookForPromotion();
        return askAll(request, admission)
                .flatMap(answer ->
                        standby == null ? Mono.just(answer) : Mono.just(answer).publishOn(files))
                .flatMap(answer -> {
                    if (!(answer instanceof Answer.InDoubt doubt)) {
                        return Mono.just(answer);
                    }
                    StreamingStandby streaming = standby;
                    if (streaming != null) {
                        streaming.note(doubt);
                    }
                    if (!worthWaiting(doubt)) {
                        return Mono.just(answer);
                    }
                    boolean isOver = now() >= until;
                    if (pause.equals(FIRST_PAUSE)) {
                        if (streaming != null && doubt.doubt() == Doubt.STORE_AWAY) {
                            // The log must say why the promotion fails, even if the first question has used up the
                            // patience.
                            events.report(event(ArchiveEvent.PROMOTION_WAITS, request, doubt)
                                    .with("because", streaming.objection().orElse("")));
                        } else if (!isOver) {
                            events.report(event(ArchiveEvent.RETRYING, request, doubt));
                        }
                    }
                    if (isOver) {
                        return Mono.just(answer);
                    }
                    Duration longer =
                            pause.plus(pause).compareTo(LONGEST_PAUSE) < 0 ? pause.plus(pause) : LONGEST_PAUSE;
                    return Mono.delay(pause, files)
                            .then(Mono.defer(() -> askUntilSure(request, admission, longer, until)));
                });
    }

    /**
     * The traces of a promotion disappear with the next change in the data directory, so this is called before each round of
     * questions.
     */
    private void lookForPromotion() {
        promoted |= origin.isStandby() && origin.isBeingPromoted(Instant.ofEpochMilli(now()));
    }

    private boolean worthWaiting(Answer.InDoubt doubt) {
        if (doubt.doubt() == Doubt.STORE_AWAY) {
            lookForPromotion();
            return promoted && !mayGoWithout(doubt);
        }
        return doubt.doubt() == Doubt.GAP || origin.isStandby();
    }

    private boolean mayGoWithout(Answer.InDoubt doubt) {
        StreamingStandby streaming = standby;
        return streaming != null
                && doubt.doubt() == Doubt.STORE_AWAY
                && streaming.objection().isEmpty();
    }

    private long now() {
        return files.now(TimeUnit.MILLISECONDS);
    }

    /**
     * Returns whether a standby may be told "absent" although this is in doubt. A standby only asks again later, while a doubt
     * would shut it down. During a promotion it may not: then "absent" would end the recovery too early. {@link StreamingStandby} is the
     * exception. Blocks for a moment.
     */
    public boolean mayTellStandbyAbsent(FetchRequest request, Answer.InDoubt doubt) {
        lookForPromotion();
        if (!origin.isStandby() || promoted) {
            boolean goesOn = mayGoWithout(doubt);
            if (goesOn) {
                events.report(event(ArchiveEvent.PROMOTED_WITHOUT_ARCHIVE, request, doubt));
            }
            return goesOn;
        }
        events.report(event(ArchiveEvent.STANDBY_TOLD_ABSENT, request, doubt));
        return true;
    }

    private static Event event(EventKind kind, FetchRequest request, Answer.InDoubt doubt) {
        return Event.of(kind)
                .with("file", request.file())
                .with("repository", doubt.repository())
                .with("why", SystemWords.of(doubt.why()));
    }

    private Mono<Answer> askAll(FetchRequest request, Admission admission) {
        return Mono.defer(() -> {
            UnfinishedSegment unfinished = new UnfinishedSegment(origin, server, settings.deadline(), files);
            return inTurn(repository -> ask(repository, request, admission, unfinished))
                    .takeUntil(answer -> answer instanceof Answer.Found)
                    .collectList()
                    .map(list -> combined(request, list))
                    .flatMap(answer ->
                            answer instanceof Answer.Absent && (unfinished.isOffered() || request.streamed() != null)
                                    ? deliver(unfinished, request, admission).defaultIfEmpty(answer)
                                    : Mono.just(answer));
        });
    }

    /** A standby gets an unfinished segment only when it is promoted. Until then it gets the same WAL from its primary. */
    private Mono<Answer> deliver(UnfinishedSegment unfinished, FetchRequest request, Admission admission) {
        ConfiguredRepository first = repositories.get(0);
        return Mono.defer(() -> {
                    lookForPromotion();
                    return origin.isStandby() && !promoted
                            ? Mono.<Answer>empty()
                            : unfinished.deliver(
                                    request, first.name(), found -> delivery.write(found, request, admission));
                })
                .subscribeOn(files)
                .onErrorResume(Exception.class, error -> Mono.just(doubt(first, error)));
    }

    /** Asks each repository when the one before it has answered, or has been silent for {@link #HEAD_START}. */
    private <T> Flux<T> inTurn(Function<ConfiguredRepository, Mono<T>> asking) {
        return Flux.defer(() -> {
            List<Sinks.Empty<Void>> finished = new ArrayList<>();
            return Flux.range(0, repositories.size())
                    .transform(sideBySide(
                            i -> {
                                Sinks.Empty<Void> done = Sinks.empty();
                                finished.add(done);
                                Mono<T> asked = asking.apply(repositories.get(i))
                                        .doFinally(signal -> {
                                            var unused = done.tryEmitEmpty();
                                        });
                                return i == 0
                                        ? asked
                                        : turnOf(finished.get(i - 1), i).then(asked);
                            },
                            repositories.size()));
        });
    }

    private Mono<Void> turnOf(Sinks.Empty<Void> before, int place) {
        return Mono.firstWithSignal(
                before.asMono(),
                Mono.delay(Duration.ofNanos(HEAD_START.toNanos() * place), files)
                        .then());
    }

    private Mono<Answer> ask(
            ConfiguredRepository repository, FetchRequest request, Admission admission, UnfinishedSegment unfinished) {
        Mono<Answer> asking = repository
                .use(opened -> {
                    RepositorySearch search =
                            search(opened, request, found -> delivery.write(found, request, admission));
                    return search.run()
                            .doOnNext(answer ->
                                    search.unfinished().ifPresent(cover -> unfinished.offer(repository, cover)));
                })
                .timeout(settings.deadline(), files)
                // An Error is a fault of this process and says nothing about the file.
                .onErrorResume(Exception.class, error -> Mono.just(doubt(repository, error)));
        StreamingStandby streaming = standby;
        return streaming == null ? asking : streaming.watching(repository, asking);
    }

    private static Answer doubt(ConfiguredRepository repository, Throwable error) {
        if (error instanceof TimeoutException) {
            return new Answer.InDoubt(
                    repository.name(),
                    Doubt.UNREACHABLE,
                    new StoreFailed("repository \"" + repository.name() + "\" did not answer in time", error));
        }
        boolean passing = (error instanceof StoreException store && store.isTransient())
                || (error instanceof TidemarkException ours && ours.isTransient());
        return new Answer.InDoubt(repository.name(), passing ? Doubt.UNREACHABLE : Doubt.WRONG, error);
    }

    private Answer combined(FetchRequest request, List<Answer> answers) {
        for (Answer answer : answers) {
            if (answer instanceof Answer.Found) {
                return answer;
            }
        }
        List<Answer.InDoubt> doubts = answers.stream()
                .filter(answer -> answer instanceof Answer.InDoubt)
                .map(answer -> (Answer.InDoubt) answer)
                .toList();
        if (doubts.isEmpty()) {
            return new Answer.Absent();
        }
        if (doubts.stream().allMatch(doubt -> doubt.doubt() == Doubt.GAP)
                && ProvidedWal.has(origin.directory(), request.file())) {
            return new Answer.Absent();
        }
        // A gap is reported first: the missing file may still arrive, so it is worth asking again.
        Answer.InDoubt told = doubts.stream()
                .filter(doubt -> doubt.doubt() == Doubt.GAP)
                .findFirst()
                // A store that is away is the answer only if no other repository has a doubt of another kind.
                .or(() -> doubts.stream()
                        .filter(doubt -> doubt.doubt() != Doubt.STORE_AWAY)
                        .findFirst())
                .orElse(doubts.get(0));
        doubts.stream()
                .filter(doubt -> doubt != told)
                .forEach(doubt -> events.report(event(ArchiveEvent.IN_DOUBT, request, doubt)));
        return told;
    }
}
