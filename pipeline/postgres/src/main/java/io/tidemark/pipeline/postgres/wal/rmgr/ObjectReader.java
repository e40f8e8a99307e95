package io.tidemark.pipeline.postgres.wal.rmgr;

import io.tidemark.pipeline.postgres.wal.RmgrId;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads {@link ObjectData}.
 * <pre>
 * create database, by copying files: database (4) ‖ tablespace (4) ‖ its source's (4 + 4); by writing them to the log: database (4) ‖ tablespace (4)
 * drop database:      database (4) ‖ n (4) ‖ tablespaces (4 each)
 * create tablespace:  tablespace (4) ‖ location, NUL
 * drop tablespace:    tablespace (4)
 * exclusive locks:    n (4) ‖ n times: xid (4) ‖ database (4) ‖ relation (4)
 * </pre>
 */
final class ObjectReader {
    private static final int FILE_COPY = 0x00;
    private static final int DROP_DATABASE = 0x20;
    private static final int DROP_TABLESPACE = 0x10;
    private static final int LOCKS = 0x00;

    private ObjectReader() {}

    static boolean knows(RmgrId resourceManager) {
        return resourceManager.equals(RmgrId.DATABASE)
                || resourceManager.equals(RmgrId.TABLESPACE)
                || resourceManager.equals(RmgrId.STANDBY);
    }

    static MainData read(WalRecord record, Fields in) {
        if (record.resourceManager().equals(RmgrId.DATABASE)) {
            long database = in.unsigned("database");
            MainData data = record.operation() == DROP_DATABASE
                    ? new ObjectData.DropDatabase(database)
                    : new ObjectData.CreateDatabase(
                            database, in.unsigned("tablespace"), record.operation() == FILE_COPY);
            in.skip("tablespaces", in.remaining());
            return data;
        }
        if (record.resourceManager().equals(RmgrId.TABLESPACE)) {
            long tablespace = in.unsigned("tablespace");
            return record.operation() == DROP_TABLESPACE
                    ? new ObjectData.DropTablespace(tablespace)
                    : new ObjectData.CreateTablespace(tablespace, in.text("location"));
        }
        if (record.operation() == LOCKS) {
            return new ObjectData.ExclusiveLocks(locks(in));
        }
        in.skip("content", in.remaining());
        return new ObjectData.Other();
    }

    private static List<ObjectData.ExclusiveLock> locks(Fields in) {
        int number = in.count("locks", 12);
        List<ObjectData.ExclusiveLock> locks = new ArrayList<>(number);
        for (int i = 0; i < number; i++) {
            locks.add(
                    new ObjectData.ExclusiveLock(in.unsigned("xid"), in.unsigned("database"), in.unsigned("relation")));
        }
        return locks;
    }
}
