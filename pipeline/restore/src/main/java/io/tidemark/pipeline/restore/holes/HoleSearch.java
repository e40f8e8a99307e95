package io.tidemark.pipeline.restore.holes;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.RelFileLocator;
import io.tidemark.pipeline.postgres.wal.RowChange;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import io.tidemark.pipeline.postgres.wal.heap.CatalogChanges;
import io.tidemark.pipeline.postgres.wal.heap.NamingCatalog;
import io.tidemark.pipeline.postgres.wal.log.ChangedFiles;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.StoredFile;
import io.tidemark.pipeline.repository.catalog.manifest.RelationSegment;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.restore.draft.Draft;
import io.tidemark.pipeline.restore.log.ReplayedLog;
import io.tidemark.pipeline.search.names.BackupNames;
import io.tidemark.pipeline.search.names.CatalogFiles;
import io.tidemark.pipeline.search.names.CatalogLog;
import io.tidemark.pipeline.search.names.WantedName;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import reactor.core.scheduler.Scheduler;

/** Finds the files of a backup that are not needed to read some tables at the target. One use. Blocks. */
public final class HoleSearch {
    private final Draft draft;
    private final Set<Long> leftOut;
    private final Scheduler cpu;
    private final Relations relations = new Relations();
    private final CatalogFiles catalogs = new CatalogFiles(Set.of(NamingCatalog.SCHEMA, NamingCatalog.RELATION));

    /** By the number of a file: its length in all databases, with all forks and segments. */
    private final Map<Long, Long> lengths = new HashMap<>();

    private final Set<Long> databases = new HashSet<>();

    /** @param leftOut the OIDs of the databases that come back without their data anyway */
    public HoleSearch(Draft draft, Set<Long> leftOut, Scheduler cpu) {
        this.draft = draft;
        this.leftOut = leftOut;
        this.cpu = cpu;
    }

    /** @throws WholeDatabaseNeeded if the catalogs cannot be read */
    public Holes besidesTables(List<WantedName> names) {
        return besides(() -> relations.named(names));
    }

    /** Does the same for the tables that have these files. */
    public Holes besidesFiles(Set<RelFileLocator> files) {
        return besides(() ->
                relations.owning(files.stream().map(RelFileLocator::relation).collect(Collectors.toSet())));
    }

    private Holes besides(Supplier<Set<Long>> tables) {
        try {
            awaitDone(draft.manifest().ofType(StoredFile.class).doOnNext(this::count));
            if (databases.isEmpty()) {
                return Holes.NONE;
            }
            readBackup();
            readWal();
        } catch (RuntimeException failure) {
            throw Unreadable.isFromRepository(failure)
                    ? new WholeDatabaseNeeded("the files of the tables cannot be found", failure)
                    : failure;
        }
        lengths.keySet().retainAll(relations.filesBesides(tables.get()));
        return new Holes(
                lengths.keySet(),
                lengths.values().stream().mapToLong(Long::longValue).sum());
    }

    private void count(StoredFile file) {
        RelationSegment segment = file.relation();
        if (segment == null || file.size() == 0) {
            return;
        }
        RelFileLocator place = segment.locator();
        if (place.relation() >= BackupNames.FIRST_OF_USERS
                && place.database() != 0
                && !leftOut.contains(place.database())) {
            lengths.merge(place.relation(), file.size(), Long::sum);
            databases.add(place.database());
        }
    }

    private void readBackup() {
        awaitDone(new BackupNames(draft.source().objects(), draft.system().system(), draft.backup(), cpu)
                .readVersions(
                        databases,
                        row -> {
                            relations.addStored(row);
                            catalogs.addStored(row);
                        },
                        relations::addDependency));
    }

    /** An index or a TOAST table that is newer than the backup is in the WAL as a whole. But an old table can get a new name or parent. */
    private void readWal() {
        ReplayedLog log = draft.log();
        Lsn redo = draft.backup().redo();
        CatalogLog names = log.catalogs(redo, draft.replayEnd());
        names.completed(names.stored(), catalogs, any -> true)
                .forEach(segment -> segment.facts().names().forEach(named -> relations.add(named.change())));

        Set<Long> inherits = new HashSet<>(relations.filesOf(oid -> oid == ChangedFiles.INHERITS));
        inherits.add(ChangedFiles.INHERITS);
        Consumer<WalRecord> children = record -> {
            if (record.blockBytes().hasRemaining()
                    && inherits.contains(record.blocks().get(0).relation().relation())) {
                CatalogChanges.insertedRow(record).ifPresent(relations::addChild);
            }
        };
        awaitDone(log.search(
                        redo,
                        draft.replayEnd(),
                        LogSpan.Order.OLDEST_FIRST,
                        facts -> facts.changed().mayChange(RowChange.Kind.INSERTED, inherits))
                .transform(inTurn(found -> log.records(found.segment(), children, inherits::contains), 1)));
    }
}
