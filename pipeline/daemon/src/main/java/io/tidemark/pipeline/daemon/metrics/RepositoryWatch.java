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
    private final Clock clock;
    private long files;
    private long indexedFiles;
    private Instant nextIndex = Instant.MIN;

    RepositoryWatch(Supplier<Optional<LocalSystem>> inUse, LongSupplier archivedFiles, Clock clock) {
        this.inUse = inUse;
        this.archivedFiles = archivedFiles;
        this.clock = clock;
    }

    /** Emits what can be restored. The repository is not opened if the last answer is good enough. */
    Mono<Outlook> look(Mono<Repository> opening) {
        return Mono.defer(() -> Mono.justOrEmpty(
                        look.recent(clock.instant()).filter(any -> archivedFiles.getAsLong() == files)))
                .switchIfEmpty(Mono.usingWhen(
                        opening,
                        repository -> sequential(() -> lookInto(repository)),
                        repository -> Mono.fromRunnable(repository::close)));
    }

    private Outlook lookInto(Repository repository) {
        files = archivedFiles.getAsLong();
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
