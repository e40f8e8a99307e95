package io.tidemark.pipeline.archive;

import static io.tidemark.pipeline.base.control.Await.sequential;
import static io.tidemark.sinks.SideBySide.sideBySide;

import io.tidemark.pipeline.archive.ServerKeys.KeysChanged;
import io.tidemark.pipeline.archive.request.PushSettings;
import io.tidemark.pipeline.archive.request.Visibility;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventKind;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.failure.DeadlinePassed;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.keys.MemoryDirectory;
import io.tidemark.pipeline.keys.OutageMemory;
import io.tidemark.pipeline.keys.RepositoryOutages;
import io.tidemark.pipeline.keys.TimeMarks;
import io.tidemark.pipeline.keys.tde.OpenPgTde;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import io.tidemark.pipeline.repository.catalog.AdmissionMemory;
import io.tidemark.pipeline.repository.catalog.CaptureMemory;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.Systems;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.repository.catalog.log.ArchiverIndex;
import io.tidemark.pipeline.repository.catalog.segments.WalState;
import io.tidemark.pipeline.repository.stage.Compress;
import io.tidemark.pipeline.runtime.store.ConfiguredRepository;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;

/**
 * Archives one file of pg_wal: {@code archive-push}. {@link #push(Path, Mono)} has the way of a file.
 *
 * <p>Success means that every required repository has the file durably. Optional repositories get it too if they are quick
 * enough ({@link OptionalPushes}); their failures never fail the push.
 *
 * <p>The file is read once for each repository, after the first time from the page cache. So a slow repository does not hold up
 * the others, and a push needs about 3 MiB of memory for each repository, whatever the size of a segment.
 */
public final class WalArchiver {
    /**
     * The share of the deadline that optional repositories have even if the required ones are done sooner: one part in four,
     * from the start of the push.
     */
    private static final int OPTIONAL_SHARE = 4;

    /**
     * The share of the deadline for fetching pg_tde's principal key: one part in four. After that the segment is stored as it
     * was found, still encrypted.
     */
    private static final int KEYS_SHARE = 4;

    /** Time limit for an update of the index. The next file waits for it. */
    private static final Duration INDEX_PATIENCE = Duration.ofSeconds(5);

    /** Time limit for the principal key if another push has lately waited for it in vain. */
    private static final Duration SHORT_WAIT = Duration.ofSeconds(1);

    /**
     * How often a segment is read at most if pg_tde/wal_keys changes meanwhile. The server writes that file when it starts, and
     * when its principal key changes.
     */
    private static final int READINGS = 3;

    private final List<ConfiguredRepository> repositories;
    private final Origin origin;
    private final ServerKeys server;
    private final PushSettings settings;
    private final WalPreparation preparation;
    private final CaptureFirst capture;
    private final HistoryFirst histories;
    private final RememberedAnswers memory;
    private final OptionalPushes optional;
    private final Scheduler files;
    private final EventLog events;

    /**
     * Remembers answers between pushes, so that repositories and key servers are not asked again for every file.
     *
     * @param admissions repositories that are known to accept WAL of this cluster
     * @param captures repositories that are known to have pg_tde's key files as they are now
     * @param outages whether the principal key could not be fetched lately
     * @param repositories optional repositories that could not be reached lately
     * @param histories repositories that are known to have this server's history of a timeline
     */
    public record RememberedAnswers(
            AdmissionMemory admissions,
            CaptureMemory captures,
            OutageMemory outages,
            RepositoryOutages repositories,
            TimeMarks histories) {
        /** Keeps all answers in files, so that the next process has them too. */
        public static RememberedAnswers in(MemoryDirectory directory) {
            return new RememberedAnswers(
                    /* admissions= */ directory,
                    /* captures= */ directory,
                    /* outages= */ directory,
                    /* repositories= */ directory,
                    /* histories= */ directory);
        }
    }

    /**
     * @param server reads the pg_tde files of the data directory
     * @param files scheduler for reading pg_wal, and for time limits
     */
    public WalArchiver(
            List<ConfiguredRepository> repositories,
            Origin origin,
            ServerKeys server,
            PushSettings settings,
            Compress compress,
            RememberedAnswers memory,
            Clock clock,
            Scheduler files,
            EventLog events) {
        this.repositories = List.copyOf(repositories);
        this.origin = origin;
        this.server = server;
        this.settings = settings;
        this.preparation = new WalPreparation(origin, server, settings, clock, compress, files, events);
        this.capture = new CaptureFirst(
                origin.system(),
                settings,
                server.settings().internalKeys(),
                compress,
                memory.captures(),
                clock,
                events);
        this.histories = new HistoryFirst(origin.system(), memory.histories(), files, events);
        this.memory = memory;
        this.optional = new OptionalPushes(repositories, memory.repositories(), clock, events);
        this.files = files;
        this.events = events;
    }

    /**
     * Archives one file. Completes when the file is durable in every required repository. The call may be repeated: nothing is
     * ever overwritten.
     *
     * @param file as PostgreSQL gives it: relative to the data directory, or absolute
     * @return fails if the file is damaged, if a required repository fails, or with {@link DeadlinePassed}
     */
    public Mono<Void> push(Path file) {
        return push(file, Mono.empty());
    }

    /**
     * A segment in, which may be one of several that are under way at the same time. The stages of {@link SegmentFlow#in} run while it is put.
     *
     * @param turn completes when the files before this one are stored. Until then no repository shows this file, since a
     *     recovery could not reach it. If {@code turn} fails, the push fails. Each repository subscribes to it
     */
    public Mono<Void> push(Path path, Mono<Void> turn) {
        return offered(path)
                .delayUntil(file -> withKeys(file, READINGS, keys -> {
                    PreparedFile prepared = preparation.of(file, keys).after(turn);
                    Function<Repository, Mono<Void>> inOne = repository -> requireAdmitted(repository)
                            .then(Mono.defer(() -> capture.into(repository, keys, prepared)))
                            .flatMap(captured -> histories.before(repository, captured))
                            .flatMap(ours -> new RepositoryPush(repository, origin.system(), ours, events).run());
                    return inEachRepository(prepared, inOne);
                }))
                .map(OfferedFile::name)
                .transform(push -> withinDeadline(path, push))
                .elapsed(files)
                .flatMap(done -> updateIndex(done.getT2(), settings.deadline().minusMillis(done.getT1())));
    }

    /** Limits the time of a push, and reports its failure. */
    private Mono<WalFileName> withinDeadline(Path file, Mono<WalFileName> push) {
        return push.onErrorResume(IntegrityFailed.class, this::explained)
                .timeout(settings.deadline(), files)
                .onErrorMap(
                        TimeoutException.class,
                        e -> new DeadlinePassed(
                                file + " was not durable in every required repository within "
                                        + settings.deadline().toSeconds() + " s",
                                e))
                .doOnError(why -> events.report(Event.of(ArchiveEvent.NOT_ARCHIVED)
                        .with("file", file.getFileName())
                        .because(why)));
    }

    /** Never fails: the file is archived, and {@code backup} or {@code expire} add to the index what is left out here. */
    private Mono<Void> updateIndex(WalFileName file, Duration timeLeft) {
        ArchiverIndex index = new ArchiverIndex(origin.system(), origin.segmentSize());
        if (!(file instanceof WalFileName.Segment segment)
                || !index.isDueAfter(segment.name())
                || timeLeft.compareTo(INDEX_PATIENCE.plus(INDEX_PATIENCE)) < 0) {
            return Mono.empty();
        }
        return Flux.fromStream(repositories.stream().filter(ConfiguredRepository::required))
                .transform(sideBySide(
                        configured -> configured
                                .use(repository -> sequential(() -> index.update(repository.objects(), segment.name())))
                                .onErrorComplete(),
                        repositories.size()))
                .then()
                .timeout(INDEX_PATIENCE, Mono.empty(), files);
    }

    /** A segment that a fork of pg_tde has encrypted looks like a damaged one. */
    private <T> Mono<T> explained(IntegrityFailed refused) {
        return Mono.<T>error(() -> OpenPgTde.encryptsWal(origin.directory())
                        ? new IntegrityFailed(refused.getMessage() + "; " + OpenPgTde.FOUND, OpenPgTde.HINT, refused)
                        : refused)
                .subscribeOn(files);
    }

    /** Refuses a file that cannot be archived, before any repository or key server is asked. */
    private Mono<OfferedFile> offered(Path file) {
        return Mono.fromCallable(() -> {
                    if (repositories.stream().noneMatch(ConfiguredRepository::required)) {
                        throw new UsageError(
                                "no repository is required, so no segment could ever count as archived",
                                "leave out `required: false` for at least one repository");
                    }
                    server.requireNoWrapper(file);
                    OfferedFile offered = OfferedFile.at(origin.directory().resolve(file), files);
                    WalPreparation.requireWholeSegment(offered, origin);
                    return offered;
                })
                .subscribeOn(files);
    }

    /**
     * Runs the steps with pg_tde's keys for the segment, unless it is an unfinished one that is not stored.
     *
     * @param readings how often the steps may run, if the keys change meanwhile
     * @param steps called on a thread that may block; the keys are lent until its result ends
     */
    private Mono<Void> withKeys(OfferedFile file, int readings, Function<SegmentKeys, Mono<Void>> steps) {
        return Mono.usingWhen(
                        keys(file),
                        keys -> rememberOutage(keys)
                                .then(preparation.isUnfinished(file, keys))
                                .filter(unfinished -> !unfinished)
                                .flatMap(finished -> preparation
                                        .unexpectedlyPlain(file, keys)
                                        .switchIfEmpty(Mono.defer(() -> keysToStoreWith(file, keys))))
                                .subscribeOn(files)
                                .flatMap(judged -> Mono.fromCallable(() -> steps.apply(reported(file, judged)))
                                        .subscribeOn(files)
                                        .flatMap(storing -> storing))
                                .onErrorResume(IntegrityFailed.class, refused -> unlessKeysChanged(keys, refused)),
                        keys -> Mono.fromRunnable(keys::close))
                .onErrorResume(
                        KeysChanged.class,
                        changed -> readings > 1
                                ? withKeys(file, readings - 1, steps)
                                : Mono.error(new PostgresFailed(
                                        file.path() + " was read " + READINGS + " times, and pg_tde/wal_keys changed"
                                                + " each time",
                                        changed)));
    }

    /**
     * If pg_tde/wal_keys has changed meanwhile, the segment was decrypted with the wrong ranges and only looked damaged. It is
     * then read again.
     */
    private Mono<Void> unlessKeysChanged(SegmentKeys keys, IntegrityFailed refused) {
        return Mono.fromRunnable(() -> {
                    if (keys.files().hasKeys()) {
                        server.requireSameWalKeys(keys.files());
                    }
                })
                .subscribeOn(files)
                .then(Mono.error(refused));
    }

    private Mono<SegmentKeys> keys(OfferedFile file) {
        return file.name()
                .segment()
                .map(segment -> server.forArchiving(segment, timeForKeys()))
                .orElseGet(() -> Mono.fromSupplier(SegmentKeys::none));
    }

    private Mono<Duration> timeForKeys() {
        Duration whole = Duration.ofNanos(settings.deadline().toNanos() / KEYS_SHARE);
        return memory.outages()
                .isAway(origin.system(), new Node(settings.node()))
                .map(away -> away && SHORT_WAIT.compareTo(whole) < 0 ? SHORT_WAIT : whole);
    }

    private Mono<Void> rememberOutage(SegmentKeys keys) {
        if (keys.state() == WalState.PLAIN) {
            return Mono.empty();
        }
        Node node = new Node(settings.node());
        return keys.missing()
                        .filter(why -> why.reason() == KeysFailed.Reason.UNREACHABLE)
                        .isPresent()
                ? memory.outages().wentAway(origin.system(), node)
                : memory.outages().cameBack(origin.system(), node);
    }

    /**
     * Returns the keys to store a segment with. If pg_tde's key files are damaged or of a newer version, the segment is first
     * read once on trial. If it makes no sense, it is stored as it was found, so that pg_wal does not fill up. If the key files
     * are sound, a segment that makes no sense is refused later.
     */
    private Mono<SegmentKeys> keysToStoreWith(OfferedFile file, SegmentKeys keys) {
        TidemarkException doubt = keys.doubt();
        return doubt == null || keys.state() == WalState.AS_FOUND
                ? Mono.just(keys)
                : preparation
                        .fault(file, keys)
                        .map(fault -> keys.withoutThem(new KeysFailed(
                                doubt.getMessage() + "; read as far as that goes, " + fault.getMessage(),
                                doubt.hint().orElse(""),
                                doubt)))
                        .defaultIfEmpty(keys);
    }

    private SegmentKeys reported(OfferedFile file, SegmentKeys keys) {
        keys.missing()
                .ifPresent(why -> events.report(Event.of(ArchiveEvent.STORED_AS_FOUND)
                        .with("file", file.name())
                        .with("why", SystemWords.of(why))));
        return keys;
    }

    private Mono<Void> inEachRepository(PreparedFile file, Function<Repository, Mono<Void>> store) {
        Sinks.Empty<Void> requiredDone = Sinks.empty();
        Mono<Void> required = storeInRequired(file, store).doFinally(signal -> {
            var unused = requiredDone.tryEmitEmpty();
        });
        Mono<Void> enough = Mono.when(
                requiredDone.asMono(),
                Mono.delay(Duration.ofNanos(settings.deadline().toNanos() / OPTIONAL_SHARE), files));
        // The required repositories stand first in Mono.when, so that they are subscribed to first.
        Mono<Void> whereOptional =
                optional.run(file.name(), repository -> repository.write(store), WalArchiver::isFailure, enough);
        return Mono.when(required, whereOptional);
    }

    /** Stores the file in all required repositories, also if some of them fail. Fails with the worst of their failures. */
    private Mono<Void> storeInRequired(PreparedFile file, Function<Repository, Mono<Void>> store) {
        Set<ConfiguredRepository> lacking = ConcurrentHashMap.newKeySet();
        repositories.stream().filter(ConfiguredRepository::required).forEach(lacking::add);
        return Flux.fromStream(repositories.stream().filter(ConfiguredRepository::required))
                .transform(sideBySide(
                        repository -> repository
                                .write(opened -> store.apply(opened)
                                        .then(Mono.defer(() -> lacking.remove(repository) && lacking.isEmpty()
                                                ? Visibility.tell()
                                                : Mono.empty())))
                                .doOnError(
                                        WalArchiver::isFailure,
                                        why -> report(ArchiveEvent.NOT_STORED, file, repository.name(), why))
                                .doOnCancel(() -> report(ArchiveEvent.GIVEN_UP, file, repository.name(), null))
                                .then(Mono.<Failure>empty())
                                .onErrorResume(
                                        WalArchiver::isFailure,
                                        error -> Mono.just(new Failure(repository.name(), error))),
                        repositories.size()))
                .reduce((a, b) -> worse(file, a, b))
                .flatMap(gravest -> Mono.error(gravest.error()));
    }

    private Mono<Void> requireAdmitted(Repository repository) {
        return Systems.requireAdmitted(repository, origin.system(), origin.postgres(), memory.admissions());
    }

    /** KeysChanged is no failure of a repository: the whole push begins again. */
    private static boolean isFailure(Throwable error) {
        return !(error instanceof KeysChanged);
    }

    private void report(EventKind kind, PreparedFile file, String repository, @Nullable Throwable why) {
        Event event = Event.of(kind).with("file", file.name()).with("repository", repository);
        events.report(why == null ? event : event.because(why));
    }

    /**
     * Returns the failure that the push fails with, and reports the other one. Damage and conflicts come first, since they need
     * a person; other failures may pass by themselves.
     */
    private Failure worse(PreparedFile file, Failure a, Failure b) {
        boolean second = b.error() instanceof IntegrityFailed && !(a.error() instanceof IntegrityFailed);
        Failure lesser = second ? a : b;
        report(ArchiveEvent.REQUIRED_FAILED, file, lesser.repository(), lesser.error());
        return second ? b : a;
    }

    private record Failure(String repository, Throwable error) {}
}
