package io.tidemark.pipeline.repository.catalog.log;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.pieces.PieceNames;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.PutReceipt;
import io.tidemark.pipeline.repository.catalog.sealed.SealedBody;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.spans.StreamedWal;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.StoredObject;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The index of a system's log. It is a cache with one object for each directory of segments, one for each 256 directories, and
 * one for each segment that had to be read. An object that cannot be read counts as missing.
 *
 * <p>Each instance caches the listings and objects that it reads. To see later changes in the store, make a new instance.
 */
final class LogIndex {
    /** So many hexadecimal digits of their names are the same for 256 directories. */
    private static final int GROUP_DIGITS = 14;

    private static final int MAX_BYTES = 64 << 20;
    private static final int COMPRESSION_LEVEL = 3;

    private final SealedObjects objects;
    private final SystemIdentifier system;
    private final String root;
    private final Map<String, Mono<ListedWal>> listings = new ConcurrentHashMap<>();
    private final LatestAnswers<Map<ObjectName, StoredObject>> directories = new LatestAnswers<>();
    private final LatestAnswers<Map<WalSegmentName, IndexLine>> runs = new LatestAnswers<>();
    private final Mono<StreamedWal> streamed;
    private final Map<TimelineId, Mono<Contents>> contents = new ConcurrentHashMap<>();
    private final Map<String, Mono<GroupLog>> groups = new ConcurrentHashMap<>();

    /**
     * The objects of the index for one timeline.
     *
     * @param runs for each directory, the object that describes the most segments
     * @param groups for each group of 256 directories, the object that describes the most segments
     */
    record Contents(TreeMap<String, Counted> runs, TreeMap<String, Counted> groups) {}

    /** @param count how many segments the object describes, or more if it has replaced a larger one. The highest number is used */
    record Counted(ObjectName name, int count) {}

    LogIndex(SealedObjects objects, SystemIdentifier system) {
        this.system = system;
        this.streamed = Flux.defer(new PieceNames(objects.store(), system)::pieces)
                .collect(StreamedWal::new, StreamedWal::add)
                .onErrorReturn(AccessRefused.class, new StreamedWal())
                .cache();
        this.objects = objects;
        this.root = "log/" + LogFacts.INSPECTOR + "/" + system + "/";
    }

    static String group(String run) {
        return run.substring(0, GROUP_DIGITS);
    }

    /**
     * Emits a listing of the WAL, which is made only once. Pieces are deleted after their segment was archived, so they are listed first.
     *
     * @param within the name of a directory, or of a group
     */
    Mono<ListedWal> listing(TimelineId timeline, String within) {
        return listings.computeIfAbsent(
                ObjectNames.walPrefix(system, timeline) + within,
                prefix -> streamed.flatMap(pieces -> ListedWal.of(objects.store(), List.of(prefix), pieces))
                        .cache());
    }

    /** Emits those lines of one directory whose objects are still the same. */
    Mono<Map<WalSegmentName, IndexLine>> current(
            Map<WalSegmentName, IndexLine> lines, WalSegmentName any, ListedWal wal) {
        if (lines.isEmpty() || WalVersions.of(lines.values()) == wal.versions().of(any.run())) {
            return Mono.just(lines);
        }
        return objectsBeside(any).map(found -> {
            Map<WalSegmentName, IndexLine> same = new TreeMap<>(lines);
            same.values()
                    .removeIf(line -> !line.describes(
                            found.get(ObjectNames.segment(system, line.log().segment()))));
            return same;
        });
    }

    /** Emits the objects in the directory of a segment. */
    Mono<Map<ObjectName, StoredObject>> objectsBeside(WalSegmentName segment) {
        return directories.of(
                segment.run(),
                objects.list(ObjectNames.runPrefix(system, segment)).collectMap(StoredObject::name));
    }

    /** Fails with {@link AccessRefused} if this identity may not read the index. That takes one request. */
    Mono<Void> requireAccess() {
        return objects.exactly()
                .facts(ObjectNames.index(root + "none"))
                .then()
                .onErrorComplete(Unreadable::isAboutOneObject);
    }

    /** Returns the index of a timeline, which is listed only once. */
    Mono<Contents> of(TimelineId timeline) {
        return contents.computeIfAbsent(
                timeline,
                wanted -> Mono.zip(counted("runs/" + wanted), counted("groups/" + wanted), Contents::new)
                        .cache());
    }

    private Mono<TreeMap<String, Counted>> counted(String prefix) {
        return objects.names(ObjectNames.index(root + prefix).value())
                .collect(TreeMap<String, Counted>::new, LogIndex::add)
                .onErrorResume(AccessRefused.class, refused -> Mono.fromSupplier(TreeMap::new));
    }

    private static void add(TreeMap<String, Counted> all, ObjectName name) {
        String file = name.value().substring(name.value().lastIndexOf('/') + 1);
        int dot = file.indexOf('.');
        if (dot > 0 && file.substring(dot + 1).matches("[0-9]{1,9}")) {
            Counted found = new Counted(name, Integer.parseInt(file.substring(dot + 1)));
            all.merge(file.substring(0, dot), found, (a, b) -> a.count() >= b.count() ? a : b);
        }
    }

    /** Returns the description of 256 directories, or {@link GroupLog#NONE} if the index has none. Reads it only once. */
    Mono<GroupLog> group(Contents known, String group) {
        Counted object = known.groups().get(group);
        return object == null
                ? Mono.just(GroupLog.NONE)
                : groups.computeIfAbsent(
                        group,
                        wanted -> read(object.name(), text -> GroupLog.parse(group, text))
                                .defaultIfEmpty(GroupLog.NONE)
                                .cache());
    }

    /**
     * Returns the descriptions of one directory's segments, with shortened lists; empty if the index does not know the
     * directory.
     */
    Mono<Map<WalSegmentName, IndexLine>> lines(Contents known, String run) {
        return Mono.justOrEmpty(known.runs().get(run))
                .flatMap(object -> runs.of(
                        object.name().value(),
                        read(object.name(), IndexText::segments).map(segments -> {
                            Map<WalSegmentName, IndexLine> byName = new TreeMap<>();
                            segments.forEach(line -> byName.put(line.log().segment(), line));
                            return byName;
                        })));
    }

    /**
     * Returns what was found when a segment was read; empty if it never was.
     *
     * @param archived from the segment's own metadata. It tells the segment from an earlier one of the same name
     */
    Mono<LogFacts> segment(WalSegmentName segment, Instant archived) {
        return read(one(segment), IndexText::segments)
                .flatMapIterable(lines -> lines)
                .map(IndexLine::log)
                .filter(known -> known.archived().equals(archived))
                .map(SegmentLog::facts)
                .next();
    }

    Mono<Void> keep(SegmentLog segment) {
        ObjectName name = one(segment.segment());
        Mono<PutReceipt> put =
                Mono.defer(() -> put(name, IndexText.ofSegments(List.of(new IndexLine(segment))), segment.archived()));
        // A user who may only read gets the same answer, but the next question takes as long again.
        return put.ofType(PutReceipt.Conflict.class)
                .flatMap(stale -> objects.forget(name).then(put))
                .then()
                .onErrorComplete();
    }

    /**
     * @param segments all segments of the directory, in order
     * @param before the object that this one replaces
     */
    Mono<Void> keepRun(String run, List<IndexLine> segments, @Nullable Counted before) {
        int most = Math.max(4, 8192 / segments.size());
        List<IndexLine> shortened =
                segments.stream().map(one -> one.shortened(most)).toList();
        return put(
                        next("runs/" + run, segments.size(), before),
                        IndexText.ofSegments(shortened),
                        segments.get(segments.size() - 1).log().archived())
                .then(forget(before));
    }

    Mono<Void> keepGroup(String group, List<RunLog> all, @Nullable Counted before) {
        int segments = all.stream().mapToInt(RunLog::segments).sum();
        return put(next("groups/" + group, segments, before), GroupLog.text(group, all), Instant.EPOCH)
                .then(forget(before));
    }

    private ObjectName next(String path, int segments, @Nullable Counted before) {
        return ObjectNames.index(root + path + "." + Math.max(segments, before == null ? 0 : before.count() + 1));
    }

    private Mono<Void> forget(@Nullable Counted replaced) {
        return replaced == null ? Mono.empty() : objects.forget(replaced.name());
    }

    private ObjectName one(WalSegmentName segment) {
        return ObjectNames.index(root + "segments/" + segment.run() + "/" + segment);
    }

    /** @param written taken from the content, not from the clock, so that two processes write identical objects */
    private Mono<PutReceipt> put(ObjectName name, ByteBuffer text, Instant written) {
        return objects.put(
                name,
                SealedBody.ofBytes(
                        text,
                        digest -> Facts.of("index", digest, written, "tidemark"),
                        objects.compress(COMPRESSION_LEVEL)));
    }

    private <T> Mono<T> read(ObjectName name, Function<ByteBuffer, T> parse) {
        return objects.smallFile(name, MAX_BYTES, facts -> {})
                .flatMap(text -> {
                    try {
                        return Mono.just(parse.apply(text));
                    } catch (IllegalArgumentException unusable) {
                        return Mono.empty();
                    }
                })
                .onErrorResume(LogIndex::isUnusable, unusable -> Mono.empty());
    }

    private static boolean isUnusable(Throwable error) {
        return error instanceof AccessRefused || Unreadable.isAboutOneObject(error);
    }

    /** Returns the last directory of a timeline that the index knows. */
    static Optional<String> lastRun(Contents known) {
        return known.runs().isEmpty()
                ? Optional.empty()
                : Optional.of(known.runs().lastKey());
    }
}
