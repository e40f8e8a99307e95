package io.tidemark.it.s3;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.PgTde;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.ChildServer;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import io.tidemark.pipeline.demo.scratch.ScratchDirectory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A cluster with pg_tde goes from {@code setup} through a failover and an expiry to a recovery from its sheet, on stores that people run themselves. */
@ExtendWith({TestEnvironment.Provided.class, S3Servers.Provided.class})
final class OwnStoresTest {

    private static final Map<String, String> AS_POSTGRES = Map.of("PGUSER", "postgres");
    private static final Duration LIMIT = Duration.ofMinutes(5);

    private final Cluster cluster;
    private final Path etc;
    private final Path safe;
    private final PostgresServer primary;
    private final Ledger ledger = new Ledger(122_001);

    OwnStoresTest(TestEnvironment environment) {
        cluster = Cluster.encrypted(environment);
        etc = cluster.newDirectory("etc");
        safe = cluster.directory().resolve("safe");
        primary = cluster.newServer(Map.of(
                "fsync", "on",
                "archive_command", "",
                "unix_socket_directories", cluster.newDirectory("run").toString()));
    }

    @AfterEach
    void cleanUp() {
        shell("tidemark daemon stop", AS_POSTGRES);
        cluster.close();
    }

    @Test
    void onSeaweedFs(S3Servers servers) throws Exception {
        S3Server store = servers.seaweedFs();

        survive(store, setup(store));
    }

    @Test
    void onGarage(S3Servers servers) throws Exception {
        S3Server store = servers.garage();
        String setup = setup(store);

        Programs.Outcome refused = shell(setup, withCredentials(store));

        assertThat(refused.exit()).as(refused.said()).isEqualTo(6);
        String offered = found("--set \\S+conditional-writes=\\S+", refused.errors());
        assertThat(survive(store, setup + " " + offered)).as("the sheet").containsPattern("(?m)^ +" + offered);
    }

    /** Starts the primary, and returns the command that sets it up. */
    private String setup(S3Server store) throws Exception {
        Path rules = primary.dataDirectory().resolve("pg_hba.conf");
        Files.writeString(rules, "local all,replication all trust\n" + Files.readString(rules));
        primary.start();
        try (Connection session = primary.connect()) {
            ledger.create(session);
            ledger.write(session, 5);
        }
        return "tidemark setup --yes --repository s3://%s/prod --endpoint %s --recovery-key %s --data-directory %s --set keys.memory=%s"
                        .formatted(
                                store.newBucket(),
                                store.endpoint(),
                                safe,
                                primary.dataDirectory(),
                                cluster.directory().resolve("state"))
                + " --set backup.checkpoint=fast --set cluster.main.retention.keep-last=1 --set cluster.main.retention.grace=0s";
    }

    /** Returns the sheet. */
    private String survive(S3Server store, String setup) throws Exception {
        String sheet = must(setup, withCredentials(store));
        String first = found("[0-9]{8}T[0-9]{6}Z-[0-9a-f]{6}", must("tidemark info"));
        PostgresServer promoted = failOver();

        // After a long break, the rules count from the backup before it. With so few backups, any break can look long.
        must("tidemark backup --full; tidemark backup");
        must("tidemark expire; tidemark expire");
        assertThat(must("tidemark info")).doesNotContain(first);
        writeAndArchive(promoted);
        must("tidemark verify; tidemark daemon stop");
        cluster.destroy(promoted);

        recoverBy(sheet.replace("=ID", "=" + store.owner().accessKey())
                .replace("=SECRET", "=" + store.owner().secretKey()));
        return sheet;
    }

    /** The standby has another data directory, so it is another node. */
    private PostgresServer failOver() throws Exception {
        must("tidemark restore --standby --to " + cluster.newDirectory("standby"));
        PostgresServer standby = cluster.serverOn("standby");
        standby.start();
        writeAndArchive(primary);
        cluster.destroy(primary);
        must("tidemark daemon stop; tidemark config set cluster.main.data-directory=%s 'cluster.main.connection=%s'"
                .formatted(standby.dataDirectory(), cluster.connection(standby)));
        try (Connection session = standby.connect()) {
            Cluster.promote(session);
            Cluster.awaitPromotion(session);
            assertThat(Ledger.read(session)).isEqualTo(ledger.last().state());
        }
        writeAndArchive(standby);
        return standby;
    }

    private void writeAndArchive(PostgresServer server) throws SQLException {
        try (Connection session = server.connect()) {
            ledger.write(session, 5);
            Cluster.archiveEverything(session);
        }
    }

    /** Has neither the configuration, nor the repository key, nor a memory of keys. */
    private void recoverBy(String sheet) throws Exception {
        ScratchDirectory.delete(etc.resolve("box.key"));
        Files.delete(etc.resolve("tidemark.yaml"));
        int port = ChildServer.freePort();
        String script = found("(?m)(^  export .*\n)?^  tidemark restore (.*\\\\\n)+.*", sheet)
                .replace("/PATH/DATA", cluster.newDirectory("new").toString())
                .replace("/PATH/recovery.key", safe.resolve("recovery.key").toString());
        try {
            must(
                    script + " --port " + port,
                    Map.of(
                            "TIDEMARK_KEYS__MEMORY",
                            cluster.newDirectory("new-state").toString(),
                            "TIDEMARK_DAEMON__START",
                            "never"));
        } finally {
            cluster.serverOn("new");
        }
        try (Connection session = DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:" + port + "/postgres", "postgres", "scratch")) {
            assertThat(Ledger.read(session)).isEqualTo(ledger.last().state());
            assertThat(Cluster.text(session, "SELECT timeline_id FROM pg_control_checkpoint()"))
                    .isNotEqualTo("1");
            assertThat(PgTde.plainRelations(session)).isEmpty();
        }
    }

    private static Map<String, String> withCredentials(S3Server store) {
        return Map.of(
                "PGUSER", "postgres",
                "AWS_ACCESS_KEY_ID", store.owner().accessKey(),
                "AWS_SECRET_ACCESS_KEY", store.owner().secretKey());
    }

    private static String found(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .findFirst()
                .orElseThrow(() -> new AssertionError(text))
                .group();
    }

    private String must(String script) {
        return must(script, AS_POSTGRES);
    }

    private String must(String script, Map<String, String> more) {
        Programs.Outcome outcome = shell(script, more);
        assertThat(outcome.exit()).as("%s%n%s", script, outcome.said()).isZero();
        return outcome.output();
    }

    private Programs.Outcome shell(String script, Map<String, String> more) {
        String path = cluster.product().launcher().getParent() + ":"
                + cluster.postgres(cluster.major()).resolve("bin") + ":/usr/bin:/bin";
        Programs.Outcome outcome = cluster.programs()
                .with(Map.of(
                        "PATH",
                        path,
                        "TIDEMARK_CONFIG",
                        etc.resolve("tidemark.yaml").toString()))
                .with(more)
                .run(List.of("sh", "-ec", script), etc, LIMIT);
        System.out.println("$ " + script + "\n" + outcome.said());
        return outcome;
    }
}
