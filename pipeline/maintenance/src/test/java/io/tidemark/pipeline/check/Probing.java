package io.tidemark.pipeline.check;

import static io.tidemark.pipeline.control.Await.awaitList;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Probe;
import java.time.Duration;
import java.util.List;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Runs one probe as a check does, and returns its findings. */
public final class Probing {
    private Probing() {}

    public static List<Finding> findings(String name, Probe probe) {
        CheckRun run = new CheckRun(Mono.empty(), Duration.ofMinutes(2), Schedulers.parallel());
        run.add(name, probe);
        return awaitList(run.findings());
    }

    public static Finding only(String name, Probe probe) {
        List<Finding> all = findings(name, probe);
        assertThat(all).hasSize(1);
        return all.get(0);
    }
}
