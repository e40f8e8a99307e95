package io.tidemark.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class VerifyNewTest {
    @Test
    void eachObject_isReadOnce(@TempDir Path directory) throws IOException {
        RecordedCluster cluster = new RecordedCluster(directory);
        cluster.at("keys").archive("89");
        cluster.backup();

        assertThat(cluster.must("verify", "--new", "--json").said()).containsPattern("\"objects\":[1-9]");
        assertThat(cluster.must("verify", "--new", "--json").said()).contains("\"objects\":0");
        assertThat(cluster.must("verify", "--json").said()).containsPattern("\"objects\":[1-9]");
    }
}
