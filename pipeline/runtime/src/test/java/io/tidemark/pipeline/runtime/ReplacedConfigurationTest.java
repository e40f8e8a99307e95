package io.tidemark.pipeline.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.pipeline.base.config.reading.ConfigurationReader;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.testing.cloud.ScriptedHttp;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A daemon replaces its configuration whenever a certificate or a token is renewed, and it may run for years. */
final class ReplacedConfigurationTest {
    @Test
    void manyConfigurations_needOneTimerForTheirStores(@TempDir Path directory) throws IOException {
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        Site daemon = TestSite.in(directory, Map.of("KEY", "a2V5"));
        try (ScriptedHttp server = new ScriptedHttp(call -> ScriptedHttp.Reply.of(403, ""))) {
            Path file = Files.writeString(
                    directory.resolve("tidemark.yaml"),
                    "repository: { far: { s3: { bucket: bucket, access-key: 'env:KEY', secret-key: 'env:KEY', endpoint: '"
                            + server.endpoint() + "' } } }");

            for (int renewals = 0; renewals < 3; renewals++) {
                Site site = daemon.with(
                        ConfigurationReader.read(file.toString(), List.of(), Map.of(), directory),
                        Occasion.SERVICE,
                        EventLog.silent());
                ObjectStore store = site.store(
                        site.configuration().cluster("prod"),
                        site.configuration().repositories(List.of()).get(0));
                assertThatThrownBy(store.delete(ObjectName.of("a"))::block).isInstanceOf(AccessRefused.class);
                site.close();
            }

            assertThat(Thread.getAllStackTraces().keySet())
                    .filteredOn(thread -> thread.getName().startsWith("timer-") && !before.contains(thread))
                    .hasSize(1);
        } finally {
            daemon.settle();
        }
    }
}
