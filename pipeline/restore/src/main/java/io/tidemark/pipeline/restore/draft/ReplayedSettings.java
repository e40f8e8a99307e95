package io.tidemark.pipeline.restore.draft;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.sinks.SideBySide.sideBySide;

import io.tidemark.crypto.CryptoException;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.base.file.WholeFile;
import io.tidemark.pipeline.keys.tde.replay.KeyChanges;
import io.tidemark.pipeline.postgres.PgControl;
import io.tidemark.pipeline.postgres.StandbySettings;
import io.tidemark.pipeline.postgres.wal.Seam;
import io.tidemark.pipeline.postgres.wal.SegmentCheck;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.postgres.wal.WalEnd;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.postgres.wal.log.LogInspector;
import io.tidemark.pipeline.repository.catalog.log.LogFactsField;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.SegmentForm;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.segments.StoredSegments;
import io.tidemark.pipeline.repository.catalog.server.ParameterChanges;
import io.tidemark.pipeline.repository.catalog.stops.MinimalWal;
import io.tidemark.pipeline.repository.stage.Buffers;
import io.tidemark.pipeline.repository.stage.CheckWal;
import io.tidemark.pipeline.restore.log.ReplayedLog;
import io.tidemark.sinks.StoreException;
import io.tidemark.sinks.StoreUnavailable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Finds the highest values of the settings that the replay of the WAL needs, such as {@code max_connections}, and the first
 * damaged record.
 *
 * <p>The facts that are stored with each segment tell this, and reading them takes a few KiB. Segments that were archived by an
 * early version of Tidemark do not have these facts. The first of them are read completely, and the plan says how many others
 * there are.
 */
public final class ReplayedSettings {
    /** Requests that are sent to the store at the same time. */
    private static final int AT_ONCE = 16;
    /** How many segments are read completely: 1 GiB of WAL, if segments have their usual size. */
    private static final int MOST_READ = 64;
    /**
     * How many segments are asked for their facts: 128 GiB of WAL, if segments have their usual size. Each that is not indexed takes two
     * short requests, and the user waits for the plan.
     */
    private static final long MOST_ASKED = 8192;

    private final Draft draft;
    private final WalSegmentSize size;
    private final ReplayedLog replayed;
    private final StoredSegments stored;
    private final AtomicBoolean tde = new AtomicBoolean();
    private final Map<Long, String> tablespaces = new ConcurrentHashMap<>();
    private final AtomicLong read = new AtomicLong();
    private final AtomicLong unknown = new AtomicLong();
    private final AtomicReference<@Nullable Lsn> damage = new AtomicReference<>();

    public ReplayedSettings(Draft draft) {
        this.draft = draft;
        this.size = draft.segmentSize();
        this.replayed = draft.log();
        this.stored = replayed.indexed();
    }

    /**
     * What the WAL needs.
     *
     * @param unknown how many segments do not tell it
     * @param damage where the first damaged record or {@link MinimalWal} begins, as far as the segments tell it; null if there is none
     */
    public record Found(
            StandbySettings highest, long unknown, @Nullable Lsn damage) {

        /**
         * Returns the highest values of these and of the clusters that lie in the place of the restore, because their last WAL
         * may be replayed too. Blocks.
         */
        public Found orHigherIn(List<Path> clusters, StandbySettings inTheirWal) {
            StandbySettings all = highest.or(inTheirWal);
            for (Path cluster : clusters) {
                Path file = cluster.resolve(PgControl.PATH);
                try {
                    all = all.or(
                            PgControl.standbySettings(ByteBuffer.wrap(WholeFile.SMALL.bytes(file)), file.toString()));
                } catch (IOException | TidemarkException e) {
                    // the cluster is half restored or damaged: only the archived WAL counts
                }
            }
            return new Found(all, unknown, damage);
        }
    }

    /**
     * Reads the facts of all segments that recovery replays. One use.
     *
     * @param control the backup's {@code pg_control}, which has the values at the time of the backup
     */
    public Found find(Mono<byte[]> control) {
        // Without the file, the restore reads all files from another repository, or fails itself.
        StandbySettings atBackup =
                await(control.map(file -> PgControl.standbySettings(ByteBuffer.wrap(file), "pg_control of the backup"))
                        .onErrorReturn(Unreadable::isFromRepository, StandbySettings.NONE));
        try {
            StandbySettings highest = await(segments()
                    .take(MOST_ASKED)
                    .filter(segment -> !draft.system().unarchived().has(segment))
                    .transform(sideBySide(this::of, AT_ONCE, 1))
                    .reduce(atBackup, StandbySettings::or));
            return new Found(highest, unknown.get() + notAsked(), damage.get());
        } catch (StoreException | TidemarkException | CryptoException unreadable) {
            return new Found(atBackup, draft.wal().segments(), null);
        }
    }

    private Lsn first() {
        return draft.backup().redo().alignedDown(size.bytes());
    }

    private Lsn end() {
        return draft.until().isBefore(draft.end()) ? draft.until() : draft.end();
    }

    private long notAsked() {
        long all = (end().distanceFrom(first()) + size.bytes() - 1) / size.bytes();
        return Math.max(0, all - MOST_ASKED);
    }

    private Flux<WalSegmentName> segments() {
        return Flux.generate(this::first, (start, sink) -> {
            if (start.isBefore(end())) {
                sink.next(draft.path().segmentAt(start, size));
            } else {
                sink.complete();
            }
            return start.plus(size.bytes());
        });
    }

    private Mono<StandbySettings> of(WalSegmentName segment) {
        return stored.find(segment)
                .doOnNext(form -> note(form.facts()))
                .flatMap(form -> Mono.justOrEmpty(ParameterChanges.of(form.facts()))
                        .switchIfEmpty(Mono.defer(
                                () -> form.isEncrypted() || form.isUnfinished() || read.getAndIncrement() < MOST_READ
                                        ? read(segment, form)
                                        : Mono.empty())))
                .singleOptional()
                .delayUntil(found ->
                        found.map(one -> !one.equals(StandbySettings.NONE)).orElse(read.get() <= MOST_READ)
                                ? readLevel(segment)
                                : Mono.empty())
                .flatMap(Mono::justOrEmpty)
                .onErrorResume(ReplayedSettings::isSkipped, why -> Mono.empty())
                .switchIfEmpty(Mono.fromSupplier(() -> {
                    unknown.incrementAndGet();
                    return StandbySettings.NONE;
                }));
    }

    /** Returns whether {@link #find} has come across a record of pg_tde. */
    public boolean hasSeenPgTde() {
        return tde.get();
    }

    /** Returns the locations of the tablespaces that the segments of {@link #find} create, by OID. */
    public Map<Long, String> createdTablespaces() {
        return Map.copyOf(tablespaces);
    }

    private boolean isReplayed(Lsn record) {
        return !record.isBefore(draft.backup().redo()) && record.isBefore(end());
    }

    private void note(Facts facts) {
        if (KeyChanges.firstRecord(facts).isPresent()) {
            tde.set(true);
        }
        note(LogFactsField.atLeast(facts).orElse(LogFacts.NONE));
    }

    private void note(LogFacts log) {
        for (LogFacts.TablespaceChange change : log.tablespaceChanges()) {
            String location = change.location();
            if (location != null && isReplayed(change.lsn())) {
                tablespaces.put(change.tablespace(), location);
            }
        }
        log.damage().forEach(this::endsAt);
    }

    private void endsAt(Lsn record) {
        if (isReplayed(record)) {
            damage.accumulateAndGet(record, (one, other) -> one == null || other.isBefore(one) ? other : one);
        }
    }

    private Mono<WalEnd> readLevel(WalSegmentName segment) {
        return replayed.records(segment, record -> {
            if (MinimalWal.beginsWith(record)) {
                endsAt(record.start().lsn());
            }
        });
    }

    /** Returns whether recovery would end at a record before this position. One use. */
    boolean endsBefore(Lsn position) {
        awaitDone(segments()
                .takeWhile(segment -> segment.start(size).isBefore(position))
                .transform(sideBySide(this::of, AT_ONCE, 1)));
        Lsn first = damage.get();
        return first != null && first.isBefore(position);
    }

    private Mono<StandbySettings> read(WalSegmentName segment, SegmentForm form) {
        LogInspector inspector = new LogInspector();
        CheckWal check = new CheckWal(SegmentCheck.ofServer(
                segment,
                form.extent(),
                draft.system().system().value(),
                TimelineHistory.assumed(segment.timeline()),
                0,
                inspector));
        return Buffers.drained(check.apply(stored.content(segment, size)))
                .then(check.report())
                .doOnNext(report -> {
                    // No metadata has told the plan of a break before such a segment.
                    Optional.ofNullable(report.seam())
                            .filter(Seam::beginsAnew)
                            .map(Seam::start)
                            .ifPresent(this::endsAt);
                    if (form.isUnfinished()) {
                        // The metadata of an unfinished segment says nothing about its records.
                        tde.compareAndSet(/* expectedValue= */ false, report.tdeFrom() != null);
                        note(inspector.facts(report.badRecords()));
                    }
                })
                .flatMap(report -> Mono.justOrEmpty(ParameterChanges.of(report)));
    }

    /**
     * Returns whether the plan goes on without this segment. If it is damaged, other checks report it, or recovery finds it.
     */
    static boolean isSkipped(Throwable error) {
        return Unreadable.isFromRepository(error) && !(error instanceof StoreUnavailable);
    }
}
