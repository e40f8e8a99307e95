package io.tidemark.it.encrypted;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.PgTde;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tables that are plain, or would become so, on a server that is meant to encrypt all of them. */
@ExtendWith(TestEnvironment.Provided.class)
final class PlainTablesTest {
    @Test
    void plainPartitions_areNamedByCheckAndBackup_andTheHintEncryptsThem(TestEnvironment environment) throws Exception {
        try (LiveCluster live = new LiveCluster(environment).withKeys().withEncryptedWal()) {
            live.sql(PgTde.UNENFORCED + "CREATE SCHEMA shop; CREATE TABLE shop.orders (id int) PARTITION BY LIST (id)");
            List<String> names = List.of("shop.orders_1", "shop.orders_2", "shop.orders_3");
            for (String name : names) {
                live.sql(PgTde.UNENFORCED + "CREATE TABLE " + name + " PARTITION OF shop.orders FOR VALUES IN ("
                        + names.indexOf(name) + ") USING heap");
            }
            live.sql("CREATE TABLE shop.orders_4 PARTITION OF shop.orders DEFAULT USING tde_heap");

            assertThat(live.cluster.backup(live.server).output()).contains(names);
            assertThat(live.cluster.backup(live.server, "--json").output()).contains(names);
            String said = check(live);
            assertThat(said).containsPattern("WARN .*3 tables").contains(names).doesNotContain("orders_4");
            live.sql("ALTER DATABASE postgres SET " + PgTde.ENFORCE + " = off");
            assertThat(check(live)).as("a sibling is encrypted").contains(names);
            live.sql("ALTER DATABASE postgres RESET ALL");

            Matcher hint = Pattern.compile("ALTER TABLE shop[^(]*;").matcher(said);
            assertThat(hint.find()).as(said).isTrue();
            live.sql(hint.group());
            assertThat(check(live)).doesNotContain("shop.orders");
        }
    }

    private static String check(LiveCluster live) {
        return live.cluster
                .product()
                .run("check", "--dry-run", "--set=cluster.prod.connection=" + live.cluster.connection(live.server))
                .said();
    }

    @ParameterizedTest
    @ValueSource(strings = {"outside", "included", "command line"})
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
            } else if (place.equals("command line")) {
                elsewhere = cluster.newFile("unused.conf", new byte[0]);
            } else {
                elsewhere = cluster.newFile("tde.conf", encrypting.getBytes(StandardCharsets.UTF_8));
                Files.writeString(main, "include_if_exists '" + elsewhere + "'\n", StandardOpenOption.APPEND);
            }
            live.server.start();
            if (place.equals("command line")) {
                restartWith(live, encrypting.replace(" = ", "=").replaceAll("(.+)\n", " -c $1"));
            }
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

    /** A restart takes the options of the last start from a file. */
    private static void restartWith(LiveCluster live, String options) throws IOException {
        Cluster cluster = live.cluster;
        Path data = live.server.dataDirectory();
        Path last = data.resolve("postmaster.opts");
        Files.writeString(last, Files.readString(last).strip() + options + "\n");
        Programs.Outcome restarted = cluster.programs()
                .run(
                        List.of(
                                cluster.postgres(cluster.major())
                                        .resolve("bin/pg_ctl")
                                        .toString(),
                                "restart",
                                "--pgdata=" + data,
                                "--log=" + cluster.directory().resolve("log/restarted.log")),
                        cluster.directory(),
                        Duration.ofMinutes(1));
        assertThat(restarted.succeeded()).as(restarted.said()).isTrue();
    }
}
