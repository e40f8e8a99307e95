package io.tidemark.pipeline.repository.catalog.manifest;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.CaptureName;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A line of a manifest. The lines come in this order: a {@link Header} or {@link Abandoned}, packs by number, tablespaces by
 * OID, captures by name, entries of the data directory by the bytes of their paths, and the {@link Footer}.
 */
public sealed interface ManifestLine {
    Kind kind();

    /** In the order of the lines. */
    enum Kind {
        HEADER("header"),
        ABANDONED("abandoned"),
        PACK("pack"),
        TABLESPACE("tablespace"),
        CAPTURE("capture"),
        FILE("file"),
        FOOTER("footer");

        private final String word;

        Kind(String word) {
            this.word = word;
        }

        @Override
        public String toString() {
            return word;
        }
    }

    /**
     * Describes the whole backup.
     *
     * @param parent the backup that an incremental backup builds on
     * @param start where replay begins; for a stopped directory, the redo point
     * @param stop where the copy becomes consistent; for a stopped directory, the end of the last checkpoint
     * @param redo redo point of the checkpoint that a restored server starts from
     * @param timeline at the start
     * @param backupLabel content of PostgreSQL's file backup_label, which a restore writes; null for a stopped directory
     * @param tablespaceMap content of PostgreSQL's file tablespace_map; null if the server gave none
     * @param directoryMode permissions of the data directory
     * @param libraries the setting {@code shared_preload_libraries}; null if no server was running, or if it was empty and pg_tde had left no key files
     * @param encrypting the settings for encryption that the server had on its command line, as lines of a configuration file
     * @param lastRecord where the record begins that ends at {@code stop}, if a standby's backup has its last segment as a file; otherwise
     *     null
     */
    record Header(
            BackupLabel label,
            BackupKind backup,
            @Nullable BackupLabel parent,
            ClusterFacts cluster,
            Node node,
            BackupOrigin origin,
            TimelineId timeline,
            Lsn redo,
            WalPoint start,
            WalPoint stop,
            @Nullable String backupLabel,
            @Nullable String tablespaceMap,
            FileMode directoryMode,
            @Nullable String libraries,
            List<String> encrypting,
            @Nullable Lsn lastRecord)
            implements ManifestLine {
        public Header {
            encrypting = List.copyOf(encrypting);
            if (lastRecord != null && (lastRecord.isBefore(redo) || !lastRecord.isBefore(stop.lsn()))) {
                throw new IllegalArgumentException(
                        "the last record of backup " + label + ", at " + lastRecord + ", is not in its WAL");
            }
            if (backup == BackupKind.ABANDONED || (backup == BackupKind.FULL) != (parent == null)) {
                throw new IllegalArgumentException("backup " + label + " of kind " + backup + " with parent " + parent);
            }
            if (stop.lsn().isBefore(redo)) {
                throw new IllegalArgumentException(
                        "backup " + label + " stops at " + stop.lsn() + ", before its redo point " + redo);
            }
        }

        /** A header without libraries. */
        public Header(
                BackupLabel label,
                BackupKind backup,
                @Nullable BackupLabel parent,
                ClusterFacts cluster,
                Node node,
                BackupOrigin origin,
                TimelineId timeline,
                Lsn redo,
                WalPoint start,
                WalPoint stop,
                @Nullable String backupLabel,
                @Nullable String tablespaceMap,
                FileMode directoryMode) {
            this(
                    label,
                    backup,
                    parent,
                    cluster,
                    node,
                    origin,
                    timeline,
                    redo,
                    start,
                    stop,
                    backupLabel,
                    tablespaceMap,
                    directoryMode,
                    null,
                    List.of(),
                    null);
        }

        /** Returns the same backup as one of a kind on an earlier backup, or as a full one if {@code earlier} is null. */
        public Header on(@Nullable BackupLabel earlier, BackupKind kind) {
            return new Header(
                    label,
                    earlier == null ? BackupKind.FULL : kind,
                    earlier,
                    cluster,
                    node,
                    origin,
                    timeline,
                    redo,
                    start,
                    stop,
                    backupLabel,
                    tablespaceMap,
                    directoryMode,
                    libraries,
                    encrypting,
                    lastRecord);
        }

        /** Returns the same backup with a later end, whose segment is among its files. */
        public Header withOwnWalUntil(Lsn record, Lsn end) {
            return new Header(
                    label,
                    backup,
                    parent,
                    cluster,
                    node,
                    origin,
                    timeline,
                    redo,
                    start,
                    new WalPoint(end, stop.time()),
                    backupLabel,
                    tablespaceMap,
                    directoryMode,
                    libraries,
                    encrypting,
                    record);
        }

        /** Returns the segment that a standby's backup has in {@code pg_wal}, up to its end; null for other backups. */
        public @Nullable WalSegmentName ownWal() {
            return lastRecord == null
                    ? null
                    : WalSegmentName.of(timeline, stop.lsn().plus(-1), cluster.segmentSize());
        }

        /** Returns up to where the backup of a running server needs archived WAL. It may be before {@link #redo}: then it needs none. */
        public Lsn archivedUntil() {
            WalSegmentName own = ownWal();
            return own == null ? stop.lsn() : own.start(cluster.segmentSize());
        }

        @Override
        public Kind kind() {
            return Kind.HEADER;
        }
    }

    /** Stands in place of a header. It says that nothing was backed up under this label, and that nothing will be. */
    record Abandoned(BackupLabel label, Node node) implements ManifestLine {
        @Override
        public Kind kind() {
            return Kind.ABANDONED;
        }
    }

    /**
     * A pack that contains chunks of the backup.
     *
     * @param number unique in a chain of backups: an incremental backup's own numbers begin above those of its parent
     * @param label the backup whose name the object has
     * @param objectLength length of the sealed object, in bytes
     */
    record Pack(int number, BackupLabel label, long objectLength) implements ManifestLine {
        public Pack {
            if (number < 1 || number > 99_999_999 || objectLength < 1) {
                throw new IllegalArgumentException("invalid pack: number " + number + " of " + objectLength + " bytes");
            }
        }

        @Override
        public Kind kind() {
            return Kind.PACK;
        }
    }

    /**
     * A tablespace that is a link in {@code pg_tblspc}.
     *
     * @param location target of the link, with all links on the way resolved
     * @param inside the location relative to the data directory, if it lies below that; otherwise null
     */
    record Tablespace(
            long oid, LinkTarget location, @Nullable FilePath inside, FileMode mode) implements ManifestLine {
        public Tablespace {
            if (oid < 1 || oid > 0xFFFFFFFFL) {
                throw new IllegalArgumentException("invalid tablespace oid: " + oid);
            }
            if (!location.isAbsolute()) {
                throw new IllegalArgumentException("tablespace " + oid + " at relative location '" + location + "'");
            }
        }

        /** Returns the path of the link, such as {@code pg_tblspc/16400}. */
        public FilePath link() {
            return FilePath.of("pg_tblspc/" + oid);
        }

        @Override
        public Kind kind() {
            return Kind.TABLESPACE;
        }
    }

    /** A capture of pg_tde's key files that a restore needs. */
    record Capture(Node node, CaptureName capture) implements ManifestLine {
        @Override
        public Kind kind() {
            return Kind.CAPTURE;
        }
    }

    /** An entry of the data directory. */
    sealed interface Entry extends ManifestLine permits StoredFile, StoredDirectory, StoredLink {
        FilePath path();

        @Override
        default Kind kind() {
            return Kind.FILE;
        }
    }

    /**
     * A file with its content.
     *
     * @param relation null if the file belongs to no relation
     * @param tdeKey for a decrypted file, the capture with the key that encrypts it again
     * @param layout null for an empty file
     * @param seen null if the file was not read on the server's own host
     */
    record StoredFile(
            FilePath path,
            long size,
            FileMode mode,
            Instant modified,
            @Nullable RelationSegment relation,
            FileState state,
            @Nullable Capture tdeKey,
            PageChecksums checksums,
            @Nullable ChunkReference layout,
            @Nullable Seen seen)
            implements Entry {
        public StoredFile {
            if (size < 0 || (size == 0) != (layout == null)) {
                throw new IllegalArgumentException("file '" + path + "' of " + size + " bytes "
                        + (layout == null ? "without" : "with") + " a layout");
            }
            if ((state == FileState.OPENED) != (tdeKey != null)) {
                throw new IllegalArgumentException("file '" + path + "' of state " + state + " with key " + tdeKey);
            }
        }

        /** A file that was not encrypted. */
        public static StoredFile plain(
                FilePath path,
                long size,
                FileMode mode,
                Instant modified,
                @Nullable RelationSegment relation,
                PageChecksums checksums,
                @Nullable ChunkReference layout) {
            return new StoredFile(path, size, mode, modified, relation, FileState.PLAIN, null, checksums, layout, null);
        }

        /** Returns the same file with other results of its checksums. */
        public StoredFile withChecksums(PageChecksums judged) {
            return new StoredFile(path, size, mode, modified, relation, state, tdeKey, judged, layout, seen);
        }

        public StoredFile withLayout(ChunkReference moved) {
            return new StoredFile(path, size, mode, modified, relation, state, tdeKey, checksums, moved, seen);
        }
    }

    /**
     * What the file system said about a file before it was read, and the CRC-32C of its bytes on disk. The next backup does not
     * read the file if these values are still the same.
     *
     * @param changed the time when the content or the inode changed last ({@code ctime}), which programs cannot set
     */
    record Seen(long inode, Instant modified, Instant changed, int crc32c) {}

    record StoredDirectory(FilePath path, FileMode mode, Instant modified) implements Entry {}

    /**
     * A symbolic link. A restore makes only the links of tablespaces and of {@code pg_wal}. The manifest has no entries below
     * other links.
     */
    record StoredLink(FilePath path, LinkTarget target, Instant modified) implements Entry {
        /** Whether a restore makes this link. */
        public boolean isRestored() {
            return isWal() || isTablespace();
        }

        public boolean isWal() {
            return path.equals(PG_WAL);
        }

        public boolean isTablespace() {
            return path.isDirectlyBelow(PG_TBLSPC);
        }

        private static final FilePath PG_WAL = FilePath.of("pg_wal");
        private static final FilePath PG_TBLSPC = FilePath.of("pg_tblspc");
    }

    /**
     * Counts the lines before it.
     *
     * @param bytes total size of all files
     * @param badBlocks total number of bad blocks
     * @param sha256 digest of all lines before this one, with their newlines, in hex
     */
    record Footer(
            long packs,
            long tablespaces,
            long captures,
            long files,
            long directories,
            long links,
            long bytes,
            long badBlocks,
            String sha256)
            implements ManifestLine {
        @Override
        public Kind kind() {
            return Kind.FOOTER;
        }
    }
}
