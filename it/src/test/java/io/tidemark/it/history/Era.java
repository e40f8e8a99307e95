package io.tidemark.it.history;

import io.tidemark.it.cluster.Cluster;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * What production has done under one system identifier. Each major upgrade begins a new era.
 *
 * @param backups the last commit in each backup, by label
 */
record Era(String system, CommitLedger ledger, Map<String, CommitLedger.Commit> backups) {
    static Era of(Connection session) throws SQLException {
        return new Era(
                Cluster.text(session, "SELECT system_identifier FROM pg_control_system()"),
                new CommitLedger(),
                new LinkedHashMap<>());
    }
}
