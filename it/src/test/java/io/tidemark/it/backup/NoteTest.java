package io.tidemark.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** {@code backup --note}. */
@ExtendWith(TestEnvironment.Provided.class)
final class NoteTest {
    private static final String NOTE = "before <b>&\"; run tidemark backup";

    @Test
    void note_staysWithItsBackup_asItWasWritten(TestEnvironment environment) throws Exception {
        try (Cluster cluster = Cluster.of(environment)) {
            cluster.initRepositories();
            PostgresServer server = cluster.newServer(Map.of());
            server.start();
            for (String wrong : List.of(" ", "a\nb", "x".repeat(201))) {
                assertThat(cluster.product().run("backup", "--note", wrong).said())
                        .contains("--note");
            }
            String label = Cluster.label(cluster.backup(server, "--note", NOTE));
            // With five backups, the index answers for the older ones.
            for (int i = 0; i < 4; i++) {
                cluster.backup(server);
            }
            assertThat(cluster.repository("local")).isDirectoryRecursivelyContaining("glob:**/index/backups/**");

            // With a second cluster, the commands in messages get more options. A note is not such a message.
            String[] two = {"--set=cluster.other.node=other", "--cluster=prod"};
            for (String option : List.of("--repository=local", "--verbose", label)) {
                assertThat(cluster.run("info", option, two[0], two[1]).output()).containsOnlyOnce(NOTE + "\n");
            }
            String json = "\"note\":\"before <b>&\\\"; run tidemark backup\"";
            assertThat(cluster.run("info", "--json", two[0], two[1]).output())
                    .containsOnlyOnce(json)
                    .containsOnlyOnce("\"note\"");
            assertThat(cluster.run("info", label, "--json").output()).contains(json);
            Path page = cluster.newDirectory("page").resolve("page.html");
            cluster.run("timeline", "--html", page.toString());
            assertThat(Files.readString(page))
                    .contains("note: before &lt;b&gt;&amp;&quot;; run tidemark backup")
                    .doesNotContain(NOTE);
        }
    }
}
