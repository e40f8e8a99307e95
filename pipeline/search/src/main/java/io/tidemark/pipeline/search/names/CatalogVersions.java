package io.tidemark.pipeline.search.names;

import static java.util.Objects.requireNonNull;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.postgres.wal.heap.CatalogChange;
import io.tidemark.pipeline.postgres.wal.heap.CatalogRow;
import io.tidemark.pipeline.postgres.wal.heap.CatalogRow.Relation;
import io.tidemark.pipeline.postgres.wal.heap.NamingCatalog;
import io.tidemark.pipeline.postgres.wal.heap.RelationKind;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.search.names.TableNames.Id;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * All versions of the rows that name databases, schemas and relations in one stretch of WAL. A version counts if its transaction commits.
 * Finding that out may take a segment, so it is done only where the answer depends on it. For one thread.
 */
final class CatalogVersions {
    /** The OID of the schema {@code public}. */
    private static final long PUBLIC = 2200;

    /** The OID of the schema {@code pg_toast}. */
    static final long TOAST = 99;

    private static final Pattern COPY = Pattern.compile("pg_temp_([0-9]{1,10})");

    private final LoggedOutcomes outcomes;
    private final Lsn from;
    private final Map<Key, List<Version>> objects = new HashMap<>();
    private final Map<Id, List<Version>> files = new HashMap<>();
    private final Map<Id, Lsn> drops = new HashMap<>();
    private final Set<Long> databases = new HashSet<>();
    private final Map<Key, List<Version>> settled = new HashMap<>();

    record Key(NamingCatalog catalog, long database, long oid) {
        static Key of(CatalogChange change) {
            return new Key(change.catalog(), change.database(), change.row().oid());
        }

        static Key ofRelation(Id id) {
            return new Key(NamingCatalog.RELATION, id.database(), id.number());
        }
    }

    /**
     * @param lsn from where on it holds; invalid if it comes from a backup
     * @param xid the transaction that must commit; 0 if that is known already
     * @param removedBy for a version in a backup, the open transaction that has deleted or replaced it; otherwise 0
     * @param isWhole false if it comes from an update whose record has only the differences
     */
    record Version(Lsn lsn, long xid, long removedBy, CatalogRow row, boolean isWhole) {
        Relation relation() {
            return requireNonNull(row.relation());
        }

        /** Returns the OID of the relation, or of the one that it is a copy of. */
        long table() {
            return relation().rewrites() == 0 ? row.oid() : relation().rewrites();
        }

        private List<Object> name() {
            return row.relation() == null
                    ? List.of(row.name())
                    : List.of(row.name(), relation().schema());
        }
    }

    /** @param from where the backup began, or the WAL begins */
    CatalogVersions(LoggedOutcomes outcomes, Lsn from) {
        this.outcomes = outcomes;
        this.from = from;
    }

    /** Adds the versions in a backup. Of one object, none may come after those from the WAL. */
    void addStored(List<StoredVersion<CatalogChange>> stored) {
        stored.stream()
                .sorted(Comparator.comparingInt(CatalogVersions::turn).thenComparing(one -> one.removedBy() == 0))
                .forEach(one -> add(one.row(), Lsn.INVALID, one.madeBy(), one.removedBy()));
    }

    /** Returns when a version has got its file. In a rewrite the copy has a new file first, then the table, and at last another copy. */
    private static int turn(StoredVersion<CatalogChange> version) {
        CatalogRow row = version.row().row();
        Relation relation = row.relation();
        if (version.madeBy() == 0) {
            return 0;
        }
        if (relation == null || relation.rewrites() == 0) {
            return 2;
        }
        return relation.file() == row.oid() ? 1 : 3;
    }

    /** Adds what a segment has. Segments come in the order of the WAL. */
    void add(LogFacts facts) {
        facts.names().forEach(named -> add(named.change(), named.lsn(), named.xid(), 0));
        for (LogFacts.Removal removal : facts.removals()) {
            outcomes.add(removal.xid(), removal.lsn());
            removal.dropped().forEach(oid -> drops.put(new Id(removal.database(), oid), removal.lsn()));
        }
    }

    private void add(CatalogChange change, Lsn lsn, long xid, long removedBy) {
        List<Version> versions = objects.computeIfAbsent(Key.of(change), first -> new ArrayList<>(1));
        CatalogRow row = change.row();
        Relation relation = row.relation();
        boolean isWhole = relation == null || relation.kind() != RelationKind.OTHER || !lsn.isValid();
        Version version = new Version(lsn, xid, removedBy, isWhole ? row : completed(row, versions), isWhole);
        versions.add(version);
        outcomes.expect(xid);
        outcomes.expect(removedBy);
        if (change.catalog() == NamingCatalog.DATABASE) {
            databases.add(row.oid());
        }
        if (relation != null) {
            // The copy of a catalog in the relation map has a file that its row does not name.
            long file = relation.file() == 0 && relation.rewrites() != 0 ? row.oid() : relation.file();
            if (file != 0) {
                files.computeIfAbsent(new Id(change.database(), file), first -> new ArrayList<>(1))
                        .add(version);
            }
        }
    }

    /** The record of an update has neither the relation's kind nor its field for rewrites. A backup may lack the row of a copy. */
    private static CatalogRow completed(CatalogRow row, List<Version> earlier) {
        Relation now = requireNonNull(row.relation());
        RelationKind kind = now.schema() == TOAST ? RelationKind.TOAST : RelationKind.OTHER;
        Matcher copy = COPY.matcher(row.name());
        long rewrites = copy.matches() ? Long.parseLong(copy.group(1)) : 0;
        if (!earlier.isEmpty()) {
            kind = earlier.get(0).relation().kind();
            rewrites = earlier.get(0).relation().rewrites();
        }
        return new CatalogRow(
                row.oid(), row.name(), new Relation(now.schema(), kind, now.tablespace(), now.file(), rewrites));
    }

    /** Returns the versions of each object, also those that do not count. */
    Map<Key, List<Version>> objects() {
        return Collections.unmodifiableMap(objects);
    }

    /** Returns the OIDs of the databases that are not among the given ones. */
    LongStream newDatabases(Set<Long> old) {
        return databases.stream().filter(oid -> !old.contains(oid)).mapToLong(Long::longValue);
    }

    /** Returns the names that a relation with this OID has had in any database. A database gets the OIDs of its template. */
    Set<String> namesInAnyDatabase(long oid) {
        return databases.stream()
                .flatMap(database ->
                        objects.getOrDefault(new Key(NamingCatalog.RELATION, database, oid), List.of()).stream())
                .map(one -> one.row().name())
                .collect(Collectors.toSet());
    }

    /** Returns the versions that name each file, also those that do not count. */
    Map<Id, List<Version>> files() {
        return Collections.unmodifiableMap(files);
    }

    /** Returns a version with the name that an object has at a position; null if none is known. Blocks. */
    @Nullable
    Version at(Key key, Lsn at) {
        List<Version> names = names(key);
        for (int i = names.size() - 1; i >= 0; i--) {
            if (!names.get(i).lsn().isAfter(at)) {
                return names.get(i);
            }
        }
        return null;
    }

    /** Blocks. */
    @Nullable
    String database(long oid, Lsn at) {
        Version version = at(new Key(NamingCatalog.DATABASE, 0, oid), at);
        return version == null ? null : version.row().name();
    }

    /** Blocks. */
    @Nullable
    String schema(long database, long oid, Lsn at) {
        Version version = at(new Key(NamingCatalog.SCHEMA, database, oid), at);
        if (version != null) {
            return version.row().name();
        }
        // A database that is newer than the backup has this schema from its template, without a row in the log.
        return oid == PUBLIC ? "public" : null;
    }

    /** Returns one version for each name that an object has had, in their order. Blocks. */
    List<Version> names(Key key) {
        List<Version> all = objects.getOrDefault(key, List.of());
        return all.isEmpty() || (all.size() == 1 && all.get(0).isWhole())
                ? all
                : settled.computeIfAbsent(key, any -> settle(key, all));
    }

    /** Returns whether a backup gives an object two names at once, and the WAL does not say which one has come last. */
    boolean isContradictory(Key key) {
        return names(key).stream()
                                .filter(one -> one.xid() == 0 && one.removedBy() == 0)
                                .count()
                        > 1
                && objects.getOrDefault(key, List.of()).stream()
                        .noneMatch(one -> one.lsn().isValid());
    }

    private List<Version> settle(Key key, List<Version> all) {
        Version first = all.get(0);
        // If the creation does not count, nobody else has seen the object.
        if (first.isWhole() && all.stream().allMatch(one -> one.name().equals(first.name()))) {
            return List.of(first);
        }
        List<Version> kept = new ArrayList<>();
        for (Version one : inOrder(all)) {
            if (kept.isEmpty() || !kept.get(kept.size() - 1).name().equals(one.name())) {
                // A rename locks a relation. But others use the old name of a schema or a database until the commit.
                boolean waits = key.catalog() != NamingCatalog.RELATION && !kept.isEmpty() && one.xid() != 0;
                commitOf(one)
                        .map(commit -> waits ? new Version(commit, one.xid(), 0, one.row(), one.isWhole()) : one)
                        .ifPresent(kept::add);
            }
        }
        return kept.isEmpty() && first.isWhole() ? List.of(first) : kept;
    }

    /** A backup does not show the order of its versions. The one that is removed first was there first. */
    private List<Version> inOrder(List<Version> all) {
        Comparator<Version> byRemoval = Comparator.comparing(one -> one.removedBy() == 0
                ? LogSpan.END
                : outcomes.commitOf(one.removedBy(), from).orElse(LogSpan.END));
        return Stream.concat(
                        all.stream().filter(one -> !one.lsn().isValid()).sorted(byRemoval),
                        all.stream().filter(one -> one.lsn().isValid()))
                .toList();
    }

    /** Returns empty if the version does not count. Blocks. */
    Optional<Lsn> commitOf(Version version) {
        return version.xid() == 0
                ? Optional.of(Lsn.INVALID)
                : outcomes.commitOf(version.xid(), version.lsn().isValid() ? version.lsn() : from);
    }

    /** Returns the relation that had a file last before a position, as it was at that time; null if none is known. Blocks. */
    @Nullable
    Version ownerOf(Id file, Lsn at) {
        List<Version> all = files.getOrDefault(file, List.of());
        for (int i = all.size() - 1; i >= 0; i--) {
            Version one = all.get(i);
            if (!one.lsn().isAfter(at)
                    && (one.row().oid() == all.get(0).row().oid()
                            || commitOf(one).isPresent())) {
                return one;
            }
        }
        return null;
    }

    /** Returns the table that has given its file to a copy, as it was with that file; null if it is not known. */
    @Nullable
    Version beforeRewrite(Id file, Version copy) {
        return files.getOrDefault(file, List.of()).stream()
                .filter(one -> one.row().oid() == copy.table())
                .reduce((earlier, later) -> later)
                .orElse(null);
    }

    /** Returns the relation that has a file of this number in another database; null if there is none. A database gets the files of its template. */
    @Nullable
    Version ownerInTemplate(long file) {
        return databases.stream()
                .flatMap(database -> files.getOrDefault(new Id(database, file), List.of()).stream())
                .filter(one -> one.relation().rewrites() == 0)
                .findFirst()
                .orElse(null);
    }

    /** Returns the version that has given a relation its next file before a position; null if there is none. Blocks. */
    @Nullable
    Version successor(long database, Version owner, Lsn at) {
        boolean isOwn = files.containsKey(new Id(database, owner.relation().file()));
        return objects
                .getOrDefault(
                        new Key(NamingCatalog.RELATION, database, owner.row().oid()), List.of())
                .stream()
                .dropWhile(one -> isOwn && !one.equals(owner))
                .filter(one -> !one.lsn().isAfter(at)
                        && one.relation().file() != owner.relation().file()
                        && commitOf(one).isPresent())
                .findFirst()
                .orElse(null);
    }

    /** Returns whether the drop of a relation is committed before a position. */
    boolean isDropped(Id relation, Lsn at) {
        return drops.getOrDefault(relation, LogSpan.END).isBefore(at);
    }

    /** Returns whether a schema is known to have a table at a position. Blocks. */
    boolean hasTablesIn(long database, long schema, Lsn at) {
        return objects.entrySet().stream()
                .filter(one -> one.getKey().catalog() == NamingCatalog.RELATION
                        && one.getKey().database() == database
                        && one.getValue().get(0).relation().schema() == schema
                        && !isDropped(new Id(database, one.getKey().oid()), at))
                .flatMap(one -> Stream.ofNullable(at(one.getKey(), at)))
                .anyMatch(now -> now.lsn().isBefore(at)
                        && now.relation().schema() == schema
                        && now.relation().kind() == RelationKind.TABLE
                        && now.relation().rewrites() == 0);
    }

    /** Returns whether one of some transactions has created an object. */
    boolean isMadeBy(Key key, Set<Long> xids) {
        List<Version> all = objects.getOrDefault(key, List.of());
        return !all.isEmpty()
                && all.get(0).isWhole()
                && xids.contains(all.get(0).xid());
    }
}
