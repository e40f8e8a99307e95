package io.tidemark.pipeline.backup;

import io.tidemark.pipeline.backup.request.BackupResult;
import io.tidemark.pipeline.base.event.Plural;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.NotInThisVersion;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.maintenance.repair.LockReport;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds faults of a backup that was stored all the same. */
final class StoredFaults {
    private StoredFaults() {}

    /** @param loss from {@link DamageWatch#lossOf} */
    static void requireNoLoss(BackupResult result, @Nullable String loss) {
        if (loss != null) {
            throw new IntegrityFailed(
                    "backup " + result.header().label() + " has its manifest, but " + loss,
                    "find out what loses or changes objects in this store, and take another backup. `tidemark verify` says what else is affected");
        }
    }

    /** The backup is stored, since it may have the last copy of everything else. */
    static void requireWhole(BackupResult result) {
        if (result.lacks() != null) {
            throw new IntegrityFailed(
                    "backup " + result.header().label() + " is stored, but it lacks " + result.lacks()
                            + ", which its cluster needs. It replaces no sound backup",
                    "check these paths in the data directory: a backup skips links, except pg_wal and those of tablespaces. Restores take the last"
                            + " sound backup, so the command extract gets a lost table back. To accept a loss, drop the relation, or rewrite it with"
                            + " VACUUM FULL or REINDEX. Then take another backup");
        }
    }

    static void requireLocked(BackupResult result, List<LockReport> locks) {
        for (LockReport report : locks) {
            if (report.refusedCount() > 0) {
                throw new StoreFailed(
                        "backup " + result.header().label() + " is stored, but in repository \"" + report.repository()
                                + "\" the locks of " + report.refusedCount()
                                + " objects that kept backups need could not be extended: "
                                + report.refused().get(0),
                        "backups need an identity that may extend retention. If the bucket's default lock is COMPLIANCE, set object-lock.mode to compliance. `tidemark repair` tries again");
            }
        }
    }

    /**
     * Fails if pg_tde's keys are damaged: data that they do not open now can never be opened. If only the principal key could
     * not be fetched, the backup has no fault.
     */
    static void requireGoodKeys(BackupResult result) {
        List<TidemarkException> faults = result.encryption().faults();
        if (faults.isEmpty()) {
            return;
        }
        TidemarkException first = faults.get(0);
        String message = "backup " + result.header().label() + " is stored, but "
                + (faults.size() == 1 ? "" : faults.size() + " faults were found in pg_tde's keys, the first: ")
                + first.getMessage();
        String hint = first.hint().orElse("restore what needs these keys from an older backup");
        throw switch (first.kind()) {
            case NOT_IN_THIS_VERSION -> new NotInThisVersion(message, hint, first);
            case KEYS -> new KeysFailed(message, hint, first);
            default -> new IntegrityFailed(message, hint, first);
        };
    }

    /**
     * Fails if blocks of relations are damaged. The backup is stored, since it may be the last copy, but nobody should take it
     * for a good one.
     */
    static void requireGoodBlocks(BackupResult result) {
        if (result.footer().badBlocks() > 0) {
            throw new IntegrityFailed(
                    "backup " + result.header().label() + " is stored, but "
                            + Plural.of(result.footer().badBlocks(), "block") + " in "
                            + Plural.of(result.badFileCount(), "file")
                            + (result.footer().badBlocks() == 1 ? " is" : " are")
                            + " damaged: their checksums or headers are wrong",
                    "the damage is in the data directory: restore these relations from an older backup");
        }
    }
}
