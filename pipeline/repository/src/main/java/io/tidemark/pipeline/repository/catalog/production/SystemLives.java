package io.tidemark.pipeline.repository.catalog.production;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.Systems;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.log.LogFactsField;
import io.tidemark.pipeline.repository.catalog.manifest.BackupOrigin;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.recovery.WalTimes;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.catalog.spans.SegmentRuns;
import io.tidemark.pipeline.repository.catalog.view.WalView;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.ObjectName;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Reads the {@link SystemLife} of the systems in one repository. */
public final class SystemLives {
    /** So many segments are searched for the first transaction of a system. */
    private static final long SEARCHED_SEGMENTS = 64;

    private final SealedObjects objects;
    private final List<Inventory> inventories;
    private final Map<SystemIdentifier, List<ObjectName>> admissions;

    public SystemLives(SealedObjects objects, List<Inventory> inventories) {
        this.objects = objects;
        this.inventories = inventories.stream().filter(one -> !one.isEmpty()).toList();
        this.admissions = await(Systems.admissions(objects));
    }

    /** Lists a whole repository. */
    public static SystemLives of(Repository repository) {
        return new SystemLives(repository.objects(), Inventory.all(repository));
    }

    /** Returns production as this repository and the data directory show it. */
    public Production production(@Nullable LocalSystem local) {
        return Production.of(toChoose(List.of(this), local), local);
    }

    /** Returns the lives here. If all repositories together have only one system, there is nothing to choose, and no WAL is read for its dates. */
    public List<SystemLife> toChoose(List<SystemLives> repositories, @Nullable LocalSystem local) {
        Set<SystemIdentifier> all = new HashSet<>();
        Optional.ofNullable(local).map(LocalSystem::system).ifPresent(all::add);
        for (SystemLives one : repositories) {
            all.addAll(one.admissions.keySet());
            one.inventories.forEach(system -> all.add(system.system()));
        }
        return all.size() > 1
                ? read()
                : inventories.stream().map(SystemLives::ofBackups).toList();
    }

    /** Returns all lives with their dates. A system may occur twice; {@link Production} joins them. */
    public List<SystemLife> read() {
        List<SystemLife> lives = new ArrayList<>();
        inventories.forEach(system -> lives.add(withWal(ofBackups(system), system)));
        admissions.forEach((system, names) -> {
            // An object that cannot be decrypted confirms nothing, because anybody may have put it there.
            List<Instant> times = awaitList(Flux.fromIterable(names)
                    .transform(inTurn(
                            name -> objects.verified(name)
                                    .flatMap(facts -> Mono.justOrEmpty(WalTimes.written(facts)))
                                    .onErrorComplete(
                                            why -> why instanceof AccessRefused || Unreadable.isAboutOneObject(why)),
                            1)));
            if (!times.isEmpty()) {
                lives.add(SystemLife.unused(system, 0, times));
            }
        });
        return lives;
    }

    private static SystemLife ofBackups(Inventory system) {
        List<Instant> starts = new ArrayList<>();
        List<Instant> ofPrimary = new ArrayList<>();
        List<Lsn> redos = new ArrayList<>();
        List<Lsn> stops = new ArrayList<>();
        int postgres = 0;
        for (RootInfo.Backup backup : system.backups()) {
            Header header = backup.header();
            if (header != null) {
                postgres = redos.isEmpty() ? header.cluster().postgres() : postgres;
                starts.add(header.start().time());
                redos.add(header.redo());
                stops.add(header.stop().lsn());
                // A standby or a stopped copy of a system may still be backed up after its end.
                if (header.origin() == BackupOrigin.PRIMARY) {
                    ofPrimary.add(header.stop().time());
                }
            } else if (backup.state() == RootInfo.State.UNREADABLE) {
                starts.add(backup.label().time());
            }
        }
        SystemLife.Stored stored = starts.isEmpty()
                ? null
                : new SystemLife.Stored(
                        Collections.min(starts),
                        ofPrimary.isEmpty() ? Collections.min(starts) : Collections.max(ofPrimary),
                        redos.isEmpty() ? Lsn.INVALID : Collections.min(redos),
                        stops.isEmpty() ? LogSpan.END : Collections.max(stops));
        return new SystemLife(system.system(), postgres, stored, starts.size(), ofPrimary, List.of());
    }

    private static SystemLife withWal(SystemLife life, Inventory system) {
        WalSegmentSize size = system.segmentSize();
        if (size == null) {
            return life;
        }
        SegmentRuns wal = new WalView(system).model(size).timelines().wal();
        WalTimes times = new WalTimes(system.log(size));
        // Try several segments, because the first may be corrupt.
        for (WalSegmentName segment : wal.names(size).limit(3).toList()) {
            Facts first = times.facts(segment).orElse(null);
            Instant from = first == null
                    ? null
                    : LogFactsField.atLeast(first)
                            .map(LogFacts::ends)
                            .map(LogFacts.Ends::from)
                            .or(() -> times.firstTransaction(beginning(wal, segment, size)))
                            .or(() -> WalTimes.written(first))
                            .orElse(null);
            if (first != null && from != null) {
                Instant known = life.stored() == null
                        ? from
                        : Collections.max(List.of(from, life.stored().until()));
                return life.and(new SystemLife(
                        life.system(),
                        (int) first.whole("postgres").orElse(0),
                        new SystemLife.Stored(
                                from, lastCommit(system, wal, times, known), segment.start(size), segment.start(size)),
                        0,
                        List.of(),
                        List.of()));
            }
        }
        return life;
    }

    /** The first segments may have no commit. The time of their archiving is no beginning, because they may have waited for hours. */
    private static List<LogSpan> beginning(SegmentRuns wal, WalSegmentName first, WalSegmentSize size) {
        Lsn from = first.start(size);
        return LogSpan.between(
                wal.spans(first.timeline(), size), from, from.plus(SEARCHED_SEGMENTS * size.bytes()), size);
    }

    /** Returns the last commit on any timeline that is not abandoned, or {@code known} if that is later. */
    private static Instant lastCommit(Inventory system, SegmentRuns wal, WalTimes times, Instant known) {
        Instant last = known;
        for (TimelineId timeline : wal.timelines().descendingSet()) {
            LogSpan span = wal.extent(timeline).orElseThrow();
            if (system.marks().abandoned().contains(timeline)) {
                continue;
            }
            Optional<Instant> written = times.facts(span.last()).flatMap(WalTimes::written);
            if (written.map(last::isBefore).orElse(true)) {
                Optional<Instant> commit =
                        times.lastCommit(wal.spans(timeline, times.log().segmentSize()));
                // WAL that cannot be decrypted may hold commits.
                last = written.filter(time -> times.log().unreadable().containsKey(span.last()))
                        .or(() -> commit)
                        .filter(last::isBefore)
                        .orElse(last);
            }
        }
        return last;
    }
}
