package io.tidemark.it.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.restore.Hazards;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/** The step in which this host sorts some text in another way than production's indexes do. A copy and a promoted standby must be right before they are used. */
final class OtherCollation {
    /** The ledger knows only the tables of {@code public}. */
    private static final String SCHEMA = "SET search_path = aged";

    private OtherCollation() {}

    static void run(History history) throws Exception {
        Production production = history.production();
        Cluster cluster = production.cluster();
        try (Connection session = production.server().connect()) {
            Cluster.execute(session, "CREATE SCHEMA aged; " + SCHEMA);
            Hazards.sortInAnotherOrder(session, cluster.major());
        }
        Writes.rows(history);
        PostgresServer standby = Standbys.started(history);

        PostgresServer copy = new Restores(history)
                .beside(
                        production.newName("copy"),
                        "--pg-bin=" + cluster.postgres(cluster.major()).resolve("bin"));
        production.linkConfiguration(copy.dataDirectory());
        copy.start();
        requireRight(history, copy);
        production.destroy(copy);

        try (Connection session = standby.connect()) {
            Writes.rows(history);
            History.awaitArchiver(production.session());
            Standbys.catchUp(history, session);
            production.crash();
            history.must(List.of(
                    "promote",
                    "--set=cluster.prod.data-directory=" + standby.dataDirectory(),
                    "--set=cluster.prod.connection=" + cluster.connection(standby)));
            Cluster.execute(session, "ALTER SYSTEM RESET primary_conninfo");
        }
        standby.stopAtOnce();
        production.replaceBy(standby.dataDirectory());
        history.restart();
        requireRight(history, production.server());
        Writes.rows(history);
        Backups.online(history);
    }

    private static void requireRight(History history, PostgresServer server) throws SQLException {
        try (Connection session = server.connect()) {
            assertThat(Contents.of(session)).isEqualTo(history.ledger().contents());
            Cluster.execute(session, SCHEMA);
            Hazards.requireRightOrder(session);
        }
    }
}
