package io.tidemark.pipeline.base.config.reading;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.pipeline.base.config.EffectiveConfiguration;
import io.tidemark.pipeline.base.failure.UsageError;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A refusal costs little, however many faults the file has. Allocated memory stands for the work, because it does not depend on the machine. */
final class ManyFaultsTest {
    @ParameterizedTest
    @ValueSource(strings = {"  c%d: { data-directoy: /srv }", "  c%d: { retention: { window: 14 dais } }"})
    void tenThousandFaults_areCounted_andOnlyTheShownOnesAreExplained(String line) {
        String text = IntStream.range(0, 10_000)
                .mapToObj(line::formatted)
                .collect(Collectors.joining("\n", "cluster:\n", "\n"));
        var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();

        assertThatThrownBy(() -> ConfigurationReader.readAgain(
                        new EffectiveConfiguration.Text("many.yaml", text), List.of(), Map.of(), Path.of("/")))
                .isInstanceOfSatisfying(
                        UsageError.class,
                        refusal -> assertThat(refusal.details()).hasSize(51).endsWith("and 9950 more"))
                .hasMessageContaining("10000 faults");

        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(300L << 20);
    }
}
