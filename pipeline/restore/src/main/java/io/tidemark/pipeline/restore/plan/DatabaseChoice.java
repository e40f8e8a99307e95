package io.tidemark.pipeline.restore.plan;

import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.catalog.manifest.RelationSegment;
import io.tidemark.pipeline.restore.draft.ReplayedDatabases;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Which databases come back without their data ({@code restore --database}). Their files have the right length and take no
 * space. Replay can write into them, and DROP DATABASE removes them. Their {@code PG_VERSION} has only
 * zeros too: PostgreSQL then refuses a login before it reads the empty catalogs, which would crash the server. Pure.
 *
 * @param leftOut the names of these databases, by oid
 */
public record DatabaseChoice(Map<Long, String> leftOut) {
    static final DatabaseChoice ALL = new DatabaseChoice(Map.of());

    /**
     * Databases with smaller numbers come from initdb: {@code template0}, {@code template1} and {@code postgres}. Source:
     * PostgreSQL 17, access/transam.h.
     */
    private static final long FIRST_OF_USERS = 16_384;

    private static final Pattern VERSION_OF_DATABASE =
            Pattern.compile("(?:base|pg_tblspc/[0-9]+/[^/]+)/([0-9]{1,10})/PG_VERSION");

    public DatabaseChoice {
        leftOut = Map.copyOf(leftOut);
    }

    /**
     * @param wanted the names that the databases have at the target
     * @param stored the databases in the backup's {@code pg_database}
     * @param changes what recovery does to them. A database that it writes from the WAL comes back with its data in any case
     */
    static DatabaseChoice of(List<String> wanted, List<StoredDatabase> stored, ReplayedDatabases.Changes changes) {
        DatabaseNames known = new DatabaseNames(stored, changes);
        Map<Long, String> names = known.all();
        Map<Long, String> there = known.atTarget();
        for (String name : wanted) {
            if (!there.containsValue(name)) {
                throw new UsageError(
                        "--database '" + name + "': there is no such database at the target",
                        "there are: " + String.join(", ", new TreeSet<>(there.values())));
            }
        }
        Set<Long> empty = new TreeSet<>();
        stored.stream()
                .filter(one -> one.oid() >= FIRST_OF_USERS && !one.isTemplate())
                .forEach(one -> empty.add(one.oid()));
        there.forEach((oid, name) -> {
            if (wanted.contains(name) || name.equals("postgres")) {
                empty.removeAll(withTemplates(oid, changes));
            }
        });
        Map<Long, String> leftOut = new TreeMap<>();
        names.forEach((oid, name) -> {
            if (!Collections.disjoint(empty, withTemplates(oid, changes))) {
                leftOut.put(oid, there.containsKey(oid) ? name : name + " (dropped before the target)");
            }
        });
        return new DatabaseChoice(leftOut);
    }

    /** Returns the database and those whose files recovery copies to make it. */
    private static Set<Long> withTemplates(long database, ReplayedDatabases.Changes changes) {
        Set<Long> all = new HashSet<>();
        Long next = database;
        while (next != null && all.add(next)) {
            next = changes.templates().get(next);
        }
        return all;
    }

    /** Returns whether the file is filled with zeros, because its database comes back without its data. */
    public boolean isLeftOut(FilePath file) {
        if (leftOut.isEmpty()) {
            return false;
        }
        Matcher version = VERSION_OF_DATABASE.matcher(file.toString());
        return version.matches()
                ? leftOut.containsKey(Long.parseLong(version.group(1)))
                : RelationSegment.at(file)
                        .filter(relation ->
                                leftOut.containsKey(relation.locator().database()))
                        .isPresent();
    }

    /** Returns what the user should know, before and after the restore. */
    List<String> notes() {
        return leftOut.isEmpty()
                ? List.of()
                : List.of(
                        "databases that come back without their data: "
                                + String.join(", ", new TreeSet<>(leftOut.values()))
                                + "; a login to them fails, and they can only be dropped",
                        "if recovery ends with 'WAL contains references to invalid pages', these are pages of the databases without data:"
                                + " set ignore_invalid_pages = on until recovery has ended");
    }
}
