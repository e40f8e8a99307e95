package io.tidemark.pipeline.restore.unarchived;

import static java.util.Objects.requireNonNull;

import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.keys.tde.replay.KeysOfReplay;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import io.tidemark.pipeline.repository.catalog.segments.StoredHistory;
import io.tidemark.pipeline.repository.catalog.timeline.TimelinePath;
import io.tidemark.pipeline.repository.catalog.timeline.WalReach;
import java.io.IOException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Scheduler;

/**
 * The WAL on this host that one repository does not have. It may hold the last commits, and whole timelines. A plan adds it to the
 * repository's WAL, so that timelines and targets are found in both alike. {@link io.tidemark.pipeline.restore.history.WalSurvey} makes it.
 */
public final class UnarchivedWal implements KeysOfReplay.Unarchived {
    private final TreeMap<WalSegmentName, Path> segments = new TreeMap<>();
    private final TreeMap<TimelineId, StoredHistory> timelines = new TreeMap<>();
    private final Map<WalFileName, Path> companions = new LinkedHashMap<>();
    private final TreeMap<WalSegmentName, Path> unreadable = new TreeMap<>();
    private final Map<TimelineId, Instant> lastCommits = new HashMap<>();
    private final Map<TimelineId, Instant> lastWrites = new HashMap<>();
    private final SortedSet<Path> onlyHere = new TreeSet<>();
    private final Map<Path, FileTime> seen = new HashMap<>();
    private final @Nullable Scheduler files;
    private final WalFiles reader;
    private TdeFiles keyFilesOfCluster = TdeFiles.none();

    /** For a restore that replaces no cluster. */
    public UnarchivedWal() {
        this(WalSegmentSize.MIN, null);
    }

    /** @param files reads the segments */
    public UnarchivedWal(WalSegmentSize size, @Nullable Scheduler files) {
        this.files = files;
        this.reader = new WalFiles(size);
    }

    /** The segments that recovery may replay, with their files. */
    public TreeMap<WalSegmentName, Path> segments() {
        return segments;
    }

    /** The timelines whose history files the repository does not have. */
    public TreeMap<TimelineId, StoredHistory> timelines() {
        return timelines;
    }

    /** The history files of {@link #timelines}, and partial segments. They wait to be archived. */
    public Map<WalFileName, Path> companions() {
        return companions;
    }

    /** The segments of the old cluster that may hold commits and cannot be read. */
    public TreeMap<WalSegmentName, Path> unreadable() {
        return unreadable;
    }

    /** Every file of the old cluster's WAL that the repository does not have, whether recovery can use it or not. */
    public SortedSet<Path> onlyHere() {
        return onlyHere;
    }

    /** The last change of each file of the old cluster's WAL, as the plan has seen it. */
    public Map<Path, FileTime> seen() {
        return seen;
    }

    public WalFiles reader() {
        return reader;
    }

    /** Reads the records that begin in one of the {@link #segments}. The last one may continue through later ones. */
    public void records(WalSegmentName segment, Consumer<WalRecord> records) throws IOException {
        reader.recordsOf(segment, segments.tailMap(segment).values(), records);
    }

    /** Says how the WAL of one directory is encrypted. The directories come newest first. */
    public void add(WalSource source, WalKeys keys) {
        reader.add(source.directory(), keys);
        if (!keyFilesOfCluster.hasKeys() && source.age() != WalSource.Age.EARLIER) {
            keyFilesOfCluster = keys.files();
        }
    }

    /** The key files of the cluster that the restore replaces; none if it has no keys for WAL. */
    public TdeFiles keyFilesOfCluster() {
        return keyFilesOfCluster;
    }

    /** Returns the key files that belong to one of these segments, complete or partial. Empty for other segments. */
    public Optional<TdeFiles> keyFilesOf(WalSegmentName segment) {
        return Optional.ofNullable(withPartials().get(segment))
                .map(file -> reader.keysOf(file).files());
    }

    /** Returns the first segment, complete or partial, that pg_tde has encrypted; null if there is none. */
    public @Nullable WalSegmentName firstEncrypted() {
        return withPartials().entrySet().stream()
                .filter(segment -> reader.isEncrypted(segment.getValue()))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(null);
    }

    /** The partial segments that wait to be archived. */
    public Stream<WalSegmentName> partials() {
        return companions.keySet().stream().flatMap(name -> name.segment().stream());
    }

    private TreeMap<WalSegmentName, Path> withPartials() {
        TreeMap<WalSegmentName, Path> all = new TreeMap<>(segments);
        companions.forEach((name, file) -> name.segment().ifPresent(segment -> all.putIfAbsent(segment, file)));
        return all;
    }

    void used(TimelineId timeline, Instant lastWrite, @Nullable Instant lastCommit) {
        // The time of a file is coarse, and may be a little earlier than that of the commit in it.
        lastWrites.put(timeline, lastCommit != null && lastCommit.isAfter(lastWrite) ? lastCommit : lastWrite);
        if (lastCommit != null) {
            lastCommits.put(timeline, lastCommit);
        }
    }

    @Override
    public boolean has(WalSegmentName segment) {
        return segments.containsKey(segment);
    }

    @Override
    public Flux<ByteBuf> content(WalSegmentName segment) {
        return reader.content(requireNonNull(segments.get(segment)), requireNonNull(files));
    }

    /** Returns the content of a segment's {@code .partial} file; empty if there is none. */
    public Optional<Flux<ByteBuf>> partial(WalSegmentName segment) {
        return Optional.ofNullable(companions.get(new WalFileName.Partial(segment)))
                .map(file -> reader.content(file, requireNonNull(files)));
    }

    /** Returns the time of the last commit in these segments of a timeline. */
    public Optional<Instant> lastCommit(TimelineId timeline) {
        return Optional.ofNullable(lastCommits.get(timeline));
    }

    /** Returns when the server last wrote to a segment, if that is the last one of its timeline here. */
    public Optional<Instant> lastWrite(@Nullable WalSegmentName segment) {
        return segment == null || !has(segment)
                ? Optional.empty()
                : Optional.ofNullable(lastWrites.get(segment.timeline()));
    }

    /** Returns the segments that recovery reads from here, in their order. */
    public List<WalSegmentName> within(WalReach reach, TimelinePath path, WalSegmentSize size) {
        return segments.keySet().stream()
                .filter(segment -> !segment.start(size).isBefore(reach.first().start(size))
                        && segment.start(size).isBefore(reach.end(size))
                        && path.segmentAt(segment.start(size), size).equals(segment))
                .toList();
    }

    /** Returns the last segment up to which the repository alone has the WAL of a plan. Null if it lacks the first one. */
    public @Nullable WalSegmentName archivedThrough(WalReach reach, TimelinePath path, WalSegmentSize size) {
        List<WalSegmentName> own = within(reach, path, size);
        if (own.isEmpty()) {
            return reach.through();
        }
        return own.get(0).equals(reach.first())
                ? null
                : path.segmentAt(own.get(0).start(size).plus(-1), size);
    }

    /** Returns a text such as {@code 3 files, 000000010000000000000007 to 000000010000000000000009}. */
    public static String describe(Collection<?> names) {
        List<String> sorted = names.stream().map(Object::toString).sorted().toList();
        return sorted.size() == 1
                ? sorted.get(0)
                : sorted.size() + " files, " + sorted.get(0) + " to " + sorted.get(sorted.size() - 1);
    }
}
