package io.tidemark.pipeline.restore.files;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.keys.tde.replay.ReplayRewrite;
import io.tidemark.pipeline.keys.tde.replay.RestoredKeyRules;
import io.tidemark.pipeline.keys.tde.replay.RestoredTablespaces;
import io.tidemark.pipeline.postgres.UnfinishedRestore;
import io.tidemark.pipeline.postgres.pgwal.ProvidedWal;
import io.tidemark.pipeline.postgres.pgwal.RestoredTimeline;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.manifest.PageSpan;
import io.tidemark.pipeline.repository.catalog.segments.ChosenBranch;
import io.tidemark.pipeline.repository.catalog.server.StoredConfiguration;
import io.tidemark.pipeline.repository.filling.FillingDirectory;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/** The names of files that a restore treats in a special way, and the decision which entries of a backup are restored. */
public final class RestoredPaths {
    public static final FilePath WAL = FilePath.of("pg_wal");
    public static final FilePath TABLESPACES = FilePath.of("pg_tblspc");
    public static final FilePath AUTO_CONF = FilePath.of("postgresql.auto.conf");
    public static final FilePath CONF = FilePath.of("postgresql.conf");
    public static final FilePath BACKUP_LABEL = FilePath.of("backup_label");
    public static final FilePath TABLESPACE_MAP = FilePath.of("tablespace_map");
    public static final FilePath RECOVERY_SIGNAL = FilePath.of("recovery.signal");
    public static final FilePath STANDBY_SIGNAL = FilePath.of("standby.signal");
    public static final FilePath BRANCH = FilePath.of(ChosenBranch.FILE);
    public static final FilePath TIMELINE = FilePath.of(RestoredTimeline.FILE);
    public static final FilePath REPLAYED_TABLESPACES = FilePath.of(RestoredTablespaces.FILE);
    public static final FilePath KEY_FILES = FilePath.of(TdeFiles.DIRECTORY);

    private static final FilePath FILLING = FilePath.of(FillingDirectory.NAME);
    /** pg_tde gives this ending to the new key file while it rotates a key. */
    private static final String HALF = ".r";

    /**
     * Files that the restore writes itself, and files that would make the server believe that it is running or is a standby.
     * Compared in lower case, because some file systems ignore case.
     */
    private static final Set<String> NOT_FROM_BACKUP = Set.of(
            "backup_label",
            "tablespace_map",
            "recovery.signal",
            "standby.signal",
            "recovery.conf",
            "postmaster.pid",
            "postmaster.opts",
            ChosenBranch.FILE,
            RestoreMarker.NAME,
            FillingDirectory.LOG,
            RestoredTablespaces.FILE,
            RestoredTimeline.FILE,
            ProvidedWal.FILE,
            StoredConfiguration.NAME,
            UnfinishedRestore.DIRECTORY);

    private RestoredPaths() {}

    public static boolean isRestored(ManifestLine.Entry entry) {
        // A backup from another host has the stray filling that pg_rewind has left in the data directory.
        if (entry.path().equals(FILLING) || entry.path().isBelow(FILLING)) {
            return false;
        }
        if (entry instanceof ManifestLine.StoredLink link) {
            return link.isRestored();
        }
        return isFromBackup(entry.path());
    }

    /** Returns false for the files that a restore never takes from a backup. */
    public static boolean isFromBackup(FilePath path) {
        return !path.isAtTop() || !NOT_FROM_BACKUP.contains(path.name().toLowerCase(Locale.ROOT));
    }

    /**
     * Returns whether this is a key file of pg_tde, or the file that an earlier restore has put beside them. Other files in
     * this directory, such as a key ring, are restored from the backup.
     */
    public static boolean isKeyFile(FilePath path) {
        if (!path.isDirectlyBelow(KEY_FILES)) {
            return false;
        }
        String name = path.name();
        return TdeFiles.isName(name.endsWith(HALF) ? name.substring(0, name.length() - HALF.length()) : name)
                || name.equals(ReplayRewrite.FILE)
                || name.equals(RestoredKeyRules.FILE);
    }

    public static boolean isSegmentInWal(FilePath path) {
        return path.isDirectlyBelow(WAL) && WalSegmentName.isName(path.name());
    }

    /**
     * Returns the directory of a path.
     *
     * @throws IllegalArgumentException for a file that lies directly in the data directory
     */
    public static FilePath directoryOf(FilePath path) {
        byte[] raw = path.bytes();
        int end = raw.length;
        while (end > 0 && raw[end - 1] != '/') {
            end--;
        }
        return FilePath.ofBytes(Arrays.copyOf(raw, Math.max(0, end - 1)));
    }

    /** Returns the part of a path that follows a directory. */
    public static FilePath below(FilePath directory, FilePath path) {
        byte[] raw = path.bytes();
        return FilePath.ofBytes(Arrays.copyOfRange(raw, directory.bytes().length + 1, raw.length));
    }

    /** Returns a text such as {@code 7, 12-15}. */
    public static String blocks(List<PageSpan> spans) {
        return spans.stream()
                .map(span -> span.count() == 1
                        ? Long.toString(span.firstPage())
                        : span.firstPage() + "-" + (span.firstPage() + span.count() - 1))
                .collect(Collectors.joining(", "));
    }

    /** Whether PostgreSQL itself uses a path behind a link: a name of {@code pg_wal}, or its own directory in a tablespace. */
    static boolean isOwnBehind(FilePath link, FilePath path, String tablespaceDirectory) {
        FilePath below = below(link, path);
        FilePath version = FilePath.of(tablespaceDirectory);
        return link.equals(WAL)
                ? WalDirectoryNames.isOwn(below.toString())
                : below.equals(version) || below.isBelow(version);
    }
}
