package io.tidemark.pipeline.cli.wal;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.base.event.HostTime;
import io.tidemark.pipeline.postgres.wal.BlockReference;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import io.tidemark.pipeline.postgres.wal.rmgr.MainData;
import io.tidemark.pipeline.postgres.wal.rmgr.NotRead;
import io.tidemark.pipeline.postgres.wal.rmgr.ObjectData;
import io.tidemark.pipeline.postgres.wal.rmgr.RecordName;
import io.tidemark.pipeline.postgres.wal.rmgr.TdeData;
import io.tidemark.pipeline.postgres.wal.rmgr.XactData;
import io.tidemark.pipeline.postgres.wal.rmgr.XlogData;
import io.tidemark.pipeline.repository.json.Json;
import io.tidemark.pipeline.runtime.report.Printable;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Formats a WAL record as a line of text or of JSON. */
final class WalRecordText {
    private static final int SHOWN = 4;

    private WalRecordText() {}

    static String line(WalRecord record) {
        String text = String.format(
                Locale.ROOT,
                "%-17s %10s  %-13s %-20s %8d  %s",
                record.start().lsn(),
                record.xid() == 0 ? "-" : Long.toString(record.xid()),
                record.resourceManager(),
                RecordName.of(record),
                record.totalLength(),
                Printable.of(description(record)));
        return text.stripTrailing();
    }

    static String heading() {
        return String.format(
                Locale.ROOT, "%-17s %10s  %-13s %-20s %8s  %s", "position", "xid", "manager", "type", "bytes", "what");
    }

    /** @param time has only as many digits as it needs, unlike other times */
    private record Shown(
            Lsn lsn,
            Lsn end,
            Lsn previous,
            long xid,
            String resourceManager,
            String type,
            long bytes,
            long imageBytes,
            @Json.IfPresent @Nullable String time,
            List<Block> blocks,
            String description) {}

    private record Block(String relation, String fork, long block, boolean image) {}

    static Record json(WalRecord record) {
        List<Block> blocks = record.blocks().stream()
                .map(block -> new Block(
                        block.relation().toString(),
                        block.fork().name().toLowerCase(Locale.ROOT),
                        block.block(),
                        block.image() != null))
                .toList();
        return new Shown(
                record.start().lsn(),
                record.end(),
                record.previous(),
                record.xid(),
                record.resourceManager().toString(),
                RecordName.of(record),
                record.totalLength(),
                record.imageBytes(),
                MainData.timeOf(record).map(Object::toString).orElse(null),
                blocks,
                meaning(MainData.of(record)));
    }

    private static String description(WalRecord record) {
        String meaning = meaning(MainData.of(record));
        List<String> parts = new ArrayList<>();
        if (!meaning.isEmpty()) {
            parts.add(meaning);
        }
        record.blocks().stream().limit(SHOWN).map(WalRecordText::block).forEach(parts::add);
        if (record.blocks().size() > SHOWN) {
            parts.add(record.blocks().size() - SHOWN + " more blocks");
        }
        return String.join(", ", parts);
    }

    private static String block(BlockReference block) {
        String fork =
                block.fork().ordinal() == 0 ? "" : " " + block.fork().name().toLowerCase(Locale.ROOT);
        return block.relation() + fork + " block " + block.block() + (block.image() == null ? "" : " (whole page)");
    }

    private static String meaning(MainData data) {
        if (data instanceof XactData transaction) {
            return transaction(transaction);
        }
        if (data instanceof XlogData log) {
            return log(log);
        }
        if (data instanceof TdeData keys) {
            return keys(keys);
        }
        if (data instanceof ObjectData objects) {
            return objects(objects);
        }
        return data instanceof NotRead unread && unread.reason() != NotRead.Reason.OTHER_RESOURCE_MANAGER
                ? unread.detail()
                : "";
    }

    private static String objects(ObjectData data) {
        if (data instanceof ObjectData.CreateDatabase create) {
            return "database " + create.database();
        }
        if (data instanceof ObjectData.DropDatabase drop) {
            return "database " + drop.database();
        }
        if (data instanceof ObjectData.CreateTablespace create) {
            return "tablespace " + create.tablespace()
                    + (create.location().isEmpty() ? "" : " in \"" + create.location() + '"');
        }
        if (data instanceof ObjectData.DropTablespace drop) {
            return "tablespace " + drop.tablespace();
        }
        return data instanceof ObjectData.ExclusiveLocks exclusive
                ? exclusive.locks().stream()
                                .limit(SHOWN)
                                .map(lock -> "relation " + lock.relation() + " of database " + lock.database()
                                        + " for xid " + lock.xid())
                                .collect(Collectors.joining(", "))
                        + (exclusive.locks().size() > SHOWN ? " and more" : "")
                : "";
    }

    private static String transaction(XactData data) {
        if (data instanceof XactData.Commit commit) {
            return completion(commit.completion());
        }
        if (data instanceof XactData.Abort abort) {
            return completion(abort.completion());
        }
        if (data instanceof XactData.Prepare prepare) {
            return HostTime.exact(prepare.time()) + ", \"" + prepare.globalIdentifier() + "\" in database "
                    + prepare.database();
        }
        return "";
    }

    private static String completion(XactData.Completion completion) {
        StringBuilder text = new StringBuilder(HostTime.exact(completion.time()));
        XactData.Prepared prepared = completion.prepared();
        if (prepared != null) {
            text.append(", prepared as xid ").append(prepared.xid());
            if (!prepared.globalIdentifier().isEmpty()) {
                text.append(" \"").append(prepared.globalIdentifier()).append('"');
            }
        }
        if (!completion.droppedRelations().isEmpty()) {
            int more = completion.droppedRelations().size() - SHOWN;
            text.append(", removes the files of ")
                    .append(completion.droppedRelations().stream()
                            .limit(SHOWN)
                            .map(Object::toString)
                            .collect(Collectors.joining(", ")))
                    .append(more > 0 ? " and " + more + " more" : "");
        }
        return text.toString();
    }

    private static String log(XlogData data) {
        if (data instanceof XlogData.RestorePoint point) {
            return "\"" + point.name() + "\", " + HostTime.exact(point.time());
        }
        if (data instanceof XlogData.Checkpoint checkpoint) {
            return "redo " + checkpoint.redo() + ", timeline "
                    + checkpoint.timeline().number() + ", " + HostTime.exact(checkpoint.time());
        }
        if (data instanceof XlogData.EndOfRecovery end) {
            return "timeline " + end.timeline().number() + " begins, after timeline "
                    + end.previousTimeline().number() + ", " + HostTime.exact(end.time());
        }
        if (data instanceof XlogData.ParameterChange change) {
            return "max_connections=" + change.maxConnections() + " max_worker_processes="
                    + change.maxWorkerProcesses() + " max_wal_senders=" + change.maxWalSenders()
                    + " max_prepared_transactions=" + change.maxPreparedTransactions() + " max_locks_per_transaction="
                    + change.maxLocksPerTransaction() + " wal_level="
                    + change.walLevel().name().toLowerCase(Locale.ROOT);
        }
        if (data instanceof XlogData.BackupEnd backup) {
            return "of the backup that began at " + backup.start();
        }
        if (data instanceof XlogData.FullPageWrites setting) {
            return setting.setting().name().toLowerCase(Locale.ROOT);
        }
        return data instanceof XlogData.OverwriteContrecord given
                ? "the record at " + given.overwritten() + " was truncated by a crash"
                : "";
    }

    /** Returns names only. The options of a key provider are left out, because they say where keys are stored. */
    private static String keys(TdeData data) {
        if (data instanceof TdeData.AddPrincipalKey add) {
            return key(add.key());
        }
        if (data instanceof TdeData.RotatePrincipalKey rotate) {
            return key(rotate.key());
        }
        if (data instanceof TdeData.WriteKeyProvider provider) {
            return "key provider \"" + provider.provider().name() + "\"";
        }
        return "";
    }

    private static String key(TdeData.@Nullable PrincipalKeyName key) {
        return key == null ? "" : "principal key \"" + key.name() + "\" of database " + key.database();
    }
}
