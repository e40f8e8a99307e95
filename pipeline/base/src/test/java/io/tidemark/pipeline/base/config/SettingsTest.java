package io.tidemark.pipeline.base.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SettingsTest {
    @Test
    void nodeName_byDefault_isTheHostAndADigestOfTheRealPath() {
        String node = NodeName.of("DB-1.example.com", Path.of("/var/lib/postgresql/17/main"));

        // The expected digest comes from: printf /var/lib/postgresql/17/main | sha256sum
        assertThat(node).isEqualTo("db-1-803977");
        assertThat(NodeName.of("Ünï_host", Path.of("/"))).startsWith("-n--host-");
        assertThat(NodeName.of("h".repeat(200), Path.of("/"))).hasSize(63);
    }

    @Test
    void nearest_findsMisspeltWords_butNoOtherWords() {
        List<String> known = List.of("backup", "restore", "info", "init", "keys");

        assertThat(NearestWord.of("bakcup", known)).contains("backup");
        assertThat(NearestWord.of("resore", known)).contains("restore");
        assertThat(NearestWord.of("inti", known)).contains("init");
        assertThat(NearestWord.of("delete-everything", known)).isEmpty();
    }
}
