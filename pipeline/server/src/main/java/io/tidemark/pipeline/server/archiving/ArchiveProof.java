package io.tidemark.pipeline.server.archiving;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;
import static io.tidemark.pipeline.base.control.Await.within;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.base.hint.Message;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.runtime.cluster.DataDirectorySystem;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.StoreException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Finds out whether restored production archives. Its {@code archive_command} may be as old as the backup, and call a program that is gone.
 * The proof needs no login and writes no WAL: a promoted server archives the history file of its new timeline before all other files.
 * Source: PostgreSQL 17, {@code writeTimeLineHistory} (timeline.c), {@code ready_file_comparator} (pgarch.c). Blocks.
 *
 * @param repositories the stores of the required repositories, by name. They are asked for only when they are needed
 */
public record ArchiveProof(Supplier<Map<String, ObjectStore>> repositories, Scheduler timer) {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final Duration PAUSE = Duration.ofMillis(200);

    /** After so many failures the archiver waits for a minute. Source: PostgreSQL 17, pgarch.c, NUM_ARCHIVE_RETRIES. */
    private static final int ARCHIVER_TRIES = 3;

    private static final String CHECK = "`tidemark check` says what to change";

    /** What is known about the archiving. */
    public enum State {
        WORKS,
        FAILS,
        UNKNOWN
    }

    /** @param text the proof, or what is wrong and what to do */
    public record Archiving(State state, @Message String text) {}

    /**
     * @param number that of the new timeline; null if the server has paused at its target
     * @param failures counts how often {@code archive_command} has failed since the start; 0 if the server does not tell
     */
    public Archiving of(Path data, @Nullable Long number, LongSupplier failures) {
        if (number == null) {
            return unknown("it is paused, and archives only when it is promoted. Then run `tidemark check`");
        }
        TimelineId timeline = TimelineId.of(number);
        String file = timeline + ".history";
        Path ready = data.resolve("pg_wal/archive_status/" + file + ".ready");
        Path done = ready.resolveSibling(file + ".done");
        // The archiver renames the first file to the second, so this order cannot miss both.
        if (Files.notExists(ready) && Files.notExists(done)) {
            return fails("archive_mode is off. " + CHECK);
        }
        Optional<Archiving> fault = within(
                PATIENCE,
                () -> {
                    while (!Files.exists(done)) {
                        if (failures.getAsLong() >= ARCHIVER_TRIES && !Files.exists(done)) {
                            return Optional.of(
                                    fails("archive_command fails for " + file + ", and its log says why. " + CHECK));
                        }
                        awaitDone(Mono.delay(PAUSE, timer));
                    }
                    return Optional.empty();
                },
                () -> Optional.of(unknown("it has not archived " + file + " within " + PATIENCE.toSeconds()
                        + " s. Read its log, and run `tidemark check`")));
        return fault.orElseGet(() -> within(
                PATIENCE,
                () -> lookedUp(
                        ObjectNames.history(DataDirectorySystem.read(data).orElseThrow(), timeline), file),
                () -> unknown("a repository does not answer. Run `tidemark check`")));
    }

    private Archiving lookedUp(ObjectName name, String file) {
        try {
            Map<String, ObjectStore> stores = repositories.get();
            if (stores.isEmpty()) {
                return unknown("no repository is required. " + CHECK);
            }
            for (Map.Entry<String, ObjectStore> store : stores.entrySet()) {
                if (awaitOptional(store.getValue().stat(name)).isEmpty()) {
                    return fails("archive_command has reported success, but " + file + " is not in repository \""
                            + store.getKey() + "\". " + CHECK);
                }
            }
            return new Archiving(
                    State.WORKS,
                    file + " is in " + (stores.size() == 1 ? "repository \"" : "the repositories \"")
                            + String.join("\", \"", stores.keySet()) + "\"");
        } catch (StoreException | TidemarkException failure) {
            return unknown("a repository cannot be asked (" + failure.getMessage() + "). Run `tidemark check`");
        }
    }

    private static Archiving fails(String why) {
        return new Archiving(State.FAILS, "the server does not archive, so new commits are in no backup: " + why);
    }

    private static Archiving unknown(String why) {
        return new Archiving(State.UNKNOWN, "nothing shows yet that the server archives: " + why);
    }
}
