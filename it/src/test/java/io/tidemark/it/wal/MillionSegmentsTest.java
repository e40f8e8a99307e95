package io.tidemark.it.wal;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Effort;
import io.tidemark.it.cluster.Repositories;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.Programs;
import io.tidemark.pipeline.repository.catalog.log.MadeIndex;
import java.io.IOException;
import java.time.Instant;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The repository has the index of a very long log, but hardly any of its segments has content. So the questions can be answered only from
 * the index.
 */
@ExtendWith(TestEnvironment.Provided.class)
final class MillionSegmentsTest {
    private final Cluster cluster;

    MillionSegmentsTest(TestEnvironment environment) {
        cluster = Cluster.of(environment);
    }

    @AfterEach
    void cleanUp() {
        cluster.close();
    }

    @Test
    void questionsAboutManySegments_areAnsweredFromTheIndex() throws IOException {
        cluster.initRepositories();
        int segments = 256 * Effort.scaled(40, 3907);
        int middle = segments / 2 + 13;
        Repositories.opened(
                cluster, (store, objects) -> new MadeIndex(objects, segments / 256).write(middle, middle + 1));
        Instant time = MadeIndex.time(middle);

        Programs.Outcome commits = cluster.run("wal", "find", "--time", time.toString());
        Programs.Outcome point = cluster.run("wal", "find", "--restore-point", "release-4017");

        System.out.println(segments + " segments: commits around a time in "
                + commits.took().toMillis() + " ms, a restore point in "
                + point.took().toMillis() + " ms");
        assertThat(commits.output()).contains(Long.toString(1099L + 100L * middle));
        assertThat(point.output()).contains("release-4017");
    }
}
