package io.tidemark.pipeline.restore.directory;

import static java.util.Objects.requireNonNull;

import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.restore.history.TimelinePath;
import io.tidemark.pipeline.restore.history.Timelines;
import io.tidemark.pipeline.restore.history.WalReach;
import io.tidemark.pipeline.stage.FileSource;
import io.tidemark.pipeline.wal.WalFileName;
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
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Scheduler;

/**
 * The WAL on this host that one repository does not have. It may hold the last commits, and whole timelines. A plan adds it to the
 * repository's WAL, so that timelines and targets are found in both alike. {@link WalSurvey} makes it.
 */
public final class UnarchivedWal {
    private final TreeMap<WalSegmentName, Path> segments = new TreeMap<>();
    private final TreeMap<TimelineId, Timelines.Known> timelines = new TreeMap<>();
    private final Map<WalFileName, Path> companions = new LinkedHashMap<>();
    private final TreeMap<WalSegmentName, Path> unreadable = new TreeMap<>();
    private final Map<TimelineId, Instant> lastCommits = new HashMap<>();
    private final Map<TimelineId, Instant> lastWrites = new HashMap<>();
    private final SortedSet<Path> onlyHere = new TreeSet<>();
    private final Map<Path, FileTime> seen = new HashMap<>();
    private final @Nullable Scheduler files;
    private boolean encrypted;

    /** @param files reads the segments; null if there will be none */
    public UnarchivedWal(@Nullable Scheduler files) {
        this.files = files;
    }

    /** The segments that recovery may replay, with their files. */
    public TreeMap<WalSegmentName, Path> segments() {
        return segments;
    }

    /** The timelines whose history files the repository does not have. */
    public TreeMap<TimelineId, Timelines.Known> timelines() {
        return timelines;
    }

    /** The history files of {@link #timelines}, and partial segments. They wait to be archived. */
    Map<WalFileName, Path> companions() {
        return companions;
    }

    /** The segments of the old cluster that may hold commits and cannot be read. */
    TreeMap<WalSegmentName, Path> unreadable() {
        return unreadable;
    }

    /** Every file of the old cluster's WAL that the repository does not have, whether recovery can use it or not. */
    SortedSet<Path> onlyHere() {
        return onlyHere;
    }

    /** The last change of each file of the old cluster's WAL, as the plan has seen it. */
    Map<Path, FileTime> seen() {
        return seen;
    }

    /** Whether the segments are unreadable because pg_tde encrypts them. */
    boolean isEncrypted() {
        return encrypted;
    }

    void encrypted() {
        encrypted = true;
    }

    void used(TimelineId timeline, Instant lastWrite, @Nullable Instant lastCommit) {
        // The time of a file is coarse, and may be a little earlier than that of the commit in it.
        lastWrites.put(timeline, lastCommit != null && lastCommit.isAfter(lastWrite) ? lastCommit : lastWrite);
        if (lastCommit != null) {
            lastCommits.put(timeline, lastCommit);
        }
    }

    public boolean has(WalSegmentName segment) {
        return segments.containsKey(segment);
    }

    /** Emits the content of a segment that this {@link #has}; the buffers are given. */
    public Flux<ByteBuf> content(WalSegmentName segment) {
        return new FileSource(requireNonNull(segments.get(segment)), requireNonNull(files)).bytes();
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
    List<WalSegmentName> within(WalReach reach, TimelinePath path, WalSegmentSize size) {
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
    static String describe(Collection<?> names) {
        List<String> sorted = names.stream().map(Object::toString).sorted().toList();
        return sorted.size() == 1
                ? sorted.get(0)
                : sorted.size() + " files, " + sorted.get(0) + " to " + sorted.get(sorted.size() - 1);
    }
}
