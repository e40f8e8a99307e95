package io.tidemark.pipeline.demo;

import static io.tidemark.pipeline.demo.DemoOutput.fill;

import io.tidemark.crypto.tde.keys.ProviderFile;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** A PostgreSQL with pg_tde that the user has installed. It runs on a scratch cluster, and talks to the KMS itself. */
final class PgTdeServer implements EncryptedServer {
    private static final String HINT =
            "--pg-bin names the directory bin of a PostgreSQL 17 with pg_tde; without it, the demo simulates pg_tde";

    private final DemoCluster cluster;
    private final DemoOutput output;
    private final Path installation;

    /** @param programs the directory with {@code postgres} */
    PgTdeServer(DemoCluster cluster, DemoOutput output, Path programs) {
        this.cluster = cluster;
        this.output = output;
        this.installation = programs.resolve("..").normalize();
        List<String> test = List.of("test", "-x", programs.resolve("postgres").toString());
        if (!programs.endsWith("bin")
                || !cluster.programs()
                        .run(test, cluster.directory(), Duration.ofMinutes(1))
                        .succeeded()) {
            throw new UsageError(
                    programs + " is not a directory bin with a postgres that user "
                            + cluster.scratch().account().uid() + " can run",
                    HINT);
        }
    }

    @Override
    public void create() {
        cluster.initialize(installation);
        PostgresServer server = cluster.server();
        // There is no repository yet.
        server.configure(Map.of("archive_mode", "off"));
        server.start();
        if (cluster.ask(data -> data.text("SELECT count(*) FROM pg_available_extensions WHERE name = 'pg_tde'"))
                .equals("0")) {
            throw new UsageError("the PostgreSQL in " + installation + " has no extension pg_tde", HINT);
        }
        server.stop();
        server.configure(Map.of("shared_preload_libraries", "pg_tde"));
        output.say(cluster.version() + " with pg_tde encrypts its tables and its WAL. Nothing is simulated.");
    }

    @Override
    public void useKeyAt(ProviderFile.KmipOptions kms) {
        cluster.server().start();
        cluster.write(data -> {
            data.execute("CREATE EXTENSION pg_tde");
            data.execute(fill(
                    "SELECT pg_tde_add_global_key_provider_kmip('kms', '%s', %d, '%s', '%s', '%s')",
                    kms.host(), kms.port(), kms.certPath(), kms.keyPath(), kms.caPath()));
        });
        setKey(FIRST_KEY);
        cluster.server().stop();
        cluster.server()
                .configure(Map.of(
                        "pg_tde.wal_encrypt",
                        "on",
                        "pg_tde.enforce_encryption",
                        "on",
                        "default_table_access_method",
                        "tde_heap",
                        "archive_mode",
                        "on"));
    }

    private void setKey(String name) {
        for (String step : List.of("create", "set_default", "set_server")) {
            String sql = fill("SELECT pg_tde_%s_key_using_global_key_provider('%s', 'kms')", step, name);
            output.statement(sql);
            cluster.write(data -> data.execute(sql));
        }
    }

    @Override
    public void backUp() {
        requireEncryption();
        output.quote(cluster.show(output, "backup", "--checkpoint", "fast"), "files |pg_tde ");
    }

    @Override
    public void rotatePrincipalKey() {
        setKey("harbour-2");
    }

    @Override
    public void archiveEverything() {
        cluster.write(HarbourData::archiveEverything);
    }

    @Override
    public void recover(Path ring, String key, List<String> options) {
        cluster.takeOver(output, options);
        requireEncryption();
    }

    private void requireEncryption() {
        String sql =
                "SELECT bool_and(pg_tde_is_encrypted(relid)) AND current_setting('pg_tde.wal_encrypt')::bool FROM pg_stat_user_tables";
        if (!"t".equals(cluster.ask(data -> data.text(sql)))) {
            throw new IntegrityFailed("pg_tde does not encrypt all tables and the WAL of the demo's server");
        }
    }
}
