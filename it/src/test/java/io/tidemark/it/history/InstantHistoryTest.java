package io.tidemark.it.history;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tidemark.it.cluster.AskedSeeds;
import io.tidemark.it.cluster.Effort;
import io.tidemark.it.cluster.Fuse;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.s3.S3Servers;
import java.util.stream.LongStream;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Histories with instant recoveries. With pg_tde they read from MinIO, and have their principal keys at PyKMIP; every other plain one has the bucket too. */
@ExtendWith({TestEnvironment.Provided.class, S3Servers.Provided.class})
final class InstantHistoryTest {
    static LongStream seeds() {
        return AskedSeeds.or("1-" + Effort.scaled(2, 50));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void killsAndPowerFailures_duringAFilling_loseNoCommit(long seed, TestEnvironment environment, S3Servers buckets)
            throws Exception {
        assumeTrue(Fuse.isPossible(), "needs: FUSE");
        Layout drawn = Layout.drawn(Histories.random(seed));
        Layout layout =
                drawn.encrypted() || seed % 2 == 0 ? drawn.withServers() : drawn.beginningWith(15 + (int) (seed % 3));
        new Histories(environment, buckets::minio, History::end).run(seed, layout.forRestoresInPlace(), history -> {
            history.drawSteps(2);
            Fillings fillings = new Fillings(history);
            fillings.copy();
            fillings.production();
        });
    }
}
