package io.tidemark.pipeline.repository.catalog.cluster;

import io.tidemark.pipeline.postgres.wal.RmgrId;
import io.tidemark.pipeline.postgres.wal.TdeOperation;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import io.tidemark.pipeline.postgres.wal.heap.CatalogChanges;
import io.tidemark.pipeline.postgres.wal.rmgr.EndRecord;
import io.tidemark.pipeline.postgres.wal.rmgr.MainData;
import io.tidemark.pipeline.postgres.wal.rmgr.ObjectData;
import io.tidemark.pipeline.postgres.wal.rmgr.TdeData;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.OptionalLong;

/**
 * A change in the WAL that creates, moves or removes a part of a cluster.
 *
 * <p>Source: PostgreSQL 15 to 19, catalog/storage_xlog.h, access/clog.h, access/multixact.h, utils/relmapper.h.
 *
 * @param owner the OID of a database or a tablespace, or 0
 * @param number of a relation's file or of a segment, or 0
 */
record ReplayedChange(Kind kind, long owner, long number) {
    private static final int CREATE_FILE = 0x10;
    private static final int NEW_XACT_PAGE = 0x00;
    private static final int NEW_OFFSETS_PAGE = 0x00;
    private static final int NEW_MEMBERS_PAGE = 0x10;
    private static final int TRUNCATE_MULTIXACT = 0x30;

    enum Kind {
        DATABASE,
        TABLESPACE,
        /** A catalog in the relation map of a database has got another file. */
        RELATION_MAP,
        RELATION,
        /** A transaction has removed more relations than the reader of WAL holds. */
        MANY_RELATIONS,
        XACT_SEGMENT,
        OFFSETS_SEGMENT,
        MEMBERS_SEGMENT,
        XACT_TRUNCATION,
        MULTIXACT_TRUNCATION,
        /** pg_tde has made a key for a relation of a database. The first one may make the database's key file. */
        RELATION_KEY,
        /** pg_tde has changed a principal key or a provider. */
        PRINCIPAL_KEY;

        ReplayedChange any() {
            return of(0, 0);
        }

        ReplayedChange of(long owner) {
            return of(owner, 0);
        }

        ReplayedChange of(long owner, long number) {
            return new ReplayedChange(this, owner, number);
        }
    }

    /** Returns what a record changes. That is nothing for most records. */
    static List<ReplayedChange> in(WalRecord record) {
        RmgrId manager = record.resourceManager();
        OptionalLong invalid = CatalogChanges.invalidatedDatabase(record);
        ByteBuffer main = record.mainData().slice().order(ByteOrder.LITTLE_ENDIAN);
        if (invalid.isPresent()) {
            return List.of(Kind.DATABASE.of(invalid.getAsLong()));
        } else if (manager.equals(RmgrId.XACT)) {
            return removals(record);
        } else if (main.limit() < Integer.BYTES) {
            return List.of();
        } else if (manager.equals(RmgrId.DATABASE) || manager.equals(RmgrId.TABLESPACE)) {
            return directories(MainData.of(record));
        } else if (manager.equals(RmgrId.RELATION_MAP)) {
            return List.of(Kind.RELATION_MAP.of(oid(main, 0)));
        } else if (manager.equals(RmgrId.TDE)) {
            return keys(record);
        } else if (manager.equals(RmgrId.STORAGE) && record.operation() == CREATE_FILE && main.limit() >= 12) {
            return List.of(Kind.RELATION.of(oid(main, 4), oid(main, 8)));
        } else if (manager.equals(RmgrId.CLOG)) {
            return List.of(
                    record.operation() == NEW_XACT_PAGE
                            ? newPage(Kind.XACT_SEGMENT, main)
                            : Kind.XACT_TRUNCATION.any());
        }
        return manager.equals(RmgrId.MULTIXACT) ? multixacts(record.operation(), main) : List.of();
    }

    private static List<ReplayedChange> directories(MainData data) {
        if (data instanceof ObjectData.CreateDatabase created) {
            return List.of(Kind.DATABASE.of(created.database()));
        } else if (data instanceof ObjectData.DropDatabase dropped) {
            return List.of(Kind.DATABASE.of(dropped.database()));
        } else if (data instanceof ObjectData.CreateTablespace created) {
            return List.of(Kind.TABLESPACE.of(created.tablespace()));
        } else if (data instanceof ObjectData.DropTablespace dropped) {
            return List.of(Kind.TABLESPACE.of(dropped.tablespace()));
        }
        return List.of();
    }

    private static List<ReplayedChange> multixacts(int operation, ByteBuffer main) {
        return switch (operation) {
            case NEW_OFFSETS_PAGE -> List.of(newPage(Kind.OFFSETS_SEGMENT, main));
            case NEW_MEMBERS_PAGE -> List.of(newPage(Kind.MEMBERS_SEGMENT, main));
            case TRUNCATE_MULTIXACT -> List.of(Kind.MULTIXACT_TRUNCATION.any());
            default -> List.of();
        };
    }

    private static List<ReplayedChange> removals(WalRecord record) {
        return EndRecord.commit(record)
                .map(commit -> commit.hasAllRemovals()
                        ? commit.completion().droppedRelations().stream()
                                .map(file -> Kind.RELATION.of(file.database(), file.relation()))
                                .toList()
                        : List.of(Kind.MANY_RELATIONS.any()))
                .orElse(List.of());
    }

    private static List<ReplayedChange> keys(WalRecord record) {
        if (MainData.of(record) instanceof TdeData.CreateRelationKey key) {
            return List.of(Kind.RELATION_KEY.of(key.relation().database()));
        }
        return record.operation() == TdeOperation.DELETE_RELATION_KEY ? List.of() : List.of(Kind.PRINCIPAL_KEY.any());
    }

    /** The number of the page has eight bytes since PostgreSQL 17. */
    private static ReplayedChange newPage(Kind kind, ByteBuffer main) {
        long page = main.limit() >= Long.BYTES ? main.getLong(0) : oid(main, 0);
        return kind.of(0, page / TransactionFiles.PAGES_IN_SEGMENT);
    }

    static long oid(ByteBuffer littleEndian, int at) {
        return Integer.toUnsignedLong(littleEndian.getInt(at));
    }
}
