package io.tidemark.it.instant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.it.child.Signals;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Fuse;
import io.tidemark.it.cluster.Mounts;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.s3.S3Servers;
import io.tidemark.it.s3.proxy.ChaosProxy;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A filling that does not get on says why. */
@ExtendWith(S3Servers.Provided.class)
final class StalledFillingTest extends Copies {
    private static final String FROZEN = "repository \"local\" has sent no page";

    private final ChaosProxy proxy;

    StalledFillingTest(TestEnvironment environment, S3Servers buckets) {
        super(Cluster.of(environment));
        proxy = new ChaosProxy(buckets.minio().endpoint());
        cluster.inBucket("local", buckets.minio(), proxy.endpoint());
    }

    @AfterAll
    void closeProxy() {
        proxy.close();
    }

    @Test
    void frozenBucket_isNamed_inPlaceOfTheTimeThatIsLeft() throws Exception {
        Instance copy = copy();
        Programs.Running waiting;
        FutureTask<String> read;
        proxy.delay(Duration.ofSeconds(40));
        try {
            read = copy.later("SELECT count(*) FROM shrunk");
            awaitProblem(copy, FROZEN);
            assertThat(copy.filling()).contains("problem     " + FROZEN);

            waiting = fuse.product()
                    .start("filling", "--fill", "--wait", copy.data().toString());
            Cluster.await(copy.server(), () -> waiting.errors().contains("stalled"), "the wait shows the stall");
            assertThat(waiting.errors()).contains("filling: ", "\"local\"").doesNotContain(" left");
        } finally {
            proxy.delay(Duration.ZERO);
        }
        assertThat(read.get()).isEqualTo("100000");
        assertThat(waiting.outcome(Duration.ofMinutes(3)).exit()).isZero();
    }

    @Test
    void diskWithoutRoomForTheReport_isNamed() throws Exception {
        Path disk = Mounts.disk(cluster.newDirectory("small"), 256 << 20);
        try {
            Instance copy = new Instance(cluster, fuse, cluster.serverOn("small/copy"));
            fuse.restore(copy.server(), "--no-fill");
            copy.run("SELECT count(*) FROM moves", "CHECKPOINT");
            copy.server().stop();
            Path ballast = fill(disk);
            assertThat(copy.filling()).contains("problem     the disk is full");

            Files.delete(ballast);
            assertThat(copy.filling()).doesNotContain("problem");
            stopFiller(copy, "STOP");
            assertThat(copy.filling()).contains("is stopped", "kill -CONT");
            copy.filling("--fill");
            fill(disk);
            stopFiller(copy, "CONT");
            awaitProblem(copy, "the disk is full");

            Files.delete(ballast);
            copy.finish();
        } finally {
            Mounts.succeeds("umount", "--lazy", disk.toString());
        }
    }

    private static void stopFiller(Instance copy, String signal) throws IOException, InterruptedException {
        List<ProcessHandle> filler =
                Fuse.fileSystem(copy.data()).orElseThrow().descendants().toList();
        for (ProcessHandle process : filler) {
            Signals.send(signal, process.pid());
        }
    }

    private static Path fill(Path disk) {
        Path ballast = disk.resolve("ballast");
        assertThatThrownBy(() -> Files.write(ballast, new byte[256 << 20])).hasMessageContaining("No space left");
        return ballast;
    }

    private static void awaitProblem(Instance copy, String cause) {
        Cluster.await(
                copy.server(),
                () -> String.valueOf(copy.status().problem()).contains(cause),
                "the status says " + cause);
    }
}
