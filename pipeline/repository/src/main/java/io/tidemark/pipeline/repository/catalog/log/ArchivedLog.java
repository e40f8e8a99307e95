package io.tidemark.pipeline.repository.catalog.log;

import static io.tidemark.sinks.InTurn.inTurn;
import static io.tidemark.sinks.SideBySide.sideBySideInOrder;
import static java.util.Objects.requireNonNull;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.postgres.wal.WalEnd;
import io.tidemark.pipeline.postgres.wal.WalReader;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.Systems;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.log.Inspections.Uninspected;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.segments.StoredSegments;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.catalog.text.UtcTime;
import io.tidemark.pipeline.repository.stage.SegmentRecords;
import io.tidemark.sinks.ObjectMissing;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Answers questions about the archived WAL of one system in one repository. It reads only as much as each question needs. */
public final class ArchivedLog {
    /** How many directories of segments are looked up in the index at the same time. */
    private static final int RUNS_AT_ONCE = 8;
    /** How many segments' facts are requested at the same time. */
    private static final int AT_ONCE = 16;
    /** How many segments are read as a whole at the same time. */
    private static final int READ_AT_ONCE = 2;

    private final SealedObjects objects;
    private final SystemIdentifier system;
    private final WalSegmentSize size;
    private final StoredSegments segments;
    private final LogIndex index;
    private final @Nullable ListedWal wal;
    private final Inspections inspections;
    private final Predicate<WalSegmentName> listed;
    private final Predicate<WalSegmentName> asked;
    private final LongPrepared prepared;
    private final NavigableMap<WalSegmentName, Throwable> unreadable = new ConcurrentSkipListMap<>();

    /** For a caller that has not listed the WAL. A search then lists the directories that the index describes. */
    public ArchivedLog(SealedObjects objects, SystemIdentifier system, WalSegmentSize size) {
        this(objects, new StoredSegments(objects, system).withUnfinished(size), size, null);
    }

    public ArchivedLog(SealedObjects objects, StoredSegments segments, WalSegmentSize size, @Nullable ListedWal wal) {
        this(objects, segments, size, wal, new LogIndex(objects, segments.system()));
    }

    private ArchivedLog(
            SealedObjects objects,
            StoredSegments segments,
            WalSegmentSize size,
            @Nullable ListedWal wal,
            LogIndex index) {
        this.wal = wal;
        this.objects = objects;
        this.system = segments.system();
        this.size = size;
        this.segments = segments;
        this.index = index;
        this.inspections = new Inspections(this, segments, Uninspected.READ);
        this.listed = any -> true;
        this.asked = any -> true;
        this.prepared = LongPrepared.NONE;
    }

    private ArchivedLog(
            ArchivedLog all,
            Uninspected uninspected,
            Predicate<WalSegmentName> listed,
            Predicate<WalSegmentName> asked,
            LongPrepared prepared) {
        this.prepared = prepared;
        this.listed = listed;
        this.asked = asked;
        this.objects = all.objects;
        this.system = all.system;
        this.size = all.size;
        this.segments = all.segments;
        this.index = all.index;
        this.wal = all.wal;
        this.inspections = new Inspections(this, segments, uninspected);
    }

    /** Returns a new log of the same WAL. It does not read again what another log of this system has read of the index. */
    public ArchivedLog withIndexOf(ArchivedLog other) {
        return new ArchivedLog(objects, segments, size, wal, other.index);
    }

    /** Returns the same log, whose searches skip segments that were never inspected instead of reading them. */
    public ArchivedLog ofInspected() {
        return new ArchivedLog(this, Uninspected.PASSED_OVER, listed, asked, prepared);
    }

    /** Returns the same log, whose searches also read the segments whose metadata has no seam. */
    public ArchivedLog withSeams() {
        return new ArchivedLog(this, Uninspected.READ_FOR_SEAMS, listed, asked, prepared);
    }

    /** Returns the same log, whose searches ask only for the segments that a listing has shown. */
    public ArchivedLog ofListed(Predicate<WalSegmentName> stored) {
        return new ArchivedLog(this, inspections.uninspected(), stored, asked, prepared);
    }

    /** Returns the same log, whose searches skip a segment that the index does not know, unless it passes the test. */
    public ArchivedLog asking(Predicate<WalSegmentName> unindexed) {
        return new ArchivedLog(this, inspections.uninspected(), listed, unindexed, prepared);
    }

    /**
     * Returns the same log, whose searches also read the segments that {@link LongPrepared} doubts. Blocks.
     *
     * @param ways the spans of each path, the oldest first
     */
    public ArchivedLog withLongPrepared(List<List<LogSpan>> ways) {
        return new ArchivedLog(this, inspections.uninspected(), listed, asked, LongPrepared.on(this, segments, ways));
    }

    /** Whether a search has skipped a segment that was never inspected. */
    public boolean hasPassedOver() {
        return inspections.hasPassedOver();
    }

    /**
     * Returns the log of one system in a repository; empty if the repository has no WAL of it.
     *
     * @param wanted null for the last system that has WAL, which after pg_upgrade is the new cluster
     */
    public static Mono<ArchivedLog> of(Repository repository, @Nullable SystemIdentifier wanted) {
        return Systems.of(repository.store())
                .filter(system -> wanted == null || system.equals(wanted))
                .transform(inTurn(system -> ofSystem(repository.objects(), system), 1))
                .takeLast(1)
                .next();
    }

    /** Takes the segment size from the first segment whose facts can be read. */
    private static Mono<ArchivedLog> ofSystem(SealedObjects objects, SystemIdentifier system) {
        return objects.names(ObjectNames.walPrefix(system))
                .filter(name -> ObjectNames.parse(name)
                        .filter(parsed -> parsed.original().walSegment() != null
                                && parsed.kind() != CatalogName.Kind.BACKUP_HISTORY)
                        .isPresent())
                .transform(inTurn(
                        name -> objects.facts(name)
                                .map(facts -> new ArchivedLog(objects, system, facts.segmentSize(name.value())))
                                .onErrorResume(ArchivedLog::isOneObjects, damaged -> Mono.empty()),
                        1))
                .next();
    }

    /** Lists the ends of the timelines; see {@link ListedWal#ends}. Blocks. */
    public ListedWal listEnds(@Nullable WalSegmentName near) {
        return ListedWal.ends(this, near);
    }

    public SealedObjects objects() {
        return objects;
    }

    /** Returns the segments for a caller that needs the metadata of many in a row; see {@link ListedMetadata}. */
    public StoredSegments indexedSegments() {
        return segments.with(new ListedMetadata(objects, system, index, ListedMetadata.Source.INDEX));
    }

    /** Does the same for a search, which has asked the index already. */
    public StoredSegments listedSegments() {
        return segments.with(new ListedMetadata(objects, system, index, ListedMetadata.Source.OBJECTS));
    }

    /** Emits the caller's listing of the WAL, or else one of a directory or of a group. */
    Mono<ListedWal> listing(TimelineId timeline, String within) {
        return wal != null ? Mono.just(wal) : index.listing(timeline, within);
    }

    LogIndex index() {
        return index;
    }

    public SystemIdentifier system() {
        return system;
    }

    public WalSegmentSize segmentSize() {
        return size;
    }

    /**
     * Returns the segments that may contain the answer, in the requested order. Missing segments are skipped. So are those that
     * cannot be read or decrypted, and {@link #unreadable} then names them.
     *
     * @param spans of one path through the timelines, in the requested order
     */
    public Flux<SegmentLog> search(List<LogSpan> spans, LogSpan.Order order, LogQuestion question) {
        boolean isLong = spans.stream().mapToLong(span -> span.count(size)).sum()
                > (long) RUNS_AT_ONCE * size.segmentsPerLogId();
        return Flux.fromIterable(spans)
                .transform(inTurn(span -> Flux.fromStream(() -> span.runs(size, order)), 1))
                .transform(sideBySideInOrder(run -> known(run, widened(question, run), isLong), RUNS_AT_ONCE, 1))
                .transform(inTurn(run -> segments(run, order, question), 1))
                .filter(found -> question.mayBeIn(found.facts()));
    }

    /** Searches a path from its beginning; see {@link #search}. */
    public Flux<SegmentLog> forwards(List<LogSpan> way, LogQuestion question) {
        return search(way, LogSpan.Order.OLDEST_FIRST, question);
    }

    /** @param way the spans of one path, the oldest first, which is searched from its end */
    public Flux<SegmentLog> backwards(List<LogSpan> way, LogQuestion question) {
        List<LogSpan> reversed = new ArrayList<>(way);
        Collections.reverse(reversed);
        return search(reversed, LogSpan.Order.NEWEST_FIRST, question);
    }

    private LogQuestion widened(LogQuestion question, LogSpan run) {
        return facts -> LongEnds.widened(question)
                .mayBeIn(prepared.marked(facts, run.last().end(size)));
    }

    private boolean mayAnswer(LogQuestion question, SegmentLog found) {
        return LongEnds.mayAnswer(
                question,
                found.with(prepared.marked(found.facts(), found.segment().end(size))));
    }

    private Mono<SegmentLog> withAllEnds(SegmentLog found) {
        return prepared.doubts(found.facts(), found.segment().end(size))
                ? inspections.anew(found.segment())
                : inspections.withLongEnds(found);
    }

    /** Returns empty if none of the directory's segments can contain the answer. */
    private Mono<KnownRun> known(LogSpan span, LogQuestion question, boolean isLong) {
        String run = span.first().run();
        return segments.haveFirstContents(span.names(size, LogSpan.Order.OLDEST_FIRST))
                ? KnownRun.of(this, span, question, isLong ? LogIndex.group(run) : run)
                : Mono.just(KnownRun.unknown(span));
    }

    private Flux<SegmentLog> segments(KnownRun run, LogSpan.Order order, LogQuestion question) {
        return Flux.fromStream(() -> run.span().names(size, order))
                .filter(segment -> {
                    SegmentLog known = run.log(segment, size);
                    return listed.test(segment)
                            && (known == null
                                    ? run.mayExist().test(segment) && asked.test(segment)
                                    : mayAnswer(question, known));
                })
                .transform(sideBySideInOrder(segment -> described(segment, run.log(segment, size)), AT_ONCE, 1))
                .transform(sideBySideInOrder(
                        described -> described
                                .whole
                                .filter(found -> mayAnswer(question, found))
                                .flatMap(this::withAllEnds)
                                .onErrorResume(ArchivedLog::isOneObjects, why -> passOver(described.segment, why)),
                        READ_AT_ONCE,
                        1));
    }

    /** A segment, and the way to its description, which may require reading the segment. */
    private record Described(WalSegmentName segment, Mono<SegmentLog> whole) {}

    /** Returns empty if the segment is missing. */
    private Mono<Described> described(WalSegmentName segment, @Nullable SegmentLog known) {
        return known != null
                        && inspections.isEnough(known.facts())
                        && known.facts().cut().stream().allMatch(LogFacts.Part.UNSEEN_ENDS::equals)
                ? Mono.just(new Described(segment, Mono.just(known)))
                : segments.find(segment)
                        .map(form -> new Described(segment, inspections.of(segment, form)))
                        .onErrorResume(ObjectMissing.class, missing -> Mono.empty())
                        .onErrorResume(ArchivedLog::isOneObjects, why -> passOver(segment, why));
    }

    private <T> Mono<T> passOver(WalSegmentName segment, Throwable why) {
        return Mono.fromRunnable(() -> unreadable.put(segment, why));
    }

    private static boolean isOneObjects(Throwable error) {
        return error instanceof KeysFailed || (Unreadable.isAboutOneObject(error) && !(error instanceof ObjectMissing));
    }

    /** Returns those of the {@link #unreadable} segments that the store does not deliver. */
    public Map<WalSegmentName, String> refused() {
        Map<WalSegmentName, String> reasons = unreadable();
        reasons.keySet().removeIf(segment -> !Unreadable.isRefused(requireNonNull(unreadable.get(segment))));
        return reasons;
    }

    /** Returns the segments that searches have skipped because their objects cannot be read, with the reasons. */
    public Map<WalSegmentName, String> unreadable() {
        Map<WalSegmentName, String> reasons = new TreeMap<>();
        unreadable.forEach((segment, why) -> reasons.put(segment, String.valueOf(why.getMessage())));
        return reasons;
    }

    /**
     * Returns the error for the first of these segments that a search has skipped; empty if it has skipped none. It is {@link
     * KeysFailed} if a key of pg_tde is missing, and {@link IntegrityFailed} otherwise.
     *
     * @param matters why the segment is needed, as the words after its name
     */
    public Optional<TidemarkException> firstUnreadable(Predicate<WalSegmentName> wanted, String matters, String hint) {
        return unreadable.entrySet().stream()
                .filter(one -> wanted.test(one.getKey()))
                .findFirst()
                .map(one -> {
                    String message = "WAL " + one.getKey() + " " + matters + " cannot be read: "
                            + one.getValue().getMessage();
                    return one.getValue() instanceof KeysFailed keys
                            ? new KeysFailed(
                                    keys.reason(),
                                    message,
                                    "bring back the key server, or say where the key is: cluster.<name>.tde.providers; "
                                            + hint,
                                    keys)
                            : new IntegrityFailed(message, hint, one.getValue());
                });
    }

    /**
     * Describes a segment, by its facts if possible, otherwise by reading its records. Fails with {@link ObjectMissing} if the
     * segment is missing.
     */
    public Mono<SegmentLog> of(WalSegmentName segment) {
        return segments.find(segment)
                .flatMap(form -> inspections.of(segment, form))
                .flatMap(inspections::withLongEnds);
    }

    /** Returns up to where the repository has the WAL of a segment, which may be unfinished. Empty if it is missing. */
    public Mono<Lsn> endOf(WalSegmentName segment) {
        return segments.find(segment)
                .flatMap(form -> form.isUnfinished()
                        ? records(segment, record -> {}).map(WalEnd::at).defaultIfEmpty(segment.end(size))
                        : Mono.just(segment.end(size)))
                .onErrorComplete(ObjectMissing.class);
    }

    /**
     * Reads all records that begin in a segment.
     *
     * @return where and why the records end too early; empty if they do not
     */
    public Mono<WalEnd> records(WalSegmentName segment, Consumer<WalRecord> records) {
        return records(segment, records, file -> false);
    }

    /** @param movedCatalogs as for {@link WalReader} */
    public Mono<WalEnd> records(WalSegmentName segment, Consumer<WalRecord> records, LongPredicate movedCatalogs) {
        return new SegmentRecords(segment, size, TimelineHistory.assumed(segment.timeline()), WalReader.MAIN_DATA_BYTES)
                .read(segments.contentFrom(segment, size), records, movedCatalogs);
    }

    /** Does the same, but a segment that cannot be read or decrypted is no error: {@link #unreadable} then names it. */
    public Mono<WalEnd> recordsIfReadable(
            WalSegmentName segment, Consumer<WalRecord> records, LongPredicate movedCatalogs) {
        return records(segment, records, movedCatalogs)
                .onErrorResume(ArchivedLog::isOneObjects, why -> passOver(segment, why));
    }

    static Instant archived(WalSegmentName segment, Facts facts) {
        return facts.text("written")
                .map(UtcTime::parse)
                .orElseThrow(() -> new IntegrityFailed(segment + " does not say when it was archived"));
    }
}
