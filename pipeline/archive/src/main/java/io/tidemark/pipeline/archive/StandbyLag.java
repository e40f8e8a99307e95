package io.tidemark.pipeline.archive;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;
import static io.tidemark.pipeline.base.control.Await.sequential;
import static io.tidemark.sinks.SideBySide.sideBySide;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.archive.standby.Lack;
import io.tidemark.pipeline.archive.standby.OtherTimelines;
import io.tidemark.pipeline.archive.standby.StandbyConfiguration;
import io.tidemark.pipeline.archive.standby.StandbyOptions;
import io.tidemark.pipeline.archive.standby.StandbyOptions.WithoutArchive;
import io.tidemark.pipeline.archive.standby.StandbyState;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.keys.RepositoryAccess;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.repository.catalog.heads.LeavingNotice;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.log.ArchivedLog;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.segments.StoredHistory;
import io.tidemark.pipeline.repository.catalog.timeline.TimelinePath;
import io.tidemark.pipeline.repository.catalog.view.CommitsAfter;
import io.tidemark.pipeline.runtime.store.ConfiguredRepository;
import io.tidemark.sinks.ObjectStore;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Finds out what the required repositories have and a standby lacks. No remembered outage shortens its questions. The methods block. */
final class StandbyLag {
    private final ArchiveQuestions questions;
    private final Origin origin;
    private final OutageWatch watch;
    private final WithoutArchive withoutArchive;
    private final Duration keyLimit;

    StandbyLag(ArchiveQuestions questions, StandbyOptions options, Duration waited, Duration keyLimit) {
        this.questions = questions;
        this.origin = questions.origin();
        this.watch = new OutageWatch(questions, options.marks(), waited);
        this.withoutArchive = options.withoutArchive();
        this.keyLimit = keyLimit;
    }

    /**
     * Looks for commits on the timelines that the standby can still follow.
     *
     * @param position up to where it has WAL, or will have replayed it
     * @param segmentsToCount see {@link CommitsAfter}
     */
    List<Lack> after(Lsn replayed, Lsn position, int segmentsToCount) {
        return inEach(repository -> {
            CommitsAfter search = new CommitsAfter(origin.system(), origin.segmentSize(), position, segmentsToCount);
            Mono<Lack> found = watch.limited(repository, keyLimit)
                    .use(opened -> sequential(() -> {
                        TimelinePath path = path(replayed, opened.objects());
                        return search.list(opened.store(), path)
                                ? search.read(opened.objects(), path)
                                        .map(commits -> Lack.of(repository.name(), search, commits))
                                        .orElse(null)
                                : null;
                    }))
                    .onErrorResume(
                            why -> why instanceof KeysFailed
                                    && withoutArchive == WithoutArchive.GO_ON
                                    && !search.reach().isValid(),
                            why -> byNames(repository, search, replayed, (KeysFailed) why));
            return watched(repository, found)
                    .onErrorResume(Exception.class, why -> Mono.just(Lack.of(repository.name(), search, why)));
        });
    }

    /** A key that is wrong, and not just away, may mean that this is not the cluster's repository. Then missing names prove nothing. */
    private Mono<Lack> byNames(ConfiguredRepository repository, CommitsAfter search, Lsn replayed, KeysFailed why) {
        return sequential(() -> {
            watch.note(why);
            ObjectStore store = awaitOptional(repository.store()).orElseThrow(() -> why);
            awaitDone(RepositoryAccess.marker(store));
            TimelinePath path = path(replayed, null);
            TimelineId next = TimelineId.of(path.timeline().number() + 1);
            return search.list(store, path) || !why.isTransient()
                    ? Lack.of(repository.name(), search, why)
                    : awaitOptional(taken(repository, store, next)).orElse(null);
        });
    }

    /** Looks for a timeline whose history the standby could not get. A promotion would take its number again. */
    List<Lack> ofTimeline(TimelineId timeline) {
        return inEach(repository -> watched(
                        repository,
                        repository
                                .store()
                                .flatMap(store ->
                                        RepositoryAccess.marker(store).then(taken(repository, store, timeline))))
                .onErrorResume(Exception.class, why -> Mono.just(unreadable(repository, why))));
    }

    private Mono<Lack> taken(ConfiguredRepository repository, ObjectStore store, TimelineId timeline) {
        return store.list(ObjectNames.walPrefix(origin.system()) + timeline)
                .concatWith(store.list(ObjectNames.streamPrefix(origin.system()) + timeline + "/"))
                .next()
                .map(any -> Lack.ofHistory(repository.name(), timeline));
    }

    /**
     * Looks for a later timeline on which production may have gone on, and that the standby cannot follow.
     *
     * @param known the result of {@link #after}. Repositories that could not be read are not reported again
     */
    List<Lack> elsewhere(StandbyState state, List<Lack> known) {
        long unread = known.stream().filter(lack -> !lack.isSeen()).count();
        return unread == questions.required().size()
                ? List.of()
                : inEach(repository -> watched(
                                repository,
                                watch.limited(repository, keyLimit)
                                        .use(opened -> sequential(() -> OtherTimelines.newerThan(
                                                        state,
                                                        path(state.replayed(), opened.objects()),
                                                        repository.name(),
                                                        new ArchivedLog(
                                                                opened.objects(),
                                                                origin.system(),
                                                                origin.segmentSize()))
                                                .orElse(null))))
                        .onErrorResume(
                                Exception.class,
                                why -> unread > 0 ? Mono.empty() : Mono.just(unreadable(repository, why))));
    }

    Mono<String> notice() {
        return LeavingNotice.ofAll(questions.required().stream()
                .map(repository -> watched(
                                repository,
                                repository.store().flatMap(store -> LeavingNotice.in(repository.name(), store)))
                        .onErrorComplete(Exception.class)
                        .flatMap(unread -> watched(
                                        repository,
                                        watch.limited(repository, keyLimit).use(LeavingNotice::in))
                                .onErrorReturn(Exception.class, unread)))
                .toList());
    }

    private static Lack unreadable(ConfiguredRepository repository, Throwable why) {
        return Lack.unknown("repository \"" + repository.name() + "\" cannot be read: " + SystemWords.of(why));
    }

    private <T> Mono<T> watched(ConfiguredRepository repository, Mono<T> search) {
        return watch.during(repository, search).timeout(questions.deadline(), questions.files());
    }

    private List<Lack> inEach(Function<ConfiguredRepository, Mono<Lack>> search) {
        List<ConfiguredRepository> required = questions.required();
        return awaitList(Flux.fromIterable(required).transform(sideBySide(search, required.size())));
    }

    /**
     * Returns the timelines that replay follows. A history that cannot be read leads nowhere, and is judged when the server asks for it. Source:
     * PostgreSQL 17, {@code rescanLatestTimeLine} (xlogrecovery.c).
     */
    private TimelinePath path(Lsn replayed, @Nullable SealedObjects objects) throws IOException {
        LocalHistories local = LocalHistories.in(origin.directory());
        if (!origin.isStandby()) {
            // The server has been promoted. Its own new timeline would hide the rest of the old one.
            List<TimelineHistory.Ancestor> ancestors =
                    local.current(origin, null).ancestors();
            if (!ancestors.isEmpty()) {
                return TimelinePath.of(
                        local.orNone(ancestors.get(ancestors.size() - 1).timeline()));
            }
        }
        TimelineHistory current = local.current(origin, replayed);
        TimelineId own = current.timeline();
        List<TimelineHistory> histories = new ArrayList<>(local.after(own));
        if (objects != null) {
            for (TimelineId later : awaitList(StoredHistory.timelinesAfter(objects, origin.system(), own))) {
                awaitOptional(StoredHistory.orNone(objects, origin.system(), later)
                                .onErrorComplete(Unreadable::isAboutOneObject))
                        .ifPresent(histories::add);
            }
        }
        StandbyConfiguration settings = new StandbyConfiguration(origin.directory());
        return TimelinePath.of(histories.stream()
                .filter(history -> settings.mayFollow(history.timeline())
                        && history.endOf(own)
                                .filter(fork -> !fork.isBefore(replayed))
                                .isPresent())
                .max(Comparator.comparing(TimelineHistory::timeline))
                .orElse(current));
    }
}
