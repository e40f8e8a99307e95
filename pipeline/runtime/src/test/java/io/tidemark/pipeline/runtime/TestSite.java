package io.tidemark.pipeline.runtime;

import io.tidemark.pipeline.base.config.reading.ConfigurationReader;
import io.tidemark.pipeline.base.event.EventLog;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;

/** A site without settings. A test gives it a configuration through {@link Site#with}. */
final class TestSite {
    private TestSite() {}

    static Site in(Path directory, Map<String, String> environment) {
        return new Site(
                new Engine(Clock.systemUTC(), environment, () -> "tidemark of a test"),
                new Site.Paths(null, directory, () -> Path.of("/opt/tidemark/bin/tidemark")),
                () -> ConfigurationReader.read("/dev/null", List.of(), Map.of(), directory),
                Occasion.COMMAND,
                EventLog::silent);
    }
}
