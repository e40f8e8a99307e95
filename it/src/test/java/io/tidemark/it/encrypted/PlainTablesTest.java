package io.tidemark.it.encrypted;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.PgTde;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.tools.scratch.PostgresServer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.util.List;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tables that are plain, or would become so, on a server that is meant to encrypt all of them. */
@ExtendWith(TestEnvironment.Provided.class)
final class PlainTablesTest {
    @ParameterizedTest
    @ValueSource(strings = {"outside", "included"})
    void copy_encryptsNewTables_whereverTheOriginHasItsSettings(String place, TestEnvironment environment)
            throws Exception {
        try (LiveCluster live = new LiveCluster(environment).withKeys().withEncryptedWal()) {
            Cluster cluster = live.cluster;
            live.insert(10);
            live.server.stop();
            Path data = live.server.dataDirectory();
            for (String file : List.of("postgresql.conf", "postgresql.auto.conf")) {
                Files.writeString(
                        data.resolve(file),
                        Files.readString(data.resolve(file)).replaceAll(".*enforce_encryption.*", ""));
            }
            Path main = data.resolve("postgresql.conf");
            String encrypting = "default_table_access_method = tde_heap\n" + PgTde.ENFORCE + " = on\n";
            Path elsewhere;
            if (place.equals("outside")) {
                elsewhere = cluster.newFile(
                        "postgresql.conf", (Files.readString(main) + encrypting).getBytes(StandardCharsets.UTF_8));
                Files.delete(main);
                Files.createSymbolicLink(main, elsewhere);
                cluster.expectWarning("postgresql.conf is a link");
            } else {
                elsewhere = cluster.newFile("tde.conf", encrypting.getBytes(StandardCharsets.UTF_8));
                Files.writeString(main, "include_if_exists '" + elsewhere + "'\n", StandardOpenOption.APPEND);
            }
            live.server.start();
            cluster.backup(live.server);
            live.server.stop();
            Files.delete(elsewhere);

            PostgresServer copy = cluster.restore("copy");
            if (place.equals("outside")) {
                Files.deleteIfExists(copy.dataDirectory().resolve("postgresql.conf"));
                cluster.newFile("copy/postgresql.conf", new byte[0]);
            }
            copy.start();
            try (Connection session = copy.connect()) {
                Cluster.awaitPromotion(session);
                Cluster.execute(session, "CREATE TABLE again AS SELECT * FROM t; CHECKPOINT");
                assertThat(Cluster.text(session, "SHOW " + PgTde.ENFORCE)).isEqualTo("on");
            }
            LiveCluster.requireNoPlaintext(copy.dataDirectory());
        }
    }
}
