package io.tidemark.pipeline.backup.source;

import io.tidemark.pipeline.backup.request.BackupResult.Reading;
import io.tidemark.pipeline.base.config.BackupDefaults;
import io.tidemark.pipeline.base.failure.UsageError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Decides whether Tidemark reads a running server's files itself, or the server sends them. Reading files is faster, because it
 * uses several processors and takes the work off the server. It needs the server's host, the owner of the files, and a role
 * that may call pg_backup_start.
 */
final class ReadingChoice {
    private static final String GRANT = "grant execute on function pg_catalog.pg_backup_start(text, boolean),"
            + " pg_catalog.pg_backup_stop(boolean) to the role that Tidemark connects as";

    private ReadingChoice() {}

    /**
     * @param directory the server's data directory; null if it cannot be reached from here
     * @param files the scheduler for looking at it
     * @return the choice and its reason; fails with {@code UsageError} if the caller insists on files and they cannot be read
     */
    static Mono<Reading> of(
            ServerSession session,
            @Nullable Path directory,
            BackupDefaults.Reading asked,
            @Nullable Integer maxRateKiB,
            Scheduler files) {
        if (asked == BackupDefaults.Reading.CONNECTION) {
            return Mono.just(Reading.connection("as asked"));
        }
        return Mono.fromCallable(() -> obstacle(directory, maxRateKiB))
                .subscribeOn(files)
                .flatMap(obstacle -> obstacle.isPresent()
                        ? Mono.just(obstacle)
                        : session.mayHold()
                                .map(may -> may
                                        ? Optional.<String>empty()
                                        : Optional.of("the role may not call pg_backup_start")))
                .map(obstacle -> obstacle.map(why -> connection(why, asked)).orElse(Reading.FILES));
    }

    private static Reading connection(String why, BackupDefaults.Reading asked) {
        if (asked == BackupDefaults.Reading.FILES) {
            throw new UsageError(
                    "the server's files were asked for, but cannot be read: " + why,
                    "run the backup on the server's host as the owner of its files, without a rate, and " + GRANT
                            + "; or leave backup.read at auto");
        }
        return Reading.connection(why);
    }

    private static Optional<String> obstacle(@Nullable Path directory, @Nullable Integer maxRateKiB)
            throws IOException {
        if (maxRateKiB != null) {
            return Optional.of("the server enforces the rate limit");
        }
        if (directory == null) {
            return Optional.of("its data directory cannot be reached from here");
        }
        String owner = Files.getOwner(directory).getName();
        String user = System.getProperty("user.name", "");
        return owner.equals(user) || user.equals("root")
                ? Optional.empty()
                : Optional.of("the files belong to " + owner + ", not to " + user);
    }
}
