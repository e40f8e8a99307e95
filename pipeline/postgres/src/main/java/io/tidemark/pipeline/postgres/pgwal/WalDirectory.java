package io.tidemark.pipeline.postgres.pgwal;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.postgres.DatabaseState;
import io.tidemark.pipeline.postgres.PgControl;
import io.tidemark.pipeline.postgres.PromotionFiles;
import io.tidemark.pipeline.postgres.UnfinishedRestore;
import io.tidemark.pipeline.postgres.WalProtection;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The state of {@code pg_wal} at one moment.
 *
 * @param waiting files that are not archived yet
 * @param freeBytes free space for the server's user
 * @param sizeBytes size of the file system
 * @param written end of the last segment that the server has finished; null if there is none yet
 * @param archiver whether the primary that runs on the directory archives at all
 * @param slots how many bytes of WAL each replication slot kept at the last checkpoint
 * @param givenUp the last segment that a person has given up since the last backup on this host; null for none
 * @param promotion the call of archive-get that holds a standby; null for none
 * @param protection whether pg_tde encrypts the WAL
 * @param unfinishedRestore as {@link UnfinishedRestore#readAdvice} returns it; null for none
 */
public record WalDirectory(
        WaitingWal waiting,
        long freeBytes,
        long sizeBytes,
        @Nullable Lsn written,
        ArchiverProcess archiver,
        Map<String, Long> slots,
        @Nullable WalSegmentName givenUp,
        PromotionFiles.@Nullable Wait promotion,
        WalProtection protection,
        @Nullable String unfinishedRestore) {
    public WalDirectory {
        slots = Map.copyOf(slots);
    }

    private static final String READY = ".ready";
    private static final String DONE = ".done";

    /** Several files are tried, because the archiver may archive one of them while we look. */
    private static final int LOOKED_AT = 8;

    /** Blocks. Source: PostgreSQL 17, src/backend/access/transam/xlogarchive.c. */
    public static WalDirectory read(Path dataDirectory) throws IOException {
        Path wal = dataDirectory.resolve("pg_wal");
        Path status = wal.resolve("archive_status");
        TreeSet<String> first = new TreeSet<>();
        WalSegmentName newest = null;
        TreeSet<WalSegmentName> givenUp = new TreeSet<>();
        long files = 0;
        long segments = 0;
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(status)) {
            for (Path entry : entries) {
                String name = entry.getFileName().toString();
                if (name.endsWith(GivenUpWal.SUFFIX)) {
                    WalFileName.parse(name.replace(GivenUpWal.SUFFIX, ""))
                            .flatMap(WalFileName::segment)
                            .ifPresent(givenUp::add);
                }
                boolean ready = name.endsWith(READY);
                if (!ready && !name.endsWith(DONE)) {
                    continue;
                }
                WalFileName file = WalFileName.parse(name.substring(0, name.lastIndexOf('.')))
                        .orElse(null);
                if (file == null) {
                    continue;
                }
                if (file instanceof WalFileName.Segment segment && isBehind(segment.name(), newest)) {
                    newest = segment.name();
                }
                if (ready) {
                    files++;
                    segments += file instanceof WalFileName.Segment ? 1 : 0;
                    first.add(name);
                    if (first.size() > LOOKED_AT) {
                        first.pollLast();
                    }
                }
            }
        }
        FileStore store = Files.getFileStore(wal);
        WalSegmentSize size = size(wal, newest);
        return new WalDirectory(
                new WaitingWal(files, size == null ? 0 : segments * size.bytes(), oldest(status, first)),
                store.getUsableSpace(),
                store.getTotalSpace(),
                written(dataDirectory, newest == null || size == null ? null : newest.end(size)),
                ArchiverProcess.of(dataDirectory, Path.of("/proc")),
                SlotFiles.retainedBytes(dataDirectory),
                givenUp.pollLast(),
                Files.exists(dataDirectory.resolve("standby.signal"))
                        ? new PromotionFiles(dataDirectory).waiting().orElse(null)
                        : null,
                WalProtection.of(dataDirectory),
                UnfinishedRestore.readAdvice(dataDirectory).orElse(null));
    }

    /** Returns up to where the server takes its WAL for archived; null if that is not known. */
    public @Nullable Lsn done() {
        return written == null ? null : written.plus(-waiting.bytes());
    }

    /** A server with {@code archive_mode = off} notes no finished segment. But all segments before its last checkpoint are finished. */
    private static @Nullable Lsn written(Path dataDirectory, @Nullable Lsn noted) {
        try {
            PgControl control = PgControl.read(dataDirectory);
            Lsn finished =
                    control.checkpoint().alignedDown(control.segmentSize().bytes());
            return control.state() == DatabaseState.IN_PRODUCTION && (noted == null || noted.isBefore(finished))
                    ? finished
                    : noted;
        } catch (IOException | TidemarkException rewrittenOrNewer) {
            return noted;
        }
    }

    /** Compares positions only, because these continue after a promotion to a new timeline. */
    private static boolean isBehind(WalSegmentName segment, @Nullable WalSegmentName other) {
        return other == null || segment.withTimeline(other.timeline()).compareTo(other) > 0;
    }

    private static @Nullable Instant oldest(Path status, TreeSet<String> first) throws IOException {
        Instant oldest = null;
        for (String name : first) {
            try {
                Instant since = Files.getLastModifiedTime(status.resolve(name)).toInstant();
                oldest = oldest == null || since.isBefore(oldest) ? since : oldest;
            } catch (NoSuchFileException archived) {
                // The file was archived meanwhile.
                continue;
            }
        }
        return oldest;
    }

    /** Returns null if there is no segment, or if the server has just renamed it to use it again. */
    private static @Nullable WalSegmentSize size(Path wal, @Nullable WalSegmentName newest) throws IOException {
        if (newest == null) {
            return null;
        }
        try {
            long bytes = Files.size(wal.resolve(newest.toString()));
            return WalSegmentSize.isPossible(bytes) && newest.fits(new WalSegmentSize((int) bytes))
                    ? new WalSegmentSize((int) bytes)
                    : null;
        } catch (NoSuchFileException recycled) {
            return null;
        }
    }
}
