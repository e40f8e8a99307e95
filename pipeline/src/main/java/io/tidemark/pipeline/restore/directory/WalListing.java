package io.tidemark.pipeline.restore.directory;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.catalog.manifest.ClusterFacts;
import io.tidemark.pipeline.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.restore.server.ServerLibraries;
import io.tidemark.pipeline.wal.WalFileName;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The WAL files in one directory, sorted by what their first pages say. Segments that wait to be written are left out. Blocks: for
 * the scheduler of files.
 */
final class WalListing {
    /** Source: PostgreSQL 17, XLogLongPageHeaderData (xlog_internal.h). */
    private static final int LONG_HEADER_BYTES = 40;

    private static final int LONG_HEADER = 0x2;
    private static final int ADDRESS = 8;
    private static final int SYSTEM = 24;

    private final WalSource source;
    private final ClusterFacts cluster;
    private final boolean encrypted;
    private final @Nullable WalLocation shutdown;
    private final TreeMap<WalSegmentName, Path> segments = new TreeMap<>();
    private final TreeMap<WalSegmentName, Path> partials = new TreeMap<>();
    private final TreeMap<WalSegmentName, Path> unreadable = new TreeMap<>();
    private final TreeMap<TimelineId, Path> histories = new TreeMap<>();
    private boolean otherSystem;

    private WalListing(WalSource source, ClusterFacts cluster, boolean encrypted) {
        this.source = source;
        this.cluster = cluster;
        this.encrypted = encrypted;
        this.shutdown = source.shutdownCheckpoint();
    }

    /** @param backup a backup of the cluster; it tells the system identifier, and whether the server had pg_tde */
    static WalListing of(WalSource source, Header backup) throws IOException {
        WalListing listing = new WalListing(
                source,
                backup.cluster(),
                source.isEncrypted() || (source.cluster() == null && ServerLibraries.hadPgTde(backup)));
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
        ByteBuffer first = pageHeader(file, 0);
        boolean isWal = (first.getShort(2) & LONG_HEADER) != 0
                && first.getInt(SYSTEM + Long.BYTES) == size.bytes()
                && !encrypted;
        if (isWal && first.getLong(SYSTEM) != cluster.systemIdentifier().value()) {
            otherSystem = true;
            unreadable.put(name, file);
        } else if (isWal && first.getLong(ADDRESS) == name.start(size).value()) {
            written.put(name, file);
        } else if (!(isWal || isZero(first)) || isPageOf(file, name, cluster.walBlockSize())) {
            // PostgreSQL renames old segments for later use, and makes new ones of zeros. This is neither.
            unreadable.put(name, file);
        }
    }

    /** A server that archives ends its last segment before it shuts down. The next one has only the checkpoint. */
    private boolean isAfterShutdown(WalSegmentName name) {
        return shutdown != null
                && name.timeline().equals(shutdown.timeline())
                && !name.start(cluster.segmentSize()).plus(LONG_HEADER_BYTES).isBefore(shutdown.lsn());
    }

    private static boolean isZero(ByteBuffer header) {
        return header.equals(ByteBuffer.allocate(LONG_HEADER_BYTES));
    }

    private boolean isPageOf(Path file, WalSegmentName name, long offset) throws IOException {
        return isPageOf(file, name.start(cluster.segmentSize()), offset);
    }

    /** Returns whether the page at an offset was written as a part of the segment that begins at this position. */
    static boolean isPageOf(Path file, Lsn start, long offset) throws IOException {
        return pageHeader(file, offset).getLong(ADDRESS) == start.value() + offset;
    }

    private static ByteBuffer pageHeader(Path file, long offset) throws IOException {
        ByteBuffer header = ByteBuffer.allocate(LONG_HEADER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            while (header.hasRemaining() && channel.read(header, offset + header.position()) >= 0) {
                // read until the header is complete
            }
        }
        return header.clear();
    }

    /** Returns whether PostgreSQL has marked a file as archived. */
    boolean isArchived(Path file) {
        return Files.exists(source.directory().resolve("archive_status").resolve(file.getFileName() + ".done"));
    }

    WalSource source() {
        return source;
    }

    /** Whether pg_tde may have encrypted the WAL. Then all segments that are not empty count as unreadable. */
    boolean isEncrypted() {
        return encrypted;
    }

    /** The segments that the server has written into. */
    TreeMap<WalSegmentName, Path> segments() {
        return segments;
    }

    /** The files that end in {@code .partial} and are not archived. */
    TreeMap<WalSegmentName, Path> partials() {
        return partials;
    }

    /** The files with the name of a segment that may hold commits, and cannot be read as WAL of this cluster. */
    TreeMap<WalSegmentName, Path> unreadable() {
        return unreadable;
    }

    TreeMap<TimelineId, Path> histories() {
        return histories;
    }

    /** Returns whether the WAL is that of another cluster. One wrong segment among right ones is damage instead. */
    boolean isOfOtherSystem() {
        return otherSystem && segments.isEmpty();
    }
}
