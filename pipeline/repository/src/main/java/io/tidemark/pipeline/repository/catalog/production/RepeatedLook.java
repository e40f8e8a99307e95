package io.tidemark.pipeline.repository.catalog.production;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.Systems;
import io.tidemark.pipeline.repository.catalog.heads.LeavingNotice;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.RehearsalName;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.log.ListedWal;
import io.tidemark.pipeline.repository.catalog.stops.ReplayStops;
import io.tidemark.pipeline.repository.catalog.view.WalEnds;
import io.tidemark.sinks.StoredObject;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;

/**
 * Looks at a repository again and again, as the daemon does, at a cost that does not grow with its age. It lists everything a few times
 * a day, and when something other than WAL has changed. In between it lists only where new objects appear. So a segment that somebody
 * deletes from a large archive is noticed after up to six hours. For one thread at a time.
 */
public final class RepeatedLook {
    /** Up to so many objects, one request lists everything. */
    private static final int ONE_PAGE = 999;

    private static final Duration EVERYTHING = Duration.ofHours(6);

    /** Somebody may bring the missing segments back. */
    private static final Duration EVERYTHING_AFTER_A_GAP = Duration.ofHours(1);

    private static final Duration RECORDS = Duration.ofMinutes(4);
    private static final Duration RECENT = Duration.ofMinutes(2);

    /** After so many new segments the next listing of everything is cheaper than further ones of the tail. */
    private static final int LONGEST_TAIL = 4096;

    private Instant looked = Instant.MIN;
    private Instant listed = Instant.MIN;
    private Instant recordsListed = Instant.MIN;
    private boolean isSmall = true;
    private boolean hasNotice;
    private long records;
    private List<Inventory> systems = List.of();
    private final Map<SystemIdentifier, Tail> tails = new HashMap<>();
    private final Map<SystemIdentifier, ReplayStops> stops = new HashMap<>();
    private Instant searchedAnew = Instant.MIN;
    private Instant newestObject = Instant.MAX;
    private @Nullable LocalSystem lastLocal;
    private @Nullable SystemIdentifier production;
    private @Nullable Outlook last;

    /** The WAL that has come since the last listing of everything. */
    private record Tail(ListedWal wal, WalSegmentSize size) {}

    /** Returns the last answer if the repository is large and the answer is recent. It is for a caller that knows of nothing new. */
    public Optional<Outlook> recent(Instant now) {
        return Optional.ofNullable(last)
                .filter(any -> !isSmall && !now.isBefore(looked) && now.isBefore(looked.plus(RECENT)));
    }

    /** Makes the next look list everything. It is for a caller who knows that more than the WAL has changed. */
    public void expectChanges() {
        listed = Instant.MIN;
    }

    /** Returns when the last look began. It has seen the WAL of that moment. */
    public Instant walListed() {
        return looked;
    }

    /** Returns when backups, rehearsals and damage were last listed. In a large repository, not every look does that. */
    public Instant recordsListed() {
        return recordsListed;
    }

    /** Fails with the store's errors. */
    public Outlook at(Repository repository, @Nullable LocalSystem local, Instant now) {
        looked = now;
        Outlook before = last;
        last = null;
        boolean allRecords = isSmall || !now.isBefore(recordsListed.plus(RECORDS));
        if (now.isBefore(listed)
                || !now.isBefore(listed.plus(
                        before == null || !before.missing().isEmpty() ? EVERYTHING_AFTER_A_GAP : EVERYTHING))
                || allRecords && records != records(repository, now)
                || tails.values().stream().anyMatch(tail -> tail.wal().count(tail.size()) > LONGEST_TAIL)) {
            return listEverything(repository, local, now);
        }
        boolean grown = false;
        for (Inventory system : isSmall ? List.<Inventory>of() : systems) {
            if (!system.isEmpty()
                    && (allRecords || before == null || before.production().is(system.system()))) {
                WalSegmentSize size = system.segmentSize();
                if (size == null) {
                    return listEverything(repository, local, now);
                }
                ListedWal wal = WalEnds.tail(repository.store(), system, size);
                Tail earlier = tails.put(system.system(), new Tail(wal, size));
                grown |= earlier == null || !earlier.wal().isSameAs(wal, size);
            }
        }
        if (before != null && !grown && isSame(local) && before.isExamined()) {
            last = before;
            return before;
        }
        Outlook found = outlook(repository, local, now);
        // Only a listing of everything may say that something is missing: it may have expired.
        return before == null || found.missing().equals(before.missing())
                ? found
                : listEverything(repository, local, now);
    }

    private boolean isSame(@Nullable LocalSystem local) {
        return local == null || lastLocal == null
                ? Objects.equals(local, lastLocal)
                : local.system().equals(lastLocal.system()) && local.lastRun().equals(lastLocal.lastRun());
    }

    private Outlook listEverything(Repository repository, @Nullable LocalSystem local, Instant now) {
        listed = Instant.MIN;
        tails.clear();
        // Somebody may have replaced a segment by an object with an older date.
        if (now.isBefore(searchedAnew) || !now.isBefore(searchedAnew.plus(EVERYTHING))) {
            searchedAnew = now;
            stops.values().forEach(ReplayStops::searchAgain);
        }
        Map<String, Long> seen = new HashMap<>();
        AtomicLong count = new AtomicLong();
        AtomicReference<Instant> newest = new AtomicReference<>(Instant.MIN);
        AtomicLong digest = new AtomicLong();
        List<Inventory> earlier = systems;
        systems = Inventory.ofListing(
                repository.store().list("").doOnNext(object -> {
                    count.incrementAndGet();
                    newest.accumulateAndGet(object.modified(), BinaryOperator.maxBy(Instant::compareTo));
                    if (object.modified().isAfter(newestObject)) {
                        Optional.ofNullable(ObjectNames.archivedSegment(object.name()))
                                .ifPresent(segment -> stops.values().forEach(search -> search.searchAgain(segment)));
                    }
                    digest.addAndGet(object.hashCode());
                    if (isRecord(object)) {
                        seen.put(object.name().value(), (long) object.hashCode());
                    }
                }),
                repository.objects(),
                (system, name) -> {});
        systems.forEach(system -> {
            earlier.stream()
                    .filter(one -> one.system().equals(system.system()))
                    .forEach(one ->
                            system.whole().verdicts().takeOver(one.whole().verdicts()));
            system.backups();
            system.segmentSize();
            system.rivalWal();
        });
        newestObject = Objects.requireNonNull(newest.get());

        isSmall = count.get() <= ONE_PAGE;
        hasNotice = seen.keySet().stream().anyMatch(name -> name.startsWith(LeavingNotice.PREFIX));
        listed = now;
        recordsListed = now;
        try {
            return outlook(repository, local, now);
        } finally {
            // The prefixes depend on which system is production.
            records = isSmall
                    ? digest.get()
                    : recordPrefixes().stream()
                            .flatMap(prefix -> seen.entrySet().stream()
                                    .filter(one -> one.getKey().startsWith(prefix)))
                            .mapToLong(Map.Entry::getValue)
                            .sum();
        }
    }

    /** Returns a number that changes with the objects after which everything must be listed. */
    private long records(Repository repository, Instant now) {
        Flux<StoredObject> objects = isSmall
                ? repository.store().list("").take(ONE_PAGE + 1)
                : Flux.fromIterable(recordPrefixes())
                        .transform(inTurn(repository.store()::list, 1))
                        .filter(RepeatedLook::isRecord);
        long digest = await(objects.reduce(0L, (sum, object) -> sum + object.hashCode()));
        recordsListed = now;
        return digest;
    }

    private static boolean isRecord(StoredObject object) {
        String name = object.name().value();
        return name.endsWith(".history")
                || Stream.of("/wal/", "/stream/", "/pack/", "/intent/", "/tde", "index/log/")
                        .noneMatch(name::contains);
    }

    private List<String> recordPrefixes() {
        List<String> prefixes =
                new ArrayList<>(List.of(Systems.ADMISSIONS, RehearsalName.WITHOUT_THE_JOURNAL, LeavingNotice.PREFIX));
        Optional.ofNullable(production)
                .filter(system -> systems.stream().noneMatch(one -> one.system().equals(system)))
                .ifPresent(system -> prefixes.add(system + "/"));
        for (Inventory one : systems) {
            SystemIdentifier system = one.system();
            if (system.equals(production)) {
                long newest =
                        one.histories().isEmpty() ? 1 : one.histories().last().number();
                prefixes.addAll(List.of(
                        ObjectNames.history(system, TimelineId.of(newest + 1)).value(),
                        system + "/damage/",
                        ObjectNames.rivalPrefix(system),
                        ObjectNames.abandonedPrefix(system),
                        ObjectNames.expiredWalPrefix(system),
                        ObjectNames.tombstonePrefix(system)));
                // A label begins with the day on which its backup began.
                Stream.concat(
                                Stream.of(listed, listed.plus(EVERYTHING)).map(time -> BackupLabel.of(time, 0)),
                                one.backups().stream()
                                        .filter(backup -> backup.state() == RootInfo.State.UNFINISHED)
                                        .map(RootInfo.Backup::label)
                                        .sorted(Comparator.reverseOrder())
                                        .limit(2))
                        .map(label ->
                                ObjectNames.backupPrefix(system) + label.value().substring(0, "yyyymmdd".length()))
                        .distinct()
                        .forEach(prefixes::add);
            }
        }
        return prefixes;
    }

    /** Returns the systems as the last look has found them. */
    public List<Inventory> systems(Repository repository) {
        return systems.stream()
                .map(system -> Optional.ofNullable(tails.get(system.system()))
                        .map(tail -> system.through(repository.objects(), tail.wal(), tail.size()))
                        .orElseGet(() -> system.through(repository.objects())))
                .toList();
    }

    private Outlook outlook(Repository repository, @Nullable LocalSystem local, Instant now) {
        Outlook outlook = Outlook.of(
                repository.objects(),
                systems(repository),
                local,
                now,
                system -> stops.computeIfAbsent(system, first -> new ReplayStops()));
        Production found = outlook.production();
        production = found.current() == null ? null : found.current().system();
        lastLocal = local;
        last = hasNotice ? outlook.withNoticeOf(repository) : outlook;
        return last;
    }
}
