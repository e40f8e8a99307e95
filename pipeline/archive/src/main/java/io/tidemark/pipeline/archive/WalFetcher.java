package io.tidemark.pipeline.archive;

import static io.tidemark.pipeline.base.control.Await.sequential;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.archive.Answer.Doubt;
import io.tidemark.pipeline.archive.request.FetchRequest;
import io.tidemark.pipeline.archive.standby.Lack;
import io.tidemark.pipeline.archive.standby.StandbyOptions;
import io.tidemark.pipeline.archive.standby.StandbyState;
import io.tidemark.pipeline.base.config.ArchiveGetSettings;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.failure.Detour;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.keys.tde.replay.KeyChange;
import io.tidemark.pipeline.postgres.PromotionFiles;
import io.tidemark.pipeline.repository.catalog.recovery.RecoveryWindow;
import io.tidemark.pipeline.repository.stage.DurableFile.Admission;
import io.tidemark.pipeline.runtime.store.ConfiguredRepository;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Fetches one file for PostgreSQL: {@code archive-get}. {@link #out} has the way of a file. For a segment of an old timeline that begins
 * at or after the branch point, the answer is "absent", and no repository is asked.
 *
 * <p>PostgreSQL ends its recovery when it hears that a file is absent. So the answer is {@link Answer.Absent} only if all
 * repositories have proved it; otherwise it is {@link Answer.InDoubt}. If later files are there, the repositories are asked
 * again for a while, since parallel pushes may finish in any order. A standby gets its answers from {@link StandbyCall}.
 */
public final class WalFetcher {
    /** A call may wait for a segment that is being written ahead. If pg_tde's principal key takes longer, the segment waits in memory. */
    private static final Duration KEY_AHEAD = Duration.ofSeconds(2);

    private static final Duration KEY_FOR_OWN_WAL = Duration.ofSeconds(10);

    private final ArchiveQuestions questions;
    private final Origin origin;
    private final ServerKeys server;
    private final ArchiveGetSettings settings;
    private final Scheduler files;

    private final Delivery delivery;
    private final WritingAhead writingAhead;

    private final StandbyOptions standby;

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
        this.questions =
                new ArchiveQuestions(List.copyOf(repositories), origin, server, settings.deadline(), files, events);
        this.origin = origin;
        this.server = server;
        this.settings = settings;
        this.files = files;

        this.delivery = new Delivery(origin, server, settings.deadline(), files, random, events);
        this.writingAhead = new WritingAhead(
                origin, server, origin.directory().resolve("pg_wal").toFile()::getUsableSpace, files, random);
        this.standby = StandbyOptions.NONE;
    }

    private WalFetcher(WalFetcher other, StandbyOptions standby) {
        this.questions = other.questions;
        this.origin = other.origin;
        this.server = other.server;
        this.settings = other.settings;
        this.files = other.files;
        this.delivery = other.delivery;
        this.writingAhead = other.writingAhead;
        this.standby = standby;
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
        return fetch(request, admission, () -> origin.isStandby() || origin.endsPromotionWith(request.file()));
    }

    /** Fetches for a caller that wants to hear of any doubt, even on the host of a standby. */
    public Mono<Answer> fetchStrictly(FetchRequest request) {
        return fetch(request, Admission.always(), () -> false);
    }

    private Mono<Answer> fetch(FetchRequest request, Admission admission, Supplier<Boolean> isForStandby) {
        return Mono.defer(() -> {
            server.requireNoWrapper(request.destination());
            if (isLeftOut(request)) {
                return Mono.just(new Answer.Absent());
            }
            long until = questions.nowMillis() + settings.patience().toMillis();
            return Mono.fromSupplier(isForStandby)
                    .subscribeOn(files)
                    .flatMap(isStandby -> isStandby
                            ? sequential(() -> new StandbyCall(questions, request, standby).answer(delivery, admission))
                            : askUntilSure(request, Mono.defer(() -> out(request, admission)), 0, until))
                    .onErrorMap(
                            IOException.class,
                            e -> new PostgresFailed(
                                    "cannot use the standby's data directory: " + SystemWords.of(e), e));
        });
    }

    /**
     * A segment out. The stages of {@code SealedReading.out} and {@code Delivery.out} run while it is written. If it is absent everywhere,
     * its beginning may still be there, as streamed pieces or a {@code .partial} file.
     */
    private Mono<Answer> out(FetchRequest request, Admission admission) {
        Function<FoundFile, Mono<Void>> write = found -> delivery.write(found, request, admission);
        UnfinishedSegment unfinished =
                new UnfinishedSegment(questions, new PgWalReader(questions, settings.deadline()));
        Function<ConfiguredRepository, Mono<Answer>> inOne = repository -> questions.ask(
                repository,
                request,
                write,
                search -> search.deliverIfFound()
                        .switchIfEmpty(search.proveAbsence(AbsenceProof.Signs.ALL, unfinished.offersOf(repository))));
        return questions
                .askAll(request, inOne)
                .flatMap(answer -> answer instanceof Answer.Absent
                        ? unfinished.deliver(request, write).defaultIfEmpty(answer)
                        : Mono.just(answer));
    }

    /** Asks again while there is a gap, until the time is up. */
    private Mono<Answer> askUntilSure(FetchRequest request, Mono<Answer> asking, int round, long until) {
        return asking.flatMap(answer -> {
            if (!(answer instanceof Answer.InDoubt doubt)
                    || doubt.doubt() != Doubt.GAP
                    || questions.nowMillis() >= until) {
                return Mono.just(answer);
            }
            if (round == 0) {
                questions.events().report(ArchiveEvent.about(ArchiveEvent.RETRYING, request, doubt));
            }
            return Mono.delay(Pauses.after(round), files)
                    .flatMap(paused -> askUntilSure(request, asking, round + 1, until));
        });
    }

    /**
     * Fetches a segment before PostgreSQL asks for it: into a file if {@link WritingAhead} allows that, and otherwise into memory. It passes
     * the same checks as in {@link #fetch}. Empty if it was not found for any reason; it may still exist, so it must be fetched again when
     * PostgreSQL asks for it.
     *
     * @param request with the destination that PostgreSQL will name
     */
    public Mono<HeldSegment> ahead(FetchRequest request) {
        return questions
                .inTurn(repository -> repository
                        .useLately(opened -> Mono.using(
                                HeldSegment.Receiver::new,
                                receiver -> questions
                                        .search(opened, request, found -> hold(found, request, receiver))
                                        .deliverIfFound()
                                        .then(receiver.held()),
                                HeldSegment.Receiver::close,
                                /* eager= */ false))
                        .timeout(settings.deadline(), files)
                        .onErrorResume(Exception.class, error -> Mono.empty()))
                .next()
                .doOnDiscard(HeldSegment.class, HeldSegment::close);
    }

    private Mono<Void> hold(FoundFile found, FetchRequest request, HeldSegment.Receiver receiver) {
        Mono<Void> inMemory = Mono.defer(() -> receiver.receive(found));
        return Mono.fromCallable(() -> writingAhead.begin(request))
                .subscribeOn(files)
                .onErrorReturn(Exception.class, Optional.empty())
                .flatMap(allowed -> allowed.map(file -> receiver.receive(
                                        found,
                                        file,
                                        delivery.withPatience(KEY_AHEAD).writeAhead(found, request, file))
                                .onErrorResume(WalFetcher::isTooEarlyToWrite, why -> inMemory))
                        .orElse(inMemory));
    }

    /** A record needs what replay may still change, the key is not there, or the disk does not take the file. */
    private static boolean isTooEarlyToWrite(Throwable why) {
        return why instanceof Detour
                || why instanceof KeysFailed
                || why instanceof IOException
                || why instanceof UncheckedIOException;
    }

    /**
     * Removes all files that any daemon has written ahead, if the server makes this request. Other callers leave them alone: pg_rewind fails if
     * a file disappears that it has listed.
     */
    public Mono<Void> removeWrittenAhead(FetchRequest request) {
        return request.isOfServer()
                ? Mono.<Void>fromRunnable(writingAhead::removeAll).subscribeOn(files)
                : Mono.empty();
    }

    /** Does the same as {@link #ahead} into the file that the request names, as the server will read it. Returns whether it is there. */
    public Mono<Boolean> aheadIntoFile(FetchRequest request) {
        if (isLeftOut(request)) {
            return Mono.just(false);
        }
        return Mono.fromCallable(
                        () -> server.mayWaitOnDisk(request.file().segment().orElseThrow()))
                .subscribeOn(files)
                .onErrorReturn(Exception.class, false)
                .filter(isAllowed -> isAllowed)
                .flatMapMany(allowed -> questions.inTurn(repository -> repository
                        .useLately(opened -> questions
                                .search(opened, request, found -> delivery.writeAhead(found, request))
                                .deliverIfFound())
                        .onErrorResume(Exception.class, error -> Mono.empty())))
                .any(answer -> answer instanceof Answer.Found);
    }

    /**
     * Puts a segment that was fetched ahead at the place that PostgreSQL has named. It is encrypted and rewritten by what the data directory
     * says now. If that has changed since its file was written, this fails.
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
                    if (origin.isStandby()
                            && (standby.caller() == StandbyOptions.Caller.SERVER_OUTSIDE_REPLAY
                                    || new PromotionFiles(origin.directory())
                                            .waiting()
                                            .isPresent())) {
                        return fetch(request, admission);
                    }
                    return held.deliver(
                                    delivery.withPatience(origin.isStandby() ? keyLimit() : settings.deadline()),
                                    request,
                                    admission)
                            .<Answer>thenReturn(new Answer.Found(held.repository()));
                })
                .subscribeOn(files)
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

    /** Returns a fetcher that can recognise the promotion of a standby. */
    public WalFetcher forStandby(StandbyOptions options) {
        return new WalFetcher(this, options);
    }

    /** Returns what the required repositories have after a standby's replay. See {@link StandbyLag#after}. Blocks. */
    public List<Lack> lacksAfter(Lsn replayed, int segmentsToCount) {
        return lag().after(replayed, replayed, segmentsToCount);
    }

    /** Returns what the required repositories have on timelines that a standby cannot follow. See {@link StandbyLag#elsewhere}. Blocks. */
    public List<Lack> lacksElsewhere(StandbyState state, List<Lack> known) {
        return lag().elsewhere(state, known);
    }

    /** Emits the notice if the cluster has left all required repositories. One that does not answer has none. */
    public Mono<String> notice() {
        return lag().notice();
    }

    private StandbyLag lag() {
        return new StandbyLag(questions, standby, Duration.ZERO, OutageWatch.FOR_A_KEY);
    }

    private Duration keyLimit() {
        return new OutageWatch(questions, standby.marks(), null).keyLimit();
    }

    /**
     * Emits how old the oldest commit is that none of the repositories could restore; zero if there is none. Empty on a standby, which may lack commits.
     *
     * @param windows by the names of the repositories that could be read lately
     */
    public Mono<Duration> oldestUnstored(Map<String, RecoveryWindow> windows, Instant now) {
        Map<ConfiguredRepository, Optional<RecoveryWindow>> all = new HashMap<>();
        questions.repositories().forEach(one -> all.put(one, Optional.ofNullable(windows.get(one.name()))));
        return origin.isStandby()
                ? Mono.empty()
                : sequential(() -> Duration.between(
                        new UnstoredCommits(origin, server, files).oldest(all).orElse(now), now));
    }

    /** Returns the changes of pg_tde's keys in the server's WAL that is not archived yet, or that it would replay after a crash. Blocks. */
    public List<KeyChange> localKeyChanges() throws IOException {
        return new PgWalReader(questions, KEY_FOR_OWN_WAL).keyChanges();
    }

    private boolean isLeftOut(FetchRequest request) {
        return request.branchPoints().leavesOut(request.file(), origin.segmentSize());
    }
}
