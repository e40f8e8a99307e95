package io.tidemark.pipeline.cli.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.base.config.DaemonRules;
import io.tidemark.pipeline.base.config.EffectiveConfiguration;
import io.tidemark.pipeline.base.config.reading.ConfigurationReader;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.ProbeReport;
import io.tidemark.pipeline.check.probe.Verdict;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.core.publisher.Mono;

/** What {@code check} says about the speed of PostgreSQL's commands. */
final class DaemonProbeTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "/bin/sh|auto||OK|starts one",
                "/bin/sh|never||WARN|daemon.start is never",
                "/nowhere/client|auto||WARN|there is no /nowhere/client",
                "/bin/sh|never|2|OK|answered 100 calls",
                "/bin/sh|auto|30|WARN|30 calls to the command (its environment)"
            })
    void slowCommands_areAWarning_withTheirCause(
            Path client, String start, @Nullable Integer declined, Verdict verdict, String text) {
        DaemonRules rules = ConfigurationReader.readAgain(
                        new EffectiveConfiguration.Text("", ""),
                        List.of("daemon.start=" + start),
                        Map.of(),
                        Path.of("/"))
                .configuration()
                .daemon();
        Mono<String> status = Mono.justOrEmpty(declined)
                .map(count -> "{\"calls\":{\"done\":100,\"declined\":" + count
                        + ",\"declinedBecause\":{\"its environment\":1}}}");
        List<Finding> findings = new ArrayList<>();

        new DaemonProbe(rules, client, status).examine(new ProbeReport("daemon", findings::add));

        assertThat(findings).singleElement().satisfies(finding -> {
            assertThat(finding.verdict()).isEqualTo(verdict);
            assertThat(finding.text()).contains(text);
        });
    }
}
