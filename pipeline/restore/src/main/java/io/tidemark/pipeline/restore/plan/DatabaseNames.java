package io.tidemark.pipeline.restore.plan;

import io.tidemark.pipeline.restore.draft.ReplayedDatabases;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The databases of a backup, and what recovery does to them.
 *
 * @param stored the databases in the backup's {@code pg_database}
 */
record DatabaseNames(List<StoredDatabase> stored, ReplayedDatabases.Changes changes) {
    /** Returns the last name of each database by its OID, also of those that recovery drops. */
    Map<Long, String> all() {
        Map<Long, String> names = new TreeMap<>();
        stored.forEach(database -> names.put(database.oid(), database.name()));
        names.putAll(changes.names());
        return names;
    }

    Map<Long, String> atTarget() {
        Map<Long, String> there = all();
        there.keySet().removeAll(changes.dropped());
        return there;
    }
}
