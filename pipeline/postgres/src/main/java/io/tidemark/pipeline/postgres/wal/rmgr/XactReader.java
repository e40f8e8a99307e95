package io.tidemark.pipeline.postgres.wal.rmgr;

import static io.tidemark.pipeline.postgres.wal.XactOperation.HAS_DATABASE;
import static io.tidemark.pipeline.postgres.wal.XactOperation.HAS_FLAGS;
import static io.tidemark.pipeline.postgres.wal.XactOperation.HAS_GLOBAL_IDENTIFIER;
import static io.tidemark.pipeline.postgres.wal.XactOperation.HAS_INVALIDATIONS;
import static io.tidemark.pipeline.postgres.wal.XactOperation.HAS_ORIGIN;
import static io.tidemark.pipeline.postgres.wal.XactOperation.HAS_PREPARED;
import static io.tidemark.pipeline.postgres.wal.XactOperation.HAS_RELATIONS;
import static io.tidemark.pipeline.postgres.wal.XactOperation.HAS_STATISTICS;
import static io.tidemark.pipeline.postgres.wal.XactOperation.HAS_SUBTRANSACTIONS;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.RelFileLocator;
import io.tidemark.pipeline.postgres.wal.LongEnd;
import io.tidemark.pipeline.postgres.wal.Subtransactions;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import io.tidemark.pipeline.postgres.wal.XactOperation;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads {@link XactData}.
 *
 * <pre>
 * commit, abort: time (8) ‖ [flags (4)] ‖ [database (4) ‖ tablespace (4)] ‖ [n (4) ‖ subtransactions (4 each)] ‖ [n (4) ‖
 *                relations (12 each)] ‖ [n (4) ‖ statistics (12 each, 16 since 18)] ‖ commit: [n (4) ‖ invalidations (16 each)]
 *                ‖ [xid (4)] ‖ [global identifier, NUL] ‖ [origin's LSN (8) ‖ origin's time (8)]
 * prepare:       magic (4) ‖ length (4) ‖ xid (4) ‖ database (4) ‖ time (8) ‖ owner (4) ‖ numbers of: subtransactions, relations
 *                dropped by commit, by abort, statistics by commit, by abort, invalidations (6 × 4) ‖ flag (1) ‖ pad (1)
 *                ‖ length of the identifier (2) ‖ origin's LSN (8) ‖ origin's time (8) ‖ global identifier, NUL ‖ what else it needs
 * </pre>
 */
final class XactReader {
    private static final int INVALIDATION_BYTES = 16;
    private static final int PREPARE_MAGIC = 0x57F94534;
    /** The limit GIDSIZE, with the NUL at the end. */
    private static final int MOST_IDENTIFIER_BYTES = 200;

    private XactReader() {}

    /** Returns null for an unknown operation. */
    static @Nullable MainData read(WalRecord record, Fields in) {
        return switch (XactOperation.of(record)) {
            case COMMIT -> new XactData.Commit(completion(record, in));
            case ABORT -> new XactData.Abort(completion(record, in));
            case PREPARE -> prepare(in);
            case ASSIGNMENT -> new XactData.Assignment(in.unsigned("xid"), in.passArray("subtransactions", 4));
            case INVALIDATIONS -> new XactData.Invalidations(in.passArray("invalidations", INVALIDATION_BYTES));
            case UNKNOWN, NONE -> null;
        };
    }

    private static XactData.Completion completion(WalRecord record, Fields in) {
        Instant time = in.timestamp("time");
        int flags = (record.info() & HAS_FLAGS) != 0 ? in.number("flags") : 0;
        if ((flags & HAS_DATABASE) != 0) {
            in.skip("database", 8);
        }
        Subtransactions subtransactions =
                (flags & HAS_SUBTRANSACTIONS) != 0 ? in.subtransactions("subtransactions") : Subtransactions.NONE;
        LongEnd shortened = record.longEnd();
        if (shortened != null) {
            if (shortened.isCutOff()) {
                throw new Fields.Malformed("a list is cut off");
            }
            subtransactions = shortened.subtransactions();
        }
        List<RelFileLocator> relations = (flags & HAS_RELATIONS) != 0 ? in.relations("dropped relations") : List.of();
        List<XactData.Statistics> statistics =
                (flags & HAS_STATISTICS) != 0 ? in.statistics("dropped statistics", record.postgresMajor()) : List.of();
        int invalidations = (flags & HAS_INVALIDATIONS) != 0 ? in.passArray("invalidations", INVALIDATION_BYTES) : 0;
        XactData.Prepared prepared = null;
        if ((flags & HAS_PREPARED) != 0) {
            prepared = new XactData.Prepared(
                    in.unsigned("prepared xid"),
                    (flags & HAS_GLOBAL_IDENTIFIER) != 0 ? in.text("global identifier") : "");
        }
        XactData.Origin origin = (flags & HAS_ORIGIN) != 0
                ? new XactData.Origin(in.lsn("origin's LSN"), in.timestamp("origin's time"))
                : null;
        return new XactData.Completion(time, subtransactions, relations, statistics, invalidations, prepared, origin);
    }

    /** Reads a commit up to its messages to caches, and returns their number. */
    static int untilInvalidations(WalRecord record, Fields in) {
        in.timestamp("time");
        int flags = (record.info() & HAS_FLAGS) != 0 ? in.number("flags") : 0;
        in.skip("database", (flags & HAS_DATABASE) != 0 ? 8 : 0);
        if ((flags & HAS_SUBTRANSACTIONS) != 0) {
            in.passArray("subtransactions", Integer.BYTES);
        }
        if ((flags & HAS_RELATIONS) != 0) {
            in.relations("dropped relations");
        }
        if ((flags & HAS_STATISTICS) != 0) {
            in.statistics("dropped statistics", record.postgresMajor());
        }
        return (flags & HAS_INVALIDATIONS) != 0 ? in.count("invalidations", INVALIDATION_BYTES) : 0;
    }

    private static XactData prepare(Fields in) {
        int magic = in.number("magic");
        if (magic != PREPARE_MAGIC) {
            throw new Fields.Malformed("a prepared transaction has magic 0x" + Integer.toHexString(magic));
        }
        in.skip("length", 4);
        long xid = in.unsigned("xid");
        long database = in.unsigned("database");
        Instant time = in.timestamp("time");
        in.skip("owner", 4);
        int subtransactions = in.number("subtransactions");
        int byCommit = in.number("relations dropped by commit");
        int byAbort = in.number("relations dropped by abort");
        in.skip("numbers of statistics and invalidations, flag", 14);
        int identifierBytes = in.shortNumber("length of the global identifier");
        Lsn originLsn = in.lsn("origin's LSN");
        Instant originTime = in.timestamp("origin's time");
        if (identifierBytes > MOST_IDENTIFIER_BYTES) {
            throw new Fields.Malformed("a global identifier of " + identifierBytes + " bytes");
        }
        String identifier = in.text("global identifier", identifierBytes);
        requireIn(in, subtransactions, byCommit, byAbort);
        return new XactData.Prepare(
                xid,
                identifier,
                time,
                database,
                subtransactions,
                byCommit,
                byAbort,
                originLsn.isValid() ? new XactData.Origin(originLsn, originTime) : null);
    }

    /** Checks that the lists are there, and skips them with the rest. */
    private static void requireIn(Fields in, int subtransactions, int byCommit, int byAbort) {
        if (subtransactions < 0 || byCommit < 0 || byAbort < 0) {
            throw new Fields.Malformed("a negative number of subtransactions or relations");
        }
        long least = 4L * subtransactions + 12L * byCommit + 12L * byAbort;
        in.skip(
                "lists of " + subtransactions + " subtransactions, " + byCommit + " and " + byAbort + " relations",
                least);
        in.skip("state of the prepared transaction", in.remaining());
    }
}
