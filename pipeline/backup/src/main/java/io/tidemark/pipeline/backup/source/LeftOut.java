package io.tidemark.pipeline.backup.source;

import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.filling.FillingDirectory;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Decides what no backup contains, because a server creates it again or would be misled by it. Source: PostgreSQL 17,
 * src/backend/backup/basebackup.c, {@code excludeFiles} and {@code excludeDirContents}.
 */
final class LeftOut {
    private static final String TEMPORARY_PREFIX = "pgsql_tmp";
    private static final Pattern TEMPORARY_RELATION =
            Pattern.compile("t[0-9]+_[0-9]+(?:_(?:fsm|vm|init))?(?:\\.[0-9]+)?");
    private static final String RELATION_CACHE = "pg_internal.init";

    private static final Set<String> TOP_ENTRIES = Set.of(
            "postmaster.pid",
            "postmaster.opts",
            "backup_label",
            "tablespace_map",
            "backup_manifest",
            "postgresql.auto.conf.tmp",
            "current_logfiles.tmp",
            // Only a stray one gets this far, which pg_rewind has copied with two sets of stale files.
            FillingDirectory.NAME,
            // Created by mkfs if the data directory is a mount point; belongs to root.
            "lost+found");

    private static final Set<String> CONTENTS = Set.of(
            "pg_dynshmem",
            "pg_notify",
            "pg_replslot",
            "pg_serial",
            "pg_snapshots",
            "pg_stat_tmp",
            "pg_subtrans",
            "pg_wal/archive_status",
            "pg_wal/summaries");

    private static final Set<String> POSTGRES_DIRECTORIES = Set.of(
            "base",
            "global",
            "pg_commit_ts",
            "pg_logical",
            "pg_multixact",
            "pg_stat",
            "pg_tblspc",
            "pg_tde",
            "pg_twophase",
            "pg_xact");

    private static final FilePath PG_TDE = FilePath.of(TdeFiles.DIRECTORY);

    private LeftOut() {}

    /** Whether the file is the unfinished part of a key rotation. pg_tde renames it when it is complete. */
    private static boolean isHalfOfARotation(FilePath path) {
        return path.isDirectlyBelow(PG_TDE) && path.name().endsWith(".r");
    }

    /** Whether the entry is left out, with everything below it. */
    static boolean entry(FilePath path) {
        String name = path.name();
        return name.startsWith(TEMPORARY_PREFIX)
                || name.startsWith(RELATION_CACHE)
                || isHalfOfARotation(path)
                || isTemporary(path)
                || path.isAtTop() && TOP_ENTRIES.contains(name);
    }

    /** Whether the file belongs to a temporary table, for example {@code base/5/t3_16432}. */
    private static boolean isTemporary(FilePath path) {
        if (!path.name().startsWith("t")) {
            return false;
        }
        String[] parts = path.toString().split("/", -1);
        boolean inDatabase =
                parts[0].equals("base") && parts.length == 3 || parts[0].equals("pg_tblspc") && parts.length == 5;
        return inDatabase && TEMPORARY_RELATION.matcher(parts[parts.length - 1]).matches();
    }

    /** Whether the directory is kept, but its content is left out. */
    static boolean content(FilePath path) {
        return CONTENTS.contains(path.toString());
    }

    /** Whether PostgreSQL keeps its own files here. A link in such a place would hide data from the backup. */
    static boolean isPostgresOwn(FilePath path) {
        String text = path.toString();
        int slash = text.indexOf('/');
        return POSTGRES_DIRECTORIES.contains(slash < 0 ? text : text.substring(0, slash)) || text.equals("PG_VERSION");
    }
}
