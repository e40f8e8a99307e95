package io.tidemark.it.cluster;

import io.tidemark.pipeline.demo.scratch.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** What scenarios do with a running standby. */
public record Standby(Cluster cluster, PostgresServer server) {
    /** Restores a standby of a server, and starts it with this {@code restore_command}. Returns when it streams. */
    public static Standby of(Cluster cluster, PostgresServer primary, String name, String options) throws SQLException {
        Standby standby = new Standby(cluster, cluster.restore(name, "--standby"));
        standby.server.start();
        standby.fetchWith(options);
        standby.follow(primary);
        return standby;
    }

    /** Gives archive-get these options, and a role with which it can ask the standby. */
    public void fetchWith(String options) throws SQLException {
        fetchWithoutRole(options + " --set 'cluster.prod.connection=" + cluster.connection(server) + "'");
    }

    public void fetchWithoutRole(String options) throws SQLException {
        set(
                "restore_command",
                "%s archive-get --config %s %s %%f %%p %%r"
                        .formatted(
                                cluster.product().launcher(), cluster.product().configuration(), options));
    }

    /** Lets it stream from a server, and waits until it has received and replayed all WAL. */
    public void follow(PostgresServer primary) throws SQLException {
        set("primary_conninfo", cluster.connection(primary));
        try (Connection session = primary.connect()) {
            String flushed = Cluster.text(session, "SELECT pg_current_wal_flush_lsn()");
            await(
                    "SELECT count(*) = 1 FROM pg_stat_wal_receiver WHERE status = 'streaming' AND least(latest_end_lsn, pg_last_wal_replay_lsn()) >= '"
                            + flushed + "'",
                    "the standby streams");
        }
    }

    /** Ends its stream. It then asks the archive once, and again only when something wakes it. */
    public void cutOff() throws SQLException {
        set("wal_retrieve_retry_interval", "1h");
        set("primary_conninfo", "");
        await("SELECT count(*) = 0 FROM pg_stat_wal_receiver", "the stream has ended");
    }

    public void awaitSleep() throws SQLException {
        await(
                "SELECT wait_event = 'RecoveryRetrieveRetryInterval' FROM pg_stat_activity WHERE backend_type = 'startup'",
                "the standby sleeps");
    }

    public void set(String setting, String value) throws SQLException {
        sql("ALTER SYSTEM SET " + setting + " = '" + value.replace("'", "''") + "'");
        sql("SELECT pg_reload_conf()");
    }

    public void sql(String statement) throws SQLException {
        try (Connection session = server.connect()) {
            Cluster.execute(session, statement);
        }
    }

    public void await(String question, String what) throws SQLException {
        try (Connection session = server.connect()) {
            Cluster.await(session, question, what);
        }
    }

    /** Requests the promotion, and returns when archive-get has met a doubt and waits. */
    public void beginPromotionThatWaits() throws SQLException {
        sql("SELECT pg_promote(false)");
        Cluster.await(server, () -> server.lastLog().contains("TM-ARC-053"), "the log says why the promotion waits");
        await("SELECT pg_is_in_recovery()", "the promotion waits");
    }

    /** Runs {@code tidemark promote} on its host. */
    public void runPromote(String... options) {
        List<String> words = new ArrayList<>(List.of(options));
        words.addAll(List.of(
                "--set",
                "cluster.prod.data-directory=" + server.dataDirectory(),
                "--set",
                "cluster.prod.connection=" + cluster.connection(server)));
        cluster.run("promote", words.toArray(String[]::new));
    }

    /** Promotes it, and returns the ledger's tables. */
    public Ledger.State promoted() throws SQLException {
        sql("SELECT pg_promote(false)");
        return afterPromotion();
    }

    public Ledger.State afterPromotion() throws SQLException {
        try (Connection session = server.connect()) {
            Cluster.awaitPromotion(session);
            return Ledger.read(session);
        }
    }
}
