package io.tidemark.pipeline.check.server;

import io.tidemark.pipeline.base.config.Advice;
import io.tidemark.pipeline.base.event.Plural;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.ServerState;
import java.util.ArrayList;
import java.util.List;

/** Gives the advice of pg_tde's guides that follows from the server's settings and from its databases. Pure. */
final class TdeAdvice {
    private static final int MOST_NAMED = 3;

    private TdeAdvice() {}

    /**
     * A database that has the extension.
     *
     * @param encrypted how many of its tables are encrypted
     * @param enforces whether {@code pg_tde.enforce_encryption} is on in a session there
     * @param temporaryFiles how many its queries have written since the statistics were reset
     */
    record Database(String name, long encrypted, boolean enforces, long temporaryFiles) {}

    static List<Finding> of(ServerState server, List<Database> databases) {
        List<Database> encrypted =
                databases.stream().filter(database -> database.encrypted() > 0).toList();
        List<Finding> findings = new ArrayList<>();
        if (encrypted.isEmpty()) {
            return findings;
        }
        // A change that waits for a restart has a warning of its own.
        if (server.isOff("pg_tde.wal_encrypt") && !server.pendingRestart().contains("pg_tde.wal_encrypt")) {
            findings.add(
                    Finding.advice(
                            Advice.PLAIN_WAL,
                            TdeProbe.NAME,
                            "the rows of encrypted tables are unencrypted in pg_wal, in " + named(encrypted),
                            "give pg_tde a server key or a default key; ALTER SYSTEM SET pg_tde.wal_encrypt = on; restart the server"));
        }
        List<Database> lax = encrypted.stream().filter(one -> !one.enforces()).toList();
        if (!lax.isEmpty()) {
            findings.add(Finding.advice(
                    Advice.ENFORCE_ENCRYPTION,
                    TdeProbe.NAME,
                    "pg_tde.enforce_encryption is off, so a new table may be unencrypted, in " + named(lax),
                    "ALTER DATABASE " + RoleSql.identifier(lax.get(0).name())
                            + " SET pg_tde.enforce_encryption = on;"));
        }
        long files = encrypted.stream().mapToLong(Database::temporaryFiles).sum();
        findings.add(
                Finding.advice(
                        Advice.TEMPORARY_FILES,
                        TdeProbe.NAME,
                        "pg_tde does not encrypt the temporary files of large sorts and joins; the statistics count "
                                + Plural.of(files, "such file") + " in " + named(encrypted),
                        "put base/pgsql_tmp and temp_tablespaces on an encrypted disk; a larger work_mem makes such files rarer"));
        return findings;
    }

    private static String named(List<Database> databases) {
        List<String> names =
                databases.stream().limit(MOST_NAMED).map(Database::name).toList();
        return (databases.size() == 1 ? "database " : "databases ")
                + String.join(", ", names)
                + (databases.size() > MOST_NAMED ? " and " + (databases.size() - MOST_NAMED) + " more" : "");
    }
}
