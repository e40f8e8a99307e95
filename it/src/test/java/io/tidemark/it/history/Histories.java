package io.tidemark.it.history;

import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.s3.S3Server;
import io.tidemark.it.s3.S3Servers;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.Supplier;

/** Runs histories one after the other, and prints all that is known about one that fails. */
final class Histories {
    private final TestEnvironment environment;
    private final Supplier<S3Server> buckets;
    private final Step.Action end;

    Histories(TestEnvironment environment, S3Servers buckets) {
        this(environment, buckets, History::end);
    }

    Histories(TestEnvironment environment, S3Servers buckets, Step.Action end) {
        this(environment, () -> buckets.s3proxy().http(), end);
    }

    /** @param buckets starts the server for layouts with a bucket */
    Histories(TestEnvironment environment, Supplier<S3Server> buckets, Step.Action end) {
        this.end = end;
        this.environment = environment;
        this.buckets = buckets;
    }

    /** The first numbers of {@link Random} are nearly the same for neighbouring seeds, so the seed is mixed first. */
    static Random random(long seed) {
        return new Random(new SplittableRandom(seed).nextLong());
    }

    /** @param steps what happens after the first backup, and before the last restore */
    void run(long seed, Layout layout, Step.Action steps) throws Exception {
        List<String> log = Collections.synchronizedList(new ArrayList<>());
        try (Production production = new Production(environment, buckets, layout)) {
            History history = new History(random(-seed), production, log);
            try {
                history.begin();
                steps.run(history);
                end.run(history);
            } catch (Exception | AssertionError failure) {
                System.out.printf(
                        "seed %d failed: %s%n%s%n%s%nthe last plan:%n%s%nthe log of production:%n%s%n",
                        seed,
                        failure,
                        layout,
                        String.join("\n", log),
                        history.lastPlan(),
                        production.server().lastLog());
                throw new AssertionError("seed " + seed + ": " + failure.getMessage(), failure);
            }
        }
        System.out.printf(
                "seed %d passed with %d restores and %d backups from summaries, %s: %s%n",
                seed,
                log.stream().filter(line -> line.contains("expected: ")).count(),
                log.stream().filter(line -> line.contains("from WAL summaries")).count(),
                log.stream()
                        .map(String::strip)
                        .filter(line -> line.matches("pg_upgrade.*|rollback|WEEKS_PASS|extracted .*"))
                        .toList(),
                layout);
    }
}
