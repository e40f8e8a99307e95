package io.tidemark.pipeline.rescue.scratch;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.pipeline.rescue.scratch.ScratchServer.value;

import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.QueryResult;
import io.tidemark.pipeline.restore.holes.WholeDatabaseNeeded;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Sees to it that no row comes from a file that lacks pages. A hole would read as a table with too few rows, without any error. Blocks.
 *
 * <ol>
 * <li>{@link #removeHoles} deletes the holes after recovery, so that every query that opens one fails.
 * <li>{@link #require} asks the recovered server which files the tables have now. None may be a hole, and replay must not have skipped a
 *     record for any of them.
 * </ol>
 */
record FileProof(ScratchPlace place, RestorePlan plan) {
    private static final String FILES = """
            WITH tables AS (
              SELECT unnest(%s)::oid AS oid
              UNION SELECT oid FROM pg_class WHERE oid < 16384 OR relkind = 'S'
              UNION SELECT objid FROM pg_depend WHERE classid = 'pg_class'::regclass AND deptype = 'e'),
            stored AS (TABLE tables UNION SELECT reltoastrelid FROM pg_class WHERE oid IN (TABLE tables))
            SELECT oid::regclass, file FROM (TABLE stored UNION SELECT indexrelid FROM pg_index WHERE indrelid IN (TABLE stored)) r,
              pg_relation_filenode(oid) file WHERE file IS NOT NULL ORDER BY oid""";

    private static final Pattern RELATION_FILE =
            Pattern.compile(".*/(?:base|PG_[^/]+)/[0-9]+/([0-9]{1,10})(?:_[a-z]+)?(?:\\.[0-9]+)?");

    /** Source: PostgreSQL 15 to 19, {@code report_invalid_page} (xlogutils.c). */
    private static final Pattern INVALID_PAGE = Pattern.compile(
            "page [0-9]+ of relation (?:global|\\S*/([0-9]{1,10}))/([0-9]{1,10})\\S* (?:is uninitialized|does not exist)");

    /** The checkpoint comes first, because the server fails if it cannot write a page that replay has changed. */
    void removeHoles(ScratchServer server) {
        if (plan.holes().isEmpty()) {
            return;
        }
        var unused = server.inAnyDatabase(session -> await(session.query("CHECKPOINT")));
        try {
            // The tablespaces are in the scratch directory too, so the walk follows no link.
            Files.walkFileTree(place.root(), new SimpleFileVisitor<>() {
                @Override
                public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                    Matcher name = RELATION_FILE.matcher(file.toString());
                    if (name.matches() && plan.holes().files().contains(Long.parseLong(name.group(1)))) {
                        Files.deleteIfExists(file);
                    }
                    return FileVisitResult.CONTINUE;
                }

                @Override
                public FileVisitResult visitFileFailed(Path file, IOException why) throws IOException {
                    if (why instanceof NoSuchFileException) {
                        // The running server has removed one of its own files.
                        return FileVisitResult.CONTINUE;
                    }
                    throw why;
                }
            });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Checks some tables with their TOAST tables and indexes. It also checks the catalogs, the sequences and the tables of extensions.
     *
     * @param tables their names or OIDs
     * @throws WholeDatabaseNeeded if the check fails in a copy with holes
     */
    void require(PostgresConnection session, List<String> tables) {
        Set<Long> incomplete = withSkippedRecords();
        if (plan.holes().isEmpty() && incomplete.isEmpty()) {
            return;
        }
        String query = String.format(Locale.ROOT, FILES, ScriptText.relations(tables));
        for (QueryResult.Row row : awaitList(session.rows(query))) {
            long file = Long.parseLong(value(row, 1));
            if (plan.holes().files().contains(file)) {
                throw new WholeDatabaseNeeded(
                        StoredNames.shown(session, value(row, 0)) + " is needed, and its file was left out");
            }
            if (incomplete.contains(file)) {
                String why = "the WAL changes a page of " + StoredNames.shown(session, value(row, 0))
                        + " that the restored file does not have";
                if (!plan.holes().isEmpty()) {
                    throw new WholeDatabaseNeeded(why);
                }
                throw new IntegrityFailed(
                        why + "; no file was made",
                        "choose another backup with --backup, or accept that rows may be missing: --server-setting ignore_invalid_pages=on");
            }
        }
        if (!plan.holes().isEmpty() && !plan.holes().files().containsAll(incomplete)) {
            throw new WholeDatabaseNeeded("the WAL changes a page that a restored file does not have");
        }
    }

    /** Returns the numbers of the files for which {@code ignore_invalid_pages} has let replay go on. */
    private Set<Long> withSkippedRecords() {
        try (Stream<String> lines = Files.lines(place.root().resolve("server.log"), StandardCharsets.ISO_8859_1)) {
            return lines.map(INVALID_PAGE::matcher)
                    .filter(Matcher::find)
                    .filter(page -> page.group(1) == null
                            || !plan.databases().leftOut().containsKey(Long.parseLong(page.group(1))))
                    .map(page -> Long.valueOf(page.group(2)))
                    .collect(Collectors.toSet());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
