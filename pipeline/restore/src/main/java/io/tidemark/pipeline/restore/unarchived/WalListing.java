package io.tidemark.pipeline.restore.unarchived;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.keys.tde.UnwrittenPages;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import io.tidemark.pipeline.repository.catalog.manifest.ClusterFacts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The WAL files in one directory, sorted by what their first pages say. Segments that wait to be written are left out. Blocks.
 */
public final class WalListing {
    private static final int LONG_HEADER = 0x2;

    private static final int SYSTEM = 24;

    private final WalSource source;
    private final ClusterFacts cluster;
    private final WalKeys keys;
    private final WalFiles reader;
    private final @Nullable WalLocation shutdown;
    private final TreeMap<WalSegmentName, Path> segments = new TreeMap<>();
    private final TreeMap<WalSegmentName, Path> partials = new TreeMap<>();
    private final TreeMap<WalSegmentName, Path> unreadable = new TreeMap<>();
    private final TreeMap<TimelineId, Path> histories = new TreeMap<>();
    /** The files that do not begin as the segment that they are named after, with their first bytes. */
    private final TreeMap<Path, Other> others = new TreeMap<>();

    private boolean otherSystem;

    private record Other(WalSegmentName name, ByteBuffer found) {}

    private WalListing(WalSource source, ClusterFacts cluster, WalKeys keys) {
        this.source = source;
        this.cluster = cluster;
        this.keys = keys;
        this.reader = new WalFiles(cluster.segmentSize());
        this.shutdown = source.shutdownCheckpoint();
        reader.add(source.directory(), keys);
    }

    public static WalListing of(WalSource source, ClusterFacts cluster, WalKeys keys) throws IOException {
        WalListing listing = withRecycled(source, cluster, keys);
        listing.leaveOutRecycled();
        return listing;
    }

    /** Returns how many segments of a directory can be read with these keys. */
    static int written(WalSource source, ClusterFacts cluster, WalKeys keys) throws IOException {
        WalListing listing = withRecycled(source, cluster, keys);
        return listing.segments.size() + listing.partials.size();
    }

    private static WalListing withRecycled(WalSource source, ClusterFacts cluster, WalKeys keys) throws IOException {
        WalListing listing = new WalListing(source, cluster, keys);
        try (DirectoryStream<Path> files = Files.newDirectoryStream(source.directory())) {
            for (Path file : files) {
                try {
                    listing.add(file);
                } catch (NoSuchFileException removed) {
                    // The server may still run while the plan is made.
                    continue;
                }
            }
        }
        return listing;
    }

    private void add(Path file) throws IOException {
        WalFileName name = WalFileName.parse(file.getFileName().toString()).orElse(null);
        if (name instanceof WalFileName.History) {
            histories.put(name.timeline(), file);
        } else if (name instanceof WalFileName.Segment segment) {
            add(file, segment.name(), segments);
        } else if (name instanceof WalFileName.Partial partial && !isArchived(file)) {
            add(file, partial.name(), partials);
        }
    }

    private void add(Path file, WalSegmentName name, Map<WalSegmentName, Path> written) throws IOException {
        WalSegmentSize size = cluster.segmentSize();
        if (name.fits(size) && isAfterShutdown(name)) {
            return;
        }
        if (!name.fits(size) || !Files.isRegularFile(file) || Files.size(file) != size.bytes()) {
            unreadable.put(name, file);
            return;
        }
        ByteBuffer found = WalFiles.found(file, 0);
        if (!keys.of(name, size).isOpen()) {
            others.put(file, new Other(name, found));
            return;
        }
        ByteBuffer first = reader.header(file, 0);
        boolean isWal = (first.getShort(2) & LONG_HEADER) != 0 && first.getInt(SYSTEM + Long.BYTES) == size.bytes();
        if (isWal && first.getLong(SYSTEM) != cluster.systemIdentifier().value()) {
            otherSystem = true;
            unreadable.put(name, file);
        } else if (isWal && reader.isOwnPage(file, 0)) {
            written.put(name, file);
        } else if (reader.isOwnPage(file, cluster.walBlockSize())) {
            unreadable.put(name, file);
        } else if (!reader.isLeftByOlderTimeline(file, 0)) {
            others.put(file, new Other(name, found));
        }
    }

    /** PostgreSQL renames old segments for later use, and makes new ones of zeros. Any other file may hold commits. */
    private void leaveOutRecycled() {
        try (UnwrittenPages pages = new UnwrittenPages(keys.ranges(), cluster.segmentSize())) {
            others.forEach((file, other) -> {
                if (!pages.isUnwritten(other.name(), 0, other.found())) {
                    unreadable.put(other.name(), file);
                }
            });
        }
    }

    /** A server that archives ends its last segment before it shuts down. The next one has only the checkpoint. */
    private boolean isAfterShutdown(WalSegmentName name) {
        return shutdown != null
                && name.timeline().equals(shutdown.timeline())
                && !name.start(cluster.segmentSize())
                        .plus(WalFiles.LONG_HEADER_BYTES)
                        .isBefore(shutdown.lsn());
    }

    /** Returns whether PostgreSQL has marked a file as archived. */
    public boolean isArchived(Path file) {
        return Files.exists(source.directory().resolve("archive_status").resolve(file.getFileName() + ".done"));
    }

    public WalSource source() {
        return source;
    }

    public WalKeys keys() {
        return keys;
    }

    /** The segments that the server has written into. */
    public TreeMap<WalSegmentName, Path> segments() {
        return segments;
    }

    /** The files that end in {@code .partial} and are not archived. */
    public TreeMap<WalSegmentName, Path> partials() {
        return partials;
    }

    /** The files with the name of a segment that may hold commits, and cannot be read as WAL of this cluster. */
    public TreeMap<WalSegmentName, Path> unreadable() {
        return unreadable;
    }

    public TreeMap<TimelineId, Path> histories() {
        return histories;
    }

    /** Returns whether the WAL is that of another cluster. One wrong segment among right ones is damage instead. */
    public boolean isOfOtherSystem() {
        return otherSystem && segments.isEmpty();
    }
}
