package io.tidemark.it.history;

import io.tidemark.it.cluster.Effort;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.s3.S3Servers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Draws a {@link Layout} and a sequence of {@link Step}s from a seed, and runs them on real servers. {@link Restores} has the
 * rules. A failure prints the seed and all steps; {@code -Dtidemark.seeds=17} or {@code 1-50,77} runs these histories again.
 */
@ExtendWith({TestEnvironment.Provided.class, S3Servers.Provided.class})
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class HistoryTest {
    private static final int STEPS = 14;

    private final TestEnvironment environment;
    private final S3Servers buckets;
    /** By the number of processors that they see. */
    private final Map<Integer, HostedCommands> hosts = new HashMap<>();

    HistoryTest(TestEnvironment environment, S3Servers buckets) {
        this.environment = environment;
        this.buckets = buckets;
    }

    static LongStream seeds() {
        return Arrays.stream(System.getProperty("tidemark.seeds", "1-" + Effort.scaled(4, 200))
                        .split(",", -1))
                .map(range -> range.split("-", -1))
                .flatMapToLong(
                        ends -> LongStream.rangeClosed(Long.parseLong(ends[0]), Long.parseLong(ends[ends.length - 1])));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void everyRestore_hasExactlyTheRowsOfItsTarget(long seed) throws Exception {
        // The first numbers of Random are nearly the same for neighbouring seeds.
        Random random = new Random(new SplittableRandom(seed).nextLong());
        Layout layout = Layout.drawn(random);
        List<String> log = Collections.synchronizedList(new ArrayList<>());
        try (Production production = new Production(environment, buckets, layout)) {
            History history = new History(random, production, host(layout.processors()), log);
            try {
                history.run(STEPS);
            } catch (Exception | AssertionError failure) {
                String report = "seed %d failed: %s\n%s\n%s\nthe last plan:\n%s\nthe log of production:\n%s"
                        .formatted(
                                seed,
                                failure,
                                layout,
                                String.join("\n", log),
                                history.lastPlan(),
                                production.server().lastLog());
                System.out.println(report);
                throw new AssertionError("seed " + seed + ": " + failure.getMessage(), failure);
            }
        }
        System.out.println("seed " + seed + " passed: " + layout + ", "
                + log.stream().filter(line -> line.contains("expected: ")).count() + " restores");
    }

    private HostedCommands host(int processors) throws IOException {
        if (!hosts.containsKey(processors)) {
            hosts.put(processors, new HostedCommands(environment, processors));
        }
        return hosts.get(processors);
    }

    @AfterAll
    void endHosts() {
        hosts.values().forEach(HostedCommands::close);
    }
}
