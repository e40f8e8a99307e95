package io.tidemark.pipeline.search.names;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitEach;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.postgres.wal.heap.NamingCatalog;
import io.tidemark.pipeline.postgres.wal.heap.RelationKind;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.postgres.wal.log.LogFacts.Removal;
import io.tidemark.pipeline.postgres.wal.log.RelationLengths;
import io.tidemark.pipeline.postgres.wal.log.RelationLengths.Length;
import io.tidemark.pipeline.repository.catalog.log.ArchivedLog;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.search.names.CatalogVersions.Key;
import io.tidemark.pipeline.search.names.CatalogVersions.Version;
import io.tidemark.pipeline.search.names.TableNames.Id;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds the tables that the commits of one stretch have truncated. TRUNCATE gives a table a new file, as a rewrite does. But it empties the file in
 * place if its own transaction has made that file. Blocks. For one thread.
 *
 * <p>Source: PostgreSQL 15 to 19, commands/tablecmds.c, ExecuteTruncateGuts.
 */
final class Truncations {
    private final ArchivedLog log;
    private final List<LogSpan> way;
    private final CatalogVersions names;
    private final TruncatedParents parents;
    private final Map<Lsn, List<Truncation>> withFiles = new HashMap<>();

    /** @param at where the table had the name by which the statement called it */
    record Truncation(long table, Lsn at) {}

    /** @param wanted other partitioned tables are left out */
    Truncations(
            ArchivedLog log,
            List<LogSpan> way,
            NameSources.Stretch stretch,
            NameSources.Names names,
            WantedName wanted) {
        this.log = log;
        this.way = way;
        this.names = names.versions();
        this.parents = new TruncatedParents(log, way, stretch, names, wanted, this::ofFiles);
    }

    List<Truncation> of(Removal removal) {
        List<Truncation> all = new ArrayList<>(ofFiles(removal));
        if (!all.isEmpty()) {
            all.addAll(parents.of(removal));
        }
        return all;
    }

    /** Returns only the tables that have files, without the partitioned ones above them. */
    List<Truncation> ofFiles(Removal removal) {
        return withFiles.computeIfAbsent(removal.lsn(), any -> {
            Set<Long> dropped = new HashSet<>(removal.dropped());
            List<Truncation> found = new ArrayList<>();
            for (long file : removal.files()) {
                Id id = new Id(removal.database(), file);
                Version last = names.ownerOf(id, removal.lsn());
                boolean isRewritten = last != null && last.relation().rewrites() != 0;
                Version owner = last == null ? null : isRewritten ? names.beforeRewrite(id, last) : last;
                owner = owner == null ? names.ownerInTemplate(file) : owner;
                if (owner != null
                        && owner.row().oid() >= BackupNames.FIRST_OF_USERS
                        && owner.relation().kind() == RelationKind.TABLE) {
                    Version next = names.successor(removal.database(), owner, removal.lsn());
                    if (next != null) {
                        // A rewrite gives the table the file of its copy, which has the copy's OID as its number. SET
                        // TABLESPACE makes no copy.
                        boolean keepsRows = isRewritten
                                || dropped.contains(next.relation().file())
                                || next.relation().tablespace()
                                        != owner.relation().tablespace();
                        found.addAll(keepsRows ? inPlace(removal, next) : withNewFile(removal, next));
                    } else if (!isRewritten && !dropped.contains(owner.row().oid())) {
                        found.add(new Truncation(owner.row().oid(), removal.lsn()));
                    }
                }
            }
            return found;
        });
    }

    /** A second TRUNCATE matters only if it calls the table by another name. */
    private List<Truncation> withNewFile(Removal removal, Version next) {
        List<Truncation> found =
                new ArrayList<>(List.of(new Truncation(next.row().oid(), next.lsn())));
        if (names
                .names(new Key(
                        NamingCatalog.RELATION, removal.database(), next.row().oid()))
                .stream()
                .anyMatch(name -> name.lsn().isAfter(next.lsn()) && name.lsn().isBefore(removal.lsn()))) {
            found.addAll(inPlace(removal, next));
        }
        return found;
    }

    /** The transaction holds the table's lock, so nobody else can empty its new file before the commit. */
    private List<Truncation> inPlace(Removal removal, Version withFile) {
        Length emptied = new Length(removal.database(), withFile.relation().file(), 0);
        List<Truncation> found = new ArrayList<>();
        awaitEach(
                log.forwards(
                        LogSpan.between(way, withFile.lsn(), removal.lsn().plus(1), log.segmentSize()),
                        facts -> facts.xids() != null
                                && facts.xids().greatest() >= removal.xid()
                                && mayHave(facts, emptied)),
                segment -> awaitDone(log.records(segment.segment(), record -> {
                    if (record.start().lsn().isBefore(removal.lsn())
                            && Length.truncatedBy(record)
                                    .filter(emptied::equals)
                                    .isPresent()) {
                        found.add(new Truncation(
                                withFile.row().oid(), record.start().lsn()));
                    }
                })));
        return found;
    }

    /** Facts without a seam are from a release that did not note lengths. Nor is a record noted whose header continues in the next segment. */
    private static boolean mayHave(LogFacts facts, Length emptied) {
        RelationLengths lengths = facts.changed().lengths();
        return facts.seam() == null
                || !facts.changed().isExact()
                || lengths.isShortened()
                || lengths.truncated().contains(emptied);
    }
}
