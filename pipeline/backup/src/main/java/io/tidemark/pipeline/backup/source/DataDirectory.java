package io.tidemark.pipeline.backup.source;

import io.tidemark.pipeline.backup.run.FileStat;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.file.WholeFile;
import io.tidemark.pipeline.postgres.PgControl;
import io.tidemark.pipeline.postgres.RunningServer;
import io.tidemark.pipeline.postgres.wal.KnownPostgres;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.ClusterFacts;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.filling.FillingDirectory;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A stopped data directory before its files are read: where its parts really are, with links resolved, and what its control
 * file says. All methods block on files.
 *
 * @param root path without links
 * @param wal path of the directory with WAL segments, without links; in {@code root} unless {@code pg_wal} is a link
 * @param tablespaces sorted by oid
 */
record DataDirectory(
        Path root,
        FileStat stat,
        int postgres,
        PgControl control,
        Path wal,
        boolean walIsLink,
        List<TablespaceSource> tablespaces) {
    private static final String WAL = "pg_wal";
    private static final String TABLESPACES = "pg_tblspc";
    private static final String ONLINE_HINT = "`tidemark backup` without --from-directory backs up a running server";

    /**
     * @throws UsageError if this is not a data directory
     * @throws RefusedForSafety if a server runs on it, or if its links would make a backup miss a file or take it twice
     */
    static DataDirectory inspect(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            throw new UsageError(directory + " is not a directory");
        }
        Path root = directory.toRealPath();
        int postgres = majorVersion(root);
        KnownPostgres.requireForBackup(root.toString(), postgres);
        new FillingDirectory(root).requireEndedForBackup();
        requireStopped(root);
        PgControl control = readControl(root);
        requireVersionsAgree(root, postgres, control);
        Path wal = root.resolve(WAL);
        if (!Files.isDirectory(wal)) {
            throw new IntegrityFailed(wal + " is not a directory, or a link to one");
        }
        DataDirectory found = new DataDirectory(
                root,
                FileStat.of(root),
                postgres,
                control,
                wal.toRealPath(),
                Files.isSymbolicLink(wal),
                tablespaces(root, "PG_" + postgres + "_" + control.catalogVersion()));
        found.requireApart();
        return found;
    }

    /** @throws RefusedForSafety if a server runs on the directory, or if the last one was not stopped cleanly */
    static void requireStopped(Path root) throws IOException {
        Optional<Long> pid = RunningServer.on(root);
        if (pid.isPresent()) {
            throw new RefusedForSafety("a server runs on " + root + " (process " + pid.get() + ")", ONLINE_HINT);
        }
        PgControl control = readControl(root);
        if (!control.state().isShutDown()) {
            throw new RefusedForSafety(
                    root + " was not shut down cleanly: pg_control says '" + control.state() + "'",
                    "if this is the server's own directory and not a copy of it, start the server and stop it with pg_ctl stop -m fast;"
                            + " a copy that is started may archive and replicate as the server does");
        }
        for (String name : new String[] {"backup_label", "tablespace_map"}) {
            if (Files.exists(root.resolve(name))) {
                throw new RefusedForSafety(root + " holds a " + name + ": it is itself a copy that was never started");
            }
        }
    }

    static PgControl readControl(Path root) throws IOException {
        if (!Files.isRegularFile(root.resolve(PgControl.PATH))) {
            throw new UsageError(root + " is not a data directory: " + PgControl.PATH + " is missing");
        }
        return PgControl.read(root);
    }

    ClusterFacts facts() {
        return facts(postgres, control);
    }

    /** @param postgres major version, which is not in the control file */
    static ClusterFacts facts(int postgres, PgControl control) {
        return new ClusterFacts(
                new SystemIdentifier(control.systemIdentifier()),
                postgres,
                control.version(),
                control.catalogVersion(),
                control.segmentSize(),
                control.blockSize(),
                control.walBlockSize(),
                control.relationSegmentBlocks(),
                control.checksumVersion());
    }

    private static int majorVersion(Path root) throws IOException {
        Path file = root.resolve("PG_VERSION");
        if (!Files.isRegularFile(file)) {
            throw new UsageError(root + " is not a data directory: PG_VERSION is missing");
        }
        String text = WholeFile.SMALL.text(file).strip();
        if (!text.matches("[1-9][0-9]{0,2}")) {
            throw new IntegrityFailed(file + " says '" + text + "', which is not a version of PostgreSQL");
        }
        return Integer.parseInt(text);
    }

    private static void requireVersionsAgree(Path root, int postgres, PgControl control) {
        boolean agree = switch (control.version()) {
            case 1300 -> postgres >= 13 && postgres <= 16;
            case 1700 -> postgres == 17;
            case 1800 -> postgres == 18;
            case 1905 -> postgres == 19;
            default -> false;
        };
        if (!agree) {
            throw new IntegrityFailed(
                    root + ": PG_VERSION says " + postgres + ", the control file has version " + control.version());
        }
    }

    private static List<TablespaceSource> tablespaces(Path root, String versionDirectory) throws IOException {
        List<TablespaceSource> found = new ArrayList<>();
        try (DirectoryStream<Path> links = Files.newDirectoryStream(root.resolve(TABLESPACES))) {
            for (Path link : links) {
                if (Files.isSymbolicLink(link)) {
                    found.add(tablespace(root, link, versionDirectory));
                }
            }
        }
        found.sort(Comparator.comparingLong(TablespaceSource::oid));
        return found;
    }

    private static TablespaceSource tablespace(Path root, Path link, String versionDirectory) throws IOException {
        String name = link.getFileName().toString();
        if (!name.matches("[1-9][0-9]{0,9}") || Long.parseLong(name) > 0xFFFFFFFFL) {
            throw new RefusedForSafety(link + " is a link that is not a tablespace's");
        }
        Path location;
        try {
            location = link.toRealPath();
        } catch (IOException e) {
            throw new RefusedForSafety(
                    "tablespace " + name + ": " + link + " is a broken link, or a loop: " + e.getMessage(), e);
        }
        Path content = location.resolve(versionDirectory);

        boolean inside = location.startsWith(root) && !location.equals(root);
        return new TablespaceSource(
                Long.parseLong(name),
                location,
                Files.isDirectory(content) ? content.toRealPath() : content,
                FileStat.of(location),
                inside ? FilePath.relativeTo(root, location) : null);
    }

    // Each file must be reachable in one way only. Otherwise the backup would contain it twice, or a restore would
    // write one directory into another.
    private void requireApart() {
        for (TablespaceSource one : tablespaces) {
            requireOutside(one, root, "the data directory");
            if (walIsLink) {
                requireOutside(one, wal, "pg_wal");
            }
            for (TablespaceSource other : tablespaces) {
                if (one.oid() != other.oid()) {
                    requireNotIn(
                            one.content(),
                            other.content(),
                            "tablespace " + one.oid() + " is in tablespace " + other.oid());
                }
            }
            FilePath inside = one.inside();
            if (inside != null && inside.isBelow(FilePath.of(TABLESPACES))) {
                throw new RefusedForSafety("tablespace " + one.oid() + " is at " + one.location()
                        + ", which is reserved for the links to tablespaces");
            }
        }
        if (walIsLink && wal.startsWith(root)) {
            throw new RefusedForSafety("pg_wal is a link to " + wal + ", which is in the data directory itself");
        }
    }

    private static void requireOutside(TablespaceSource tablespace, Path directory, String what) {
        requireNotIn(directory, tablespace.content(), what + " is in tablespace " + tablespace.oid());
    }

    private static void requireNotIn(Path inner, Path outer, String what) {
        if (inner.startsWith(outer)) {
            throw new RefusedForSafety(what + ": " + inner + " is in " + outer);
        }
    }

    /** Returns the tablespace whose location is this directory in the data directory; null if there is none. */
    @Nullable
    TablespaceSource tablespaceAt(FilePath path) {
        for (TablespaceSource tablespace : tablespaces) {
            if (path.equals(tablespace.inside())) {
                return tablespace;
            }
        }
        return null;
    }
}
