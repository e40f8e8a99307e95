package io.tidemark.pipeline.keys.tde.replay;

import static io.tidemark.sinks.InTurn.inTurn;
import static io.tidemark.sinks.SideBySide.sideBySideInOrder;

import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.crypto.tde.keys.ProviderFile;
import io.tidemark.pipeline.postgres.wal.RmgrId;
import io.tidemark.pipeline.postgres.wal.SegmentCheck;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.postgres.wal.WalEnd;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import io.tidemark.pipeline.postgres.wal.rmgr.MainData;
import io.tidemark.pipeline.postgres.wal.rmgr.TdeData;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.sealed.SegmentForm;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.segments.StoredSegments;
import io.tidemark.pipeline.repository.catalog.segments.WalState;
import io.tidemark.pipeline.repository.catalog.view.WalView;
import io.tidemark.pipeline.repository.stage.Buffers;
import io.tidemark.pipeline.repository.stage.CheckWal;
import io.tidemark.pipeline.repository.stage.SegmentRecords;
import io.tidemark.sinks.ObjectMissing;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Finds the principal keys and key providers that the replay of WAL will need. pg_tde fetches each key that a rotation names,
 * and recovery ends at the first one that is not available. Therefore a restore checks this first.
 *
 * <p>Usually the facts of the segments are enough, which are a few KiB each. If they are not, the segment itself is read.
 */
public final class KeysOfReplay {
    /** How many requests are sent to the store at the same time. */
    private static final int AT_ONCE = 16;
    /** Longer than the main data of any record of pg_tde. */
    private static final int MAIN_DATA_BYTES = 1 << 12;
    /** How many unreadable segments are listed in a message. */
    private static final int MOST_UNREAD = 20;

    private final StoredSegments stored;
    private final WalSegmentSize size;
    private final @Nullable Unarchived unarchived;

    /** Segments that recovery replays, although the repository does not have them. */
    public interface Unarchived {
        boolean has(WalSegmentName segment);

        /** Emits the decrypted content of a segment, which may end anywhere. The buffers are given. */
        Flux<ByteBuf> content(WalSegmentName segment);
    }

    public KeysOfReplay(SealedObjects objects, SystemIdentifier system, WalSegmentSize size) {
        this(WalView.archived(objects, system), size, null);
    }

    public KeysOfReplay(StoredSegments stored, WalSegmentSize size, @Nullable Unarchived unarchived) {
        this.stored = stored;
        this.size = size;
        this.unarchived = unarchived;
    }

    /**
     * Returns the changes in a part of the log. Segments that cannot be read are part of the result. Fails if the repository
     * cannot be read.
     *
     * @param history of the timeline that recovery goes to
     * @param from the redo position
     * @param end position after the last record that may be replayed; if the target is a time or a name, the end of the
     *     existing WAL
     */
    public Mono<ReplayedKeys> between(TimelineHistory history, Lsn from, Lsn end) {
        return segments(history, from, end)
                .transform(sideBySideInOrder(segment -> changes(segment, history), AT_ONCE, 1))
                .collect(() -> new Collected(from, end), Collected::add)
                .map(Collected::result);
    }

    /**
     * Returns the key providers that some of the changes write, by the positions of their records. The facts of a segment do not have
     * their options, so these few segments are read. A provider that cannot be read is left out.
     */
    public Mono<Map<Lsn, ProviderFile.Provider>> providers(TimelineHistory history, List<KeyChange> changes) {
        return Mono.defer(() -> {
            Map<Lsn, ProviderFile.Provider> written = new TreeMap<>();
            return Flux.fromIterable(changes)
                    .filter(change -> change.what() == KeyChange.What.WRITE_PROVIDER)
                    .map(change -> fileOf(history, change.lsn().alignedDown(size.bytes())))
                    .distinct()
                    .transform(inTurn(
                            segment -> records(
                                            segment,
                                            history,
                                            record -> provider(record)
                                                    .ifPresent(found -> written.put(
                                                            record.start().lsn(), found)))
                                    .onErrorComplete(Unreadable::isDamagedOrWithoutKey),
                            1))
                    .then(Mono.just(written));
        });
    }

    private static Optional<ProviderFile.Provider> provider(WalRecord record) {
        if (!record.resourceManager().equals(RmgrId.TDE)
                || !(MainData.of(record) instanceof TdeData.WriteKeyProvider)) {
            return Optional.empty();
        }
        ByteBuffer data = record.mainData();
        return ProviderFile.readUndamaged(
                        data.slice(data.limit() - ProviderFile.RECORD_BYTES, ProviderFile.RECORD_BYTES))
                .providers()
                .stream()
                .findFirst();
    }

    /** Returns the segments that recovery will read. */
    private Flux<WalSegmentName> segments(TimelineHistory history, Lsn from, Lsn end) {
        return Flux.generate(() -> from.alignedDown(size.bytes()), (start, sink) -> {
            if (start.isBefore(end)) {
                sink.next(fileOf(history, start));
            } else {
                sink.complete();
            }
            return start.plus(size.bytes());
        });
    }

    /**
     * Returns the file that recovery reads for a segment. If a timeline ends within the segment, that is the file of the next
     * timeline, which begins with a copy of the older one's bytes.
     */
    private WalSegmentName fileOf(TimelineHistory history, Lsn start) {
        return WalSegmentName.of(history.ownerOf(start.plus(size.bytes() - 1L)), start, size);
    }

    private Mono<OneSegment> changes(WalSegmentName segment, TimelineHistory history) {
        OneSegment found = new OneSegment(segment);
        Mono<?> reading = unarchived != null && unarchived.has(segment)
                ? read(found, history)
                : stored.find(segment)
                        .flatMap(form -> {
                            String state = form.facts().text("state").orElse("");
                            found.encrypted = !state.isEmpty() && !state.equals(WalState.PLAIN.toString());
                            KeyChanges.firstRecord(form.facts()).ifPresent(found.records::add);
                            // An encrypted segment has no facts about keys, and neither has one of an early version.
                            return Mono.justOrEmpty(KeyChanges.of(form.facts()))
                                    .switchIfEmpty(Mono.defer(() -> checked(found, form, history)));
                        })
                        .doOnNext(keys -> keys.changes().forEach(found::add))
                        .filter(keys -> keys.extent() == KeyChanges.Extent.SOME)
                        .flatMap(keys -> read(found, history));
        return reading.onErrorResume(
                        Unreadable::isDamagedOrWithoutKey, why -> Mono.fromRunnable(() -> found.unread = true))
                .thenReturn(found);
    }

    private Mono<KeyChanges> checked(OneSegment found, SegmentForm form, TimelineHistory history) {
        CheckWal check = new CheckWal(
                new SegmentCheck(found.segment, form.extent(), stored.system().value(), history));
        return Buffers.drained(check.apply(file(found.segment)))
                .then(check.report())
                .doOnNext(report -> Optional.ofNullable(report.tdeFrom()).ifPresent(found.records::add))
                .map(KeyChanges::of);
    }

    /** Reads the changes that begin in this segment from the WAL. The last record may continue in the next segment. */
    private Mono<WalEnd> read(OneSegment found, TimelineHistory history) {
        return records(found.segment, history, record -> {
            if (record.resourceManager().equals(RmgrId.TDE) && found.records.isEmpty()) {
                found.records.add(record.start().lsn());
            }
            KeyChange.of(record).ifPresent(found::add);
        });
    }

    private Mono<WalEnd> records(WalSegmentName segment, TimelineHistory history, Consumer<WalRecord> records) {
        Flux<ByteBuf> content = file(segment)
                .concatWith(file(fileOf(history, segment.end(size))).onErrorComplete(ObjectMissing.class));
        return new SegmentRecords(segment, size, history, MAIN_DATA_BYTES).read(content, records);
    }

    private Flux<ByteBuf> file(WalSegmentName segment) {
        return unarchived != null && unarchived.has(segment)
                ? unarchived.content(segment)
                : stored.content(segment, size);
    }

    /** The result for one segment. */
    private static final class OneSegment {
        private final WalSegmentName segment;
        private final SortedMap<Lsn, KeyChange> changes = new TreeMap<>();
        /** Where some records of pg_tde begin, the first one among them. */
        private final SortedSet<Lsn> records = new TreeSet<>();

        private boolean encrypted;
        private boolean unread;

        OneSegment(WalSegmentName segment) {
            this.segment = segment;
        }

        void add(KeyChange change) {
            changes.put(change.lsn(), change);
            records.add(change.lsn());
        }
    }

    private static final class Collected {
        private final Lsn from;
        private final Lsn end;
        private final List<KeyChange> changes = new ArrayList<>();
        private final List<WalSegmentName> unread = new ArrayList<>();
        private @Nullable WalSegmentName encrypted;
        private @Nullable Lsn firstRecord;

        Collected(Lsn from, Lsn end) {
            this.from = from;
            this.end = end;
        }

        void add(OneSegment found) {
            if (encrypted == null && found.encrypted) {
                encrypted = found.segment;
            }
            if (firstRecord == null) {
                firstRecord = found.records.stream()
                        .filter(this::isReplayed)
                        .findFirst()
                        .orElse(null);
            }
            if (!found.unread) {
                found.changes.values().stream()
                        .filter(change -> isReplayed(change.lsn()))
                        .forEach(changes::add);
            } else if (unread.size() < MOST_UNREAD) {
                unread.add(found.segment);
            }
        }

        private boolean isReplayed(Lsn lsn) {
            return !lsn.isBefore(from) && lsn.isBefore(end);
        }

        ReplayedKeys result() {
            return new ReplayedKeys(changes, unread, encrypted, firstRecord);
        }
    }
}
