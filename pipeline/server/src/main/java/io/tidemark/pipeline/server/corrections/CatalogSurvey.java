package io.tidemark.pipeline.server.corrections;

import io.tidemark.pipeline.postgres.wal.heap.NamingCatalog;
import io.tidemark.pipeline.postgres.wal.heap.RelationKind;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.postgres.wal.log.RelationLengths;
import io.tidemark.pipeline.server.corrections.Corrections.Kind;
import java.io.IOException;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/** Decides a {@link NeededCorrections}: first from the catalogs of the backup, then from what the WAL may change in them. One use. Blocks. */
final class CatalogSurvey {
    private static final long PG_FOREIGN_DATA_WRAPPER = 2328;
    private static final long PG_SUBSCRIPTION = 6100;
    private static final long TEMPLATE0 = 4;

    /** {@code pg_depend}, {@code pg_index} and {@code pg_partitioned_table}. */
    private static final List<Long> USING_COLLATIONS = List.of(2608L, 2610L, 3350L);

    private final Set<Kind> asked;
    private final Function<StoredCollation.Library, Set<String>> versionsOfHost;
    private final Map<Kind, String> found = new EnumMap<>(Kind.class);
    private final Map<Kind, String> doubted = new EnumMap<>(Kind.class);

    /** One collation for each library and version. The WAL may begin to use it. */
    private final Map<String, StoredCollation> known = new TreeMap<>();

    /**
     * The catalogs of connections are empty so far, so their first row adds a page. The metadata may lack a record that continues in the next segment, so
     * {@code pg_foreign_server} and {@code pg_replication_origin} are watched too.
     */
    private final Set<Long> filesOfConnections = new HashSet<>(Set.of(1417L, 6000L));

    /** Whether the WAL may use a collation that the backup does not. */
    private boolean mayUseMore;

    /** @param versionsOfHost returns none if they are not known */
    CatalogSurvey(Set<Kind> asked, Function<StoredCollation.Library, Set<String>> versionsOfHost) {
        this.asked = asked;
        this.versionsOfHost = versionsOfHost;
    }

    private boolean isUndecided(Kind kind) {
        return asked.contains(kind) && !found.containsKey(kind) && !doubted.containsKey(kind);
    }

    private boolean isSought(Kind kind) {
        return asked.contains(kind) && !found.containsKey(kind);
    }

    /** @param emptied the OIDs of the databases that come back without their data */
    void readShared(LocalCatalogs global, Set<Long> emptied) throws IOException {
        readConnections(global, PG_SUBSCRIPTION, "subscriptions");
        if (isSought(Kind.COLLATIONS)) {
            global.eachRow(
                    NamingCatalog.DATABASE.table(),
                    row -> StoredCollation.ofDatabase(row)
                            .filter(one -> one.oid() != TEMPLATE0 && !emptied.contains(one.oid()))
                            .ifPresent(one -> compare(one, "the collation of database " + one.name(), found)));
        }
    }

    void readDatabase(LocalCatalogs database) throws IOException {
        readConnections(database, PG_FOREIGN_DATA_WRAPPER, "dblink or a foreign data wrapper");
        if (!isSought(Kind.COLLATIONS)) {
            return;
        }
        Map<Long, StoredCollation> byOid = new HashMap<>();
        database.eachRow(
                HostCollations.PG_COLLATION,
                row -> StoredCollation.ofCollation(row).ifPresent(one -> {
                    byOid.put(one.oid(), one);
                    known.putIfAbsent(one.library() + one.version(), one);
                }));
        for (long catalog : USING_COLLATIONS) {
            // An OID is aligned in every row, also in a vector. Another number that equals it only causes a needless
            // comparison.
            database.eachRow(catalog, row -> {
                for (int at = 0; at + Integer.BYTES <= row.limit(); at += Integer.BYTES) {
                    StoredCollation used = byOid.remove(Integer.toUnsignedLong(row.getInt(at)));
                    if (used != null) {
                        compare(used, "collation " + used.name(), found);
                    }
                }
            });
        }
    }

    private void readConnections(LocalCatalogs catalogs, long catalog, String objects) throws IOException {
        if (isSought(Kind.DISCONNECT)) {
            filesOfConnections.addAll(catalogs.filesOf(catalog));
            catalogs.eachRow(catalog, row -> found.put(Kind.DISCONNECT, "the copy has " + objects));
            if (catalogs.hasPages(catalog)) {
                // A row that the WAL adds to such a page does not show in its metadata.
                doubted.putIfAbsent(Kind.DISCONNECT, "the copy may have " + objects);
            }
        }
    }

    private void compare(StoredCollation collation, String words, Map<Kind, String> ifOther) {
        Set<String> here = versionsOfHost.apply(collation.library());
        if (here.isEmpty()) {
            doubted.putIfAbsent(Kind.COLLATIONS, "this host's version of " + words + " is not known");
        } else if (!here.contains(collation.version())) {
            ifOther.putIfAbsent(Kind.COLLATIONS, "this host has another version of " + words);
        }
    }

    boolean needsTheWal() {
        return isUndecided(Kind.DISCONNECT) || (isUndecided(Kind.COLLATIONS) && !mayUseMore);
    }

    /** The facts may be those of many segments together. */
    boolean mayMatter(LogFacts facts) {
        return (isUndecided(Kind.DISCONNECT) && mayAddConnection(facts))
                || (isUndecided(Kind.COLLATIONS) && !mayUseMore && mayUseCollation(facts));
    }

    /** Takes the facts of one segment. */
    void readWal(LogFacts facts) {
        if (isUndecided(Kind.DISCONNECT) && mayAddConnection(facts)) {
            doubted.put(Kind.DISCONNECT, "the WAL may add a connection to another server");
        }
        mayUseMore |= mayUseCollation(facts);
    }

    private boolean mayAddConnection(LogFacts facts) {
        RelationLengths lengths = facts.changed().lengths();
        return facts.lacksSeam()
                || lengths.isShortened()
                || lengths.grown().stream().anyMatch(length -> filesOfConnections.contains(length.file()))
                // VACUUM FULL gives a catalog a file that is not watched.
                || facts.removals().stream()
                        .flatMap(one -> one.files().stream())
                        .anyMatch(filesOfConnections::contains)
                || facts.names().stream()
                        .anyMatch(named -> named.change().row().name().equals("dblink_pkey_results"));
    }

    /** An index, a partitioned table and a database each get a new name. */
    private static boolean mayUseCollation(LogFacts facts) {
        return facts.isCut(LogFacts.Part.NAMES)
                || facts.names().stream()
                        .map(named -> named.change().row().relation())
                        .anyMatch(relation -> relation == null
                                || relation.kind() == RelationKind.INDEX
                                || relation.kind() == RelationKind.PARTITIONED_TABLE);
    }

    void doubtAll(String reason) {
        asked.forEach(kind -> doubted.putIfAbsent(kind, reason));
    }

    NeededCorrections result() {
        if (mayUseMore && isUndecided(Kind.COLLATIONS)) {
            known.values().forEach(one -> compare(one, "collation " + one.name() + ", which the WAL may use", doubted));
        }
        return new NeededCorrections(found, doubted);
    }
}
