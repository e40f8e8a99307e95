package io.tidemark.pipeline.daemon.metrics;

import static io.tidemark.pipeline.base.control.Await.sequential;

import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.log.IndexKeeper;
import io.tidemark.pipeline.repository.catalog.production.LocalSystem;
import io.tidemark.pipeline.repository.catalog.production.Outlook;
import io.tidemark.pipeline.repository.catalog.production.RepeatedLook;
import io.tidemark.sinks.StoreException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import reactor.core.publisher.Mono;

/** Finds out what one repository can restore, and adds the WAL that this process has archived to its index. For one thread at a time. */
final class RepositoryWatch {
    private static final int MOST_INDEXED = 8;

    /** The identity of an archiver may not be allowed to write the index. */
    private static final Duration AFTER_A_FAILURE = Duration.ofDays(1);

    private final RepeatedLook look = new RepeatedLook();
    private final Supplier<Optional<LocalSystem>> inUse;
    private final LongSupplier archivedFiles;
    private final LongSupplier changes;
    private final Clock clock;
    private long changesSeen;
    private long files;
    private long indexedFiles;
    private Instant nextIndex = Instant.MIN;

    /**
     * What one look has found.
     *
     * @param wal when the WAL was listed
     * @param records when backups and rehearsals were listed
     * @param changes how many changes had been announced before
     */
    record Reading(Outlook outlook, Instant wal, Instant records, long changes) {}

    /** @param changes counts the changes that commands of this host have announced, and may block */
    RepositoryWatch(
            Supplier<Optional<LocalSystem>> inUse, LongSupplier archivedFiles, LongSupplier changes, Clock clock) {
        this.changes = changes;
        this.inUse = inUse;
        this.archivedFiles = archivedFiles;
        this.clock = clock;
    }

    /** Emits what can be restored. The repository is not opened if the last answer is good enough. */
    Mono<Reading> look(Mono<Repository> opening) {
        return Mono.defer(() -> Mono.justOrEmpty(look.recent(clock.instant())
                        .filter(any -> archivedFiles.getAsLong() == files && changes.getAsLong() == changesSeen)))
                .switchIfEmpty(Mono.usingWhen(
                        opening,
                        repository -> sequential(() -> lookInto(repository)),
                        repository -> Mono.fromRunnable(repository::close)))
                .map(outlook -> new Reading(outlook, look.walListed(), look.recordsListed(), changesSeen));
    }

    private Outlook lookInto(Repository repository) {
        files = archivedFiles.getAsLong();
        long announced = changes.getAsLong();
        if (announced != changesSeen) {
            changesSeen = announced;
            look.expectChanges();
        }
        Outlook outlook = look.at(repository, inUse.get().orElse(null), clock.instant());
        if ((files - indexedFiles >= IndexKeeper.MOST_NEW_SEGMENTS || !outlook.isExamined())
                && clock.instant().isAfter(nextIndex)) {
            indexedFiles = files;
            try {
                outlook.production().among(look.systems(repository)).ifPresent(system -> system.indexWal(MOST_INDEXED));
            } catch (StoreException | TidemarkException leftToTheNextBackup) {
                nextIndex = clock.instant().plus(AFTER_A_FAILURE);
            }
        }
        return outlook;
    }
}
