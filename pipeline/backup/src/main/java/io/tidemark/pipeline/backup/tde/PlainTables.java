package io.tidemark.pipeline.backup.tde;

import static java.util.Objects.requireNonNull;

import io.tidemark.crypto.postgres.RelFileLocator;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.postgres.wal.heap.CatalogChange;
import io.tidemark.pipeline.postgres.wal.heap.CatalogRow;
import io.tidemark.pipeline.postgres.wal.heap.RelationKind;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.FileState;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.StoredFile;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestReader;
import io.tidemark.pipeline.repository.catalog.manifest.RelationSegment;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.search.names.BackupNames;
import io.tidemark.sinks.StoreException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Finds the user's tables that pg_tde does not encrypt, in a finished backup. The files alone do not tell them: after VACUUM FULL
 * a system catalog has a file number like any table, and indexes and TOAST tables have files of their own.
 */
public final class PlainTables {
    /** The names of all relations are held in memory. */
    private static final long MOST_FILES = 200_000;

    private final Predicate<StoredFile> mayBeEncrypted;
    private final List<String> names = new ArrayList<>();
    private final List<String> tables = new ArrayList<>();
    private long count;

    private PlainTables(Predicate<StoredFile> mayBeEncrypted) {
        this.mayBeEncrypted = mayBeEncrypted;
    }

    /**
     * Emits the tables. Empty if pg_tde has no keys, if the backup is too large for this, or if its catalogs cannot be read.
     *
     * @param files how many files the backup has
     * @param keys may be closed: they only say which relations have one
     */
    public static Mono<TdeSummary.Files> of(
            SealedObjects objects, Header backup, long files, SeenKeys keys, Scheduler cpu) {
        // An encrypted table that has no rows yet looks plain.
        Predicate<StoredFile> hasKey = file -> {
            RelFileLocator relation = requireNonNull(file.relation()).locator();
            return keys.has(relation) || keys.whyClosed(relation).isPresent();
        };
        return keys.isEmpty() || files > MOST_FILES ? Mono.empty() : of(objects, backup, hasKey, cpu);
    }

    /** Does the same for a stored backup of a cluster with pg_tde. Without the keys, it leaves out the tables that have no rows. */
    public static Mono<TdeSummary.Files> withRows(SealedObjects objects, Header backup, Scheduler cpu) {
        return objects.facts(ObjectNames.manifest(backup.cluster().systemIdentifier(), backup.label()))
                .filter(facts -> facts.whole("files").orElse(0) <= MOST_FILES)
                .flatMap(any -> of(objects, backup, file -> file.size() == 0, cpu));
    }

    private static Mono<TdeSummary.Files> of(
            SealedObjects objects, Header backup, Predicate<StoredFile> mayBeEncrypted, Scheduler cpu) {
        SystemIdentifier system = backup.cluster().systemIdentifier();
        return Mono.defer(() -> new BackupNames(objects, system, backup, cpu).read())
                .filter(rows -> !rows.isEmpty())
                .map(PlainTables::tables)
                .flatMap(tables -> ManifestReader.lines(
                                objects.file(ObjectNames.manifest(system, backup.label())),
                                backup.label().toString())
                        .ofType(StoredFile.class)
                        .collect(() -> new PlainTables(mayBeEncrypted), (found, file) -> found.add(file, tables)))
                .map(found -> new TdeSummary.Files(found.names, found.tables, found.count, TdeSummary.Counted.TABLES))
                .onErrorComplete(why -> why instanceof TidemarkException || why instanceof StoreException);
    }

    /** Returns the name of each table and materialized view that a user has made, by its database and its file number. */
    private static Map<List<Long>, String> tables(List<CatalogChange> rows) {
        Map<List<Long>, String> parents = new HashMap<>();
        rows.stream()
                .filter(one -> one.row().relation() == null)
                .forEach(one -> parents.put(
                        List.of(one.database(), one.row().oid()), one.row().name()));
        Map<List<Long>, String> tables = new HashMap<>();
        for (CatalogChange one : rows) {
            CatalogRow.Relation relation = one.row().relation();
            if (relation != null
                    && one.row().oid() >= BackupNames.FIRST_OF_USERS
                    // VACUUM FULL leaves the row of a transient table, which names the new file.
                    && relation.rewrites() == 0
                    && (relation.kind() == RelationKind.TABLE || relation.kind() == RelationKind.MATERIALIZED_VIEW)) {
                tables.put(
                        List.of(one.database(), relation.file()),
                        parents.getOrDefault(List.of(0L, one.database()), Long.toString(one.database())) + "."
                                + parents.getOrDefault(
                                        List.of(one.database(), relation.schema()), Long.toString(relation.schema()))
                                + "." + one.row().name());
            }
        }
        return tables;
    }

    private void add(StoredFile file, Map<List<Long>, String> all) {
        RelationSegment relation = file.relation();
        if (relation == null || !TdeSummary.isFirstFile(relation) || file.state() != FileState.PLAIN) {
            return;
        }
        String table = all.get(
                List.of(relation.locator().database(), relation.locator().relation()));
        if (table != null && !mayBeEncrypted.test(file)) {
            count++;
            if (names.size() < TdeSummary.MOST_NAMES) {
                names.add(file.path().toString());
                tables.add(table);
            }
        }
    }
}
