package io.tidemark.pipeline.catalog.names;

import io.tidemark.pipeline.catalog.names.KnownNames.Known;
import io.tidemark.pipeline.catalog.names.RemovedObject.How;
import io.tidemark.pipeline.wal.heap.RelationKind;
import io.tidemark.pipeline.wal.log.LogFacts.Removal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Finds out what a commit dropped or truncated. Commits of VACUUM FULL, CLUSTER, REINDEX, ALTER TABLE and REFRESH MATERIALIZED
 * VIEW look similar: these commands create a temporary copy of the relation, exchange the files, and drop the copy with the old
 * file. Such copies are not reported.
 */
final class RemovalReading {
    private final KnownNames names;
    private final Removal removal;
    private final List<RemovedObject> objects = new ArrayList<>();
    private final List<Long> unnamed = new ArrayList<>();

    private RemovalReading(KnownNames names, Removal removal) {
        this.names = names;
        this.removal = removal;
    }

    /** @param names at the time of the commit */
    static List<RemovedObject> of(KnownNames names, Removal removal) {
        return new RemovalReading(names, removal).objects();
    }

    private List<RemovedObject> objects() {
        removal.dropped().forEach(this::dropped);
        boolean hasUnknownFiles = false;
        for (long file : removal.files()) {
            Known owner = names.ownerOf(removal.database(), file);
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
        objects.sort(Comparator.comparing(RemovedObject::kind).thenComparing(RemovedObject::toString));
        return objects;
    }

    private void dropped(long oid) {
        Known known = names.relation(removal.database(), oid);
        if (known == null) {
            unnamed.add(oid);
        } else if (known.relation().rewrites() == 0
                && known.madeBy() != removal.xid()
                && !known.relation().kind().isPart()) {
            objects.add(object(How.DROPPED, known));
        }
    }

    private void truncated(Known owner) {
        long oid = owner.row().oid();
        Known now = names.relation(removal.database(), oid);
        if (now == null
                || oid < BackupNames.FIRST_OF_USERS
                || now.relation().rewrites() != 0
                || now.relation().kind() != RelationKind.TABLE
                || now.relation().tablespace() != owner.relation().tablespace()
                || removal.dropped().contains(oid)) {
            return;
        }
        objects.add(object(How.TRUNCATED, now));
    }

    /** Adds partitioned tables, which have no file of their own. */
    private void truncatedWithPartitions(long oid) {
        Known known = names.relation(removal.database(), oid);
        if (known != null
                && known.relation().kind() == RelationKind.PARTITIONED_TABLE
                && !removal.dropped().contains(oid)
                && objects.stream().anyMatch(one -> one.how() == How.TRUNCATED)) {
            objects.add(object(How.TRUNCATED, known));
        }
    }

    private RemovedObject object(How how, Known known) {
        return new RemovedObject(
                how,
                known.row().oid(),
                known.relation().kind(),
                names.schema(removal.database(), known.relation().schema()),
                known.row().name(),
                known.relation().schema());
    }
}
