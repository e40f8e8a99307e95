package io.tidemark.pipeline.daemon.ahead;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.base.config.Configuration;
import io.tidemark.pipeline.base.config.EffectiveConfiguration;
import io.tidemark.pipeline.base.config.reading.ConfigurationReader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FileMemoryTest {
    @ParameterizedTest
    @CsvSource({"96, 1, 8, 1, 6", "384, 1, 8, 1, 24", "96, 2, 8, 1, 3", "384, 3, 32, 1, 2", "96, 1, 8, 19, 2"})
    void filesUnderWay_fitIntoTheBudget_andEachHasAPartInEachBucket(
            long budgetMebibytes, int buckets, int partMebibytes, int level, int files) {
        List<String> set = new ArrayList<>(List.of("compression.level=" + level));
        for (int i = 0; i < buckets; i++) {
            set.add("repository.r" + i + ".s3.bucket=bucket" + i);
            set.add("repository.r" + i + ".s3.part-size=" + partMebibytes + "MiB");
        }
        Configuration configuration = ConfigurationReader.readAgain(
                        new EffectiveConfiguration.Text("", ""), set, Map.of(), Path.of("/"))
                .configuration();
        long budget = budgetMebibytes << 20;

        assertThat(budget / FileMemory.of(configuration, budget)).isEqualTo(files);
    }
}
