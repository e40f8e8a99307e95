package io.tidemark.it.encrypted;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** pg_tde does not encrypt temporary files, so a scratch server must write none. */
@ExtendWith(TestEnvironment.Provided.class)
final class ScratchFilesTest {
    private static final String SORT =
            "SELECT count(*) = 40000 FROM (SELECT content FROM t ORDER BY content COLLATE \"C\" OFFSET 0) sorted";
    private static final String NO_FILES = "SELECT count(*) = 0 FROM pg_ls_tmpdir()";

    @Test
    void sortOfARehearsal_staysInMemory_orFails_whateverTheSettingsSay(TestEnvironment environment) throws Exception {
        try (LiveCluster live = new LiveCluster(environment).withKeys().withEncryptedWal()) {
            live.insert(40_000);
            live.sql("CREATE TABLESPACE sorts LOCATION '" + live.cluster.newDirectory("sorts") + "'");
            live.sql("ALTER DATABASE postgres SET work_mem = '64kB'");
            live.sql("ALTER DATABASE postgres SET temp_file_limit = -1");
            live.cluster.backup(live.server);
            String cursor = "DECLARE c CURSOR FOR SELECT content FROM t ORDER BY content; MOVE 1 FROM c; ";
            String unlimited = "SET temp_file_limit = -1; SET work_mem = '64kB'; ";

            assertThat(rehearse(live, SORT, cursor + NO_FILES).said()).contains("rehearsal   passed");

            Programs.Outcome small = rehearse(
                    live,
                    "SET work_mem = '64kB'; " + SORT,
                    unlimited + SORT,
                    unlimited + "SET temp_tablespaces = sorts; " + SORT);
            assertThat(small.exit()).as(small.said()).isEqualTo(4);
            assertThat(small.said()).contains("3 of 3 checks failed", "--server-setting work_mem=");
        }
    }

    private static Programs.Outcome rehearse(LiveCluster live, String... queries) {
        Cluster cluster = live.cluster;
        List<String> words = new ArrayList<>(List.of(
                "--amcheck=off",
                "--scratch=" + cluster.directory().resolve("safe"),
                "--pg-bin=" + cluster.postgres(cluster.major()).resolve("bin")));
        Stream.of(queries).forEach(query -> words.add("--sql=" + query));
        return cluster.product().run("rehearse", words.toArray(String[]::new));
    }
}
