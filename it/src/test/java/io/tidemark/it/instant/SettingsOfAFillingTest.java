package io.tidemark.it.instant;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.TestEnvironment;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** The settings that a filling needs are gone when it has ended. */
final class SettingsOfAFillingTest extends Copies {
    SettingsOfAFillingTest(TestEnvironment environment) {
        super(Cluster.of(environment));
    }

    @Test
    void endOfTheFilling_takesItsSettingsOut_andLeavesThoseOfTheUser() throws Exception {
        Instance copy = copy();
        Path file = copy.data().resolve("postgresql.auto.conf");
        assertThat(copy.one("SHOW fsync")).isEqualTo("on");
        copy.run("ALTER SYSTEM SET work_mem = '7MB'", "ALTER SYSTEM SET recovery_prefetch = try");

        copy.finish();

        assertThat(file)
                .content()
                .contains("work_mem = '7MB'", "recovery_prefetch = 'try'", "archive_mode = 'off'")
                .doesNotContain("fsync", "tidemark.filling");
        copy.server().stop();
        copy.server().start();
        assertThat(copy.one("SHOW fsync")).isEqualTo("off");
    }
}
