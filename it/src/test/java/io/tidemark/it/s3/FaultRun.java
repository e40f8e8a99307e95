package io.tidemark.it.s3;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.inprocess.InProcessCommand;
import io.tidemark.it.s3.commands.BucketCommands;
import io.tidemark.it.s3.proxy.FaultPlan;
import io.tidemark.pipeline.backup.source.FakeCluster;
import io.tidemark.pipeline.postgres.wal.MadeSegment;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Archives, fetches and backs up in several threads until all work is done and all faults have occurred. Failed commands are
 * repeated, as PostgreSQL does.
 */
final class FaultRun {
    private static final int ARCHIVERS = 4;
    private static final int TRIES = 300;
    private static final int SEGMENT_BYTES = 1 << 20;
    /** Number of the segment with the last checkpoint of the stopped data directory. */
    private static final int FIRST = 0x11;

    /** The field of the JSON report. A message before it may name an interrupted backup. */
    private static final Pattern LABEL = Pattern.compile("\"backup\":\"([0-9]{8}T[0-9]{6}Z-[0-9a-f]{6})");

    private final Path directory;
    private final BucketCommands commands;
    private final FaultPlan plan;
    private final int segments;
    private final int backups;
    private final long seed;
    private final AtomicInteger taken = new AtomicInteger();
    private final AtomicInteger failures = new AtomicInteger();
    private final List<Integer> archived = new CopyOnWriteArrayList<>();
    private final List<String> labels = new CopyOnWriteArrayList<>();

    /** @param directory has the stopped data directory {@code data} */
    FaultRun(Path directory, BucketCommands commands, FaultPlan plan, int segments, int backups, long seed) {
        this.directory = directory;
        this.commands = commands;
        this.plan = plan;
        this.segments = segments;
        this.backups = backups;
        this.seed = seed;
    }

    /** Returns the segment's file name; numbers begin at 0. */
    static String name(int number) {
        return String.format("0000000100000000%08X", FIRST + number);
    }

    byte[] content(int number) {
        return MadeSegment.of(name(number), SEGMENT_BYTES, FakeCluster.SYSTEM, seed + number)
                .linked();
    }

    /** Returns the number of segments that were archived successfully so far. */
    int archived() {
        return archived.size();
    }

    /** Returns the labels of the successful backups. */
    List<String> labels() {
        return labels;
    }

    /** Returns the number of commands that failed and were repeated. */
    int failures() {
        return failures.get();
    }

    CompletableFuture<Void> start() {
        ExecutorService threads = Executors.newFixedThreadPool(ARCHIVERS + 1);
        List<CompletableFuture<Void>> all = new ArrayList<>();
        for (int i = 0; i < ARCHIVERS; i++) {
            Random random = new Random(seed + i);
            all.add(CompletableFuture.runAsync(() -> archive(random), threads));
        }
        all.add(CompletableFuture.runAsync(this::back, threads));
        return CompletableFuture.allOf(all.toArray(CompletableFuture[]::new))
                .whenComplete((done, error) -> threads.shutdownNow());
    }

    private void archive(Random random) {
        int number = taken.getAndIncrement();
        while (number < segments) {
            push(number);
            archived.add(number);
            if (random.nextInt(3) == 0) {
                fetch(archived.get(random.nextInt(archived.size())));
            }
            number = taken.getAndIncrement();
        }
        while (plan.left() > 0) {
            int again = archived.get(random.nextInt(archived.size()));
            if (random.nextInt(4) == 0) {
                push(again);
            } else {
                fetch(again);
            }
        }
    }

    private void push(int number) {
        Path file = offered(number);
        // Exit code 4 would mean that Tidemark did not recognise its own object after the answer to its upload was
        // lost.
        untilDone(exit -> exit != 4 && exit < 126, () -> commands.run("archive-push", file.toString()));
        delete(file);
    }

    /** Fetches an archived segment. Whatever fails, archive-get must never say that it is absent. */
    void fetch(int number) {
        Path file = directory.resolve("got-" + Thread.currentThread().getId() + "-" + name(number));
        untilDone(exit -> exit > 200, () -> commands.run("archive-get", name(number), file.toString()));
        try {
            assertThat(Files.readAllBytes(file)).as(name(number)).isEqualTo(content(number));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        delete(file);
    }

    private void back() {
        while (labels.size() < backups) {
            InProcessCommand.Answer answer = untilDone(
                    exit -> exit < 126,
                    () -> commands.run(
                            "backup",
                            "--from-directory",
                            directory.resolve("data").toString(),
                            "--json"));
            Matcher label = LABEL.matcher(answer.said());
            assertThat(label.find()).as(answer.said()).isTrue();
            labels.add(label.group(1));
        }
    }

    private InProcessCommand.Answer untilDone(IntPredicate mayFailSo, Supplier<InProcessCommand.Answer> command) {
        InProcessCommand.Answer last = new InProcessCommand.Answer(-1, "never run");
        for (int i = 0; i < TRIES; i++) {
            last = command.get();
            if (last.exit() == 0) {
                return last;
            }
            failures.incrementAndGet();
            assertThat(mayFailSo.test(last.exit()))
                    .as("exit %s: %s", last.exit(), last.said())
                    .isTrue();
        }
        throw new AssertionError("not in " + TRIES + " tries: " + last);
    }

    private Path offered(int number) {
        try {
            // The file must have PostgreSQL's name, so each thread uses its own directory.
            Path own = Files.createDirectories(
                    directory.resolve("wal-" + Thread.currentThread().getId()));
            return Files.write(own.resolve(name(number)), content(number));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void delete(Path file) {
        try {
            Files.delete(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
