package io.tidemark.pipeline.restore.draft;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import io.tidemark.pipeline.postgres.wal.heap.NamingCatalog;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.postgres.wal.log.TransactionEnd;
import io.tidemark.pipeline.postgres.wal.rmgr.MainData;
import io.tidemark.pipeline.postgres.wal.rmgr.ObjectData;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.restore.log.ReplayedLog;
import io.tidemark.pipeline.search.names.CatalogFiles;
import io.tidemark.pipeline.search.names.CatalogLog;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import reactor.core.publisher.Flux;

/** Finds the databases that recovery creates, renames and drops on its way to the target. One use. */
public final class ReplayedDatabases {

    private static final int TEMPLATE_AT = 8;

    private final ReplayedLog log;
    private final Lsn redo;
    private final Lsn stop;
    private final Map<Long, String> names = new HashMap<>();
    private final Set<Long> dropped = new HashSet<>();
    private final Map<Long, Long> templates = new HashMap<>();

    /**
     * What recovery changes. All databases are given by OID.
     *
     * @param names the last name of each database whose row was written
     * @param templates for a new database, the one whose files recovery copies to make it
     */
    public record Changes(Map<Long, String> names, Set<Long> dropped, Map<Long, Long> templates) {

        public static final Changes NONE = new Changes(Map.of(), Set.of(), Map.of());

        public Changes {
            names = Map.copyOf(names);
            dropped = Set.copyOf(dropped);
            templates = Map.copyOf(templates);
        }
    }

    public ReplayedDatabases(Draft draft) {
        Lsn end = draft.walEnd();
        this.log = draft.log();
        this.redo = draft.backup().redo();
        this.stop = draft.stop().position().orElse(draft.until().isBefore(end) ? draft.until() : end);
    }

    /**
     * Fails if a segment on the way cannot be read, because a name might then mean another database.
     *
     * @param map the backup's {@code global/pg_filenode.map}
     */
    public Changes find(byte[] map) {
        CatalogFiles files = new CatalogFiles(Set.of(NamingCatalog.DATABASE));
        files.addMap(0, ByteBuffer.wrap(map));
        CatalogLog catalogs = log.catalogs(redo, stop);
        for (CatalogLog.Inspected found : catalogs.completed(catalogs.stored(), files, any -> true)) {
            for (LogFacts.DatabaseRemoval removal : found.facts().databaseRemovals()) {
                // Without a transaction ID, the database was only moved to another tablespace.
                if (removal.xid() != 0 && isReplayed(removal.lsn())) {
                    dropped.add(removal.database());
                }
            }
            for (LogFacts.Named named : found.facts().names()) {
                if (named.change().catalog() == NamingCatalog.DATABASE
                        && isReplayed(named.lsn())
                        && isCommitted(named)) {
                    names.put(named.change().row().oid(), named.change().row().name());
                }
            }
        }
        log.requireAllRead();
        return new Changes(names, dropped, templates);
    }

    private boolean isReplayed(Lsn lsn) {
        return !lsn.isBefore(redo) && lsn.isBefore(stop);
    }

    private boolean isCommitted(LogFacts.Named named) {
        TransactionEnd ends = new TransactionEnd(named.xid());
        Flux<ReplayedLog.Found> segments = log.search(
                named.lsn(),
                stop,
                LogSpan.Order.OLDEST_FIRST,
                facts -> facts.xids() != null && facts.xids().least() <= named.xid());
        return log.readUntil(segments, ends.andThen(this::takeTemplate), ends::own)
                .filter(end -> end.how() != TransactionEnd.How.ROLLED_BACK && isReplayed(end.lsn()))
                .isPresent();
    }

    /** Source: PostgreSQL 15 to 19, commands/dbcommands_xlog.h, xl_dbase_create_file_copy_rec. */
    private void takeTemplate(WalRecord record) {
        if (MainData.of(record) instanceof ObjectData.CreateDatabase created
                && created.isFileCopy()
                && record.mainDataLength() >= TEMPLATE_AT + Integer.BYTES) {
            long template = Integer.toUnsignedLong(
                    record.mainData().slice().order(ByteOrder.LITTLE_ENDIAN).getInt(TEMPLATE_AT));
            if (template != created.database()) {
                templates.put(created.database(), template);
            }
        }
    }
}
