package io.tidemark.it.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.Product;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Other tools take their secrets from the command line, and Tidemark quotes such lines. */
@ExtendWith(TestEnvironment.Provided.class)
final class QuotedSecretsTest {
    @Test
    void secretsInTheServersCommands_areInNoOutput(TestEnvironment environment) throws Exception {
        try (Cluster cluster = Cluster.of(environment)) {
            cluster.initRepositories();
            PostgresServer server = cluster.newServer(Map.of(
                    "archive_command",
                    "AWS_SECRET_ACCESS_KEY=hush1 true %p && "
                            + cluster.product().archiveCommand(),
                    "restore_command",
                    "curl -u me:hush2 -o %p file:///wal/%f",
                    "archive_cleanup_command",
                    "sshpass -p hush3 true %r"));
            server.start();
            cluster.backup(server);
            String connection = "--set=cluster.prod.connection=" + cluster.connection(server);
            Product product = cluster.product();
            List<String> said = new ArrayList<>(List.of(
                    product.run("check", "--dry-run", "--verbose", connection).said(),
                    product.run("check", "--dry-run", "--json", connection).said()));
            try (Connection session = server.connect()) {
                Cluster.execute(session, "ALTER SYSTEM SET archive_command = 'PGPASSWORD=hush4 wal-g wal-push %p'");
                Cluster.execute(session, "ALTER SYSTEM SET restore_command = 'fetch --token hush5 %f %p'");
                Cluster.execute(session, "ALTER SYSTEM SET archive_cleanup_command = 'clean -phush6 %r'");
            }
            said.add(product.withConfiguration(cluster.newDirectory("etc").resolve("tidemark.yaml"))
                    .run(
                            "setup",
                            "--dry-run",
                            "--repository=" + cluster.newDirectory("backups"),
                            "--data-directory=" + server.dataDirectory(),
                            "--connection=" + cluster.connection(server))
                    .said());
            cluster.backup(server);
            String[] restore = {"--to=" + cluster.newDirectory("new"), "--same-cluster"};
            for (String option : List.of("--dry-run", "--dry-run --json", "--verbose")) {
                said.add(product.run(
                                "restore",
                                Stream.concat(Stream.of(restore), Stream.of(option.split(" ")))
                                        .toArray(String[]::new))
                        .said());
            }

            assertThat(said.stream().flatMap(String::lines)).noneMatch(line -> line.contains("hush"));
            assertThat(String.join("", said))
                    .contains("AWS_SECRET_ACCESS_KEY=…", "wal-g wal-push %p", "taken out of postgresql.auto.conf");
        }
    }
}
