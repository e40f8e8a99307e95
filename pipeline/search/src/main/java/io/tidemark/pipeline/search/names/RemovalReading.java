package io.tidemark.pipeline.search.names;

import io.tidemark.crypto.postgres.Lsn;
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
import java.util.Optional;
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
    static List<RemovedObject> of(CatalogVersions names, Removal removal, List<Truncations.Truncation> truncations) {
        return new RemovalReading(names, removal).objects(truncations);
    }

    private List<RemovedObject> objects(List<Truncations.Truncation> truncations) {
        removal.dropped().forEach(this::dropped);
        for (Truncations.Truncation one : truncations) {
            Optional.ofNullable(names.at(key(one.table()), one.at()))
                    .ifPresent(then -> add(How.TRUNCATED, then, one.at()));
        }
        // If all files are known, the unnamed relations were temporary ones, whose files are not in the log. Nobody
        // needs them.
        if (!unnamed.isEmpty()
                && removal.files().stream()
                        .anyMatch(file -> names.ownerOf(new Id(removal.database(), file), removal.lsn()) == null)) {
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
                && !names.isMadeBy(key(oid), Set.of(removal.xid()))
                && !known.relation().kind().isPart()) {
            add(How.DROPPED, known, removal.lsn().plus(-1));
        }
    }

    /** The transaction may have renamed the schema, before or after the statement. The object then has both names. */
    private void add(How how, Version known, Lsn at) {
        long schema = known.relation().schema();
        for (Lsn when : List.of(at, removal.lsn())) {
            objects.add(new RemovedObject(
                    how,
                    known.row().oid(),
                    known.relation().kind(),
                    names.schema(removal.database(), schema, when),
                    known.row().name(),
                    schema));
        }
    }
}
