package io.tidemark.pipeline.restore.request;

import io.tidemark.pipeline.base.config.declaration.SettingType;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.postgres.conninfo.Conninfo;

/**
 * Says that the restored server stays in recovery, as a replica of its cluster.
 *
 * @param primary its {@code primary_conninfo}; empty if it follows the archive alone, or another program sets that
 * @param slot its {@code primary_slot_name}; empty for none
 */
public record Standby(String primary, String slot) {
    public Standby {
        if (new SettingType.ConnectionText().parse(primary).isEmpty()) {
            throw new UsageError(
                    "--primary has a password, which would be in the list of processes, in the plan and in every backup",
                    "put it into the password file of PostgreSQL's user (~/.pgpass, passfile=)");
        }
        var unused = Conninfo.words(primary);
        if (!slot.matches("[a-z0-9_]{0,63}")) {
            throw new UsageError("--slot '" + slot + "', expected up to 63 of a-z, 0-9 and _");
        }
        if (primary.isBlank() && !slot.isEmpty()) {
            throw new UsageError("--slot has no meaning without --primary");
        }
    }
}
