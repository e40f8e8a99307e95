package io.tidemark.pipeline.search.names;

import io.tidemark.pipeline.postgres.wal.heap.NamingCatalog;
import io.tidemark.pipeline.postgres.wal.heap.RelationKind;
import io.tidemark.pipeline.postgres.wal.log.LogFacts.Removal;
import io.tidemark.pipeline.search.names.CatalogVersions.Key;
import io.tidemark.pipeline.search.names.CatalogVersions.Version;
import io.tidemark.pipeline.search.names.RemovedObject.How;
import io.tidemark.pipeline.search.names.TableNames.Id;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Finds out what a commit dropped or truncated. Commits of VACUUM FULL, CLUSTER, REINDEX, ALTER TABLE and REFRESH MATERIALIZED
 * VIEW look similar: these commands create a temporary copy of the relation, exchange the files, and drop the copy with the old
 * file. Such copies are not reported.
 */
final class RemovalReading {
    private final CatalogVersions names;
    private final Removal removal;
    private final Set<RemovedObject> objects = new HashSet<>();
    private final List<Long> unnamed = new ArrayList<>();

    private RemovalReading(CatalogVersions names, Removal removal) {
        this.names = names;
        this.removal = removal;
    }

    /** Blocks. */
    static List<RemovedObject> of(CatalogVersions names, Removal removal) {
        return new RemovalReading(names, removal).objects();
    }

    private List<RemovedObject> objects() {
        removal.dropped().forEach(this::dropped);
        boolean hasUnknownFiles = false;
        for (long file : removal.files()) {
            Version owner = names.ownerOf(new Id(removal.database(), file), removal.lsn());
            hasUnknownFiles |= owner == null;
            if (owner != null) {
                truncated(owner);
            }
        }
        if (!objects.isEmpty()) {
            removal.locked().forEach(this::truncatedWithPartitions);
        }
        // If all files are known, the unnamed relations were temporary ones, whose files are not in the log. Nobody
        // needs them.
        if (hasUnknownFiles) {
            unnamed.forEach(oid -> objects.add(new RemovedObject(How.DROPPED, oid, RelationKind.OTHER, null, null)));
        }
        return objects.stream()
                .sorted(Comparator.comparing(RemovedObject::kind).thenComparing(RemovedObject::toString))
                .toList();
    }

    private Key key(long oid) {
        return new Key(NamingCatalog.RELATION, removal.database(), oid);
    }

    private void dropped(long oid) {
        Version known = names.at(key(oid), removal.lsn());
        if (known == null) {
            unnamed.add(oid);
        } else if (known.relation().rewrites() == 0
                && !names.isMadeBy(key(oid), removal.xid())
                && !known.relation().kind().isPart()) {
            objects.add(object(How.DROPPED, known));
        }
    }

    private void truncated(Version owner) {
        long oid = owner.row().oid();
        if (oid < BackupNames.FIRST_OF_USERS
                || owner.relation().rewrites() != 0
                || owner.relation().kind() != RelationKind.TABLE
                || removal.dropped().contains(oid)) {
            return;
        }
        // SET TABLESPACE also gives a table a new file without a copy.
        Version next = names.successor(removal.database(), owner, removal.lsn());
        Version now = names.at(key(oid), removal.lsn());
        // A rewrite gives it the file of its copy, which has the copy's OID as its number.
        boolean keepsRows = next != null
                && (next.relation().tablespace() != owner.relation().tablespace()
                        || removal.dropped().contains(next.relation().file()));
        if (now != null && !keepsRows) {
            objects.add(object(How.TRUNCATED, now));
        }
    }

    /** Adds partitioned tables, which have no file of their own. */
    private void truncatedWithPartitions(long oid) {
        Version known = names.at(key(oid), removal.lsn());
        if (known != null
                && known.relation().kind() == RelationKind.PARTITIONED_TABLE
                && !removal.dropped().contains(oid)
                && objects.stream().anyMatch(one -> one.how() == How.TRUNCATED)) {
            objects.add(object(How.TRUNCATED, known));
        }
    }

    private RemovedObject object(How how, Version known) {
        return new RemovedObject(
                how,
                known.row().oid(),
                known.relation().kind(),
                names.schema(removal.database(), known.relation().schema(), removal.lsn()),
                known.row().name(),
                known.relation().schema());
    }
}
