package io.tidemark.pipeline.instant.pages;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;
import static io.tidemark.pipeline.base.control.Await.sequential;
import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.tidemark.crypto.CryptoException;
import io.tidemark.pipeline.base.control.Await;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.instant.pages.FillerMeans.Urgency;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.restore.files.PageSink;
import io.tidemark.pipeline.restore.request.RestoreSource;
import io.tidemark.sinks.StoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** The repositories that a filling reads. Pages that one of them cannot deliver are asked of the next. Thread-safe; the methods block. */
final class PageSources implements AutoCloseable {
    /** A repository that hangs keeps a read of the server this long, if there is another one. */
    private static final Duration PATIENCE = Duration.ofSeconds(15);

    /** A repository that could not be opened is not tried again sooner. */
    private static final Duration PAUSE = Duration.ofSeconds(2);

    private final List<Mono<OpenedBackup>> sources;
    private final List<OpenedBackup> opened = new CopyOnWriteArrayList<>();
    private final List<String> names;
    private final PageChannel channel;
    private final PageWaits waits;
    /** The repository that has delivered last. */
    private volatile int preferred;

    /** How an attempt to fill a range has ended. */
    sealed interface Outcome {}

    record Filled() implements Outcome {}

    /** A repository that may have the missing pages does not answer. */
    record Away(String why) implements Outcome {}

    /** Each repository has answered, and none has this page. */
    record Damaged(int page, String why) implements Outcome {}

    record NotWritten(int errno, String why) implements Outcome {}

    /** @param repositories by their names; each subscription opens one of them */
    PageSources(
            Map<String, Mono<RestoreSource>> repositories,
            Function<RestoreSource, OpenedBackup> opening,
            PageChannel channel,
            PageWaits waits,
            Scheduler timer) {
        this.names = List.copyOf(repositories.keySet());
        this.waits = waits;
        this.channel = channel;
        this.sources = repositories.values().stream()
                .map(repository -> sequential(() -> opening.apply(await(repository)))
                        .doOnNext(opened::add)
                        .cache(backup -> Duration.ofMillis(Long.MAX_VALUE), failure -> PAUSE, () -> PAUSE, timer))
                .toList();
    }

    /** Opens the first repository, so that the first read need not wait for that. Empty if that fails. */
    Mono<?> prepare() {
        return sources.get(0).onErrorComplete();
    }

    /** @throws IOException if the file system has gone */
    Outcome fill(PageRange range, Urgency urgency) throws IOException {
        try (PageWaits.Fetch fetch = waits.begin(urgency)) {
            return fill(range, urgency, fetch);
        }
    }

    private Outcome fill(PageRange range, Urgency urgency, PageWaits.Fetch fetch) throws IOException {
        String away = null;
        String damage = null;
        String unusable = "no repository has these pages";
        int first = preferred;
        BitSet here = channel.here(range);
        for (int tried = 0; tried < sources.size() && here.cardinality() < range.count(); tried++) {
            int index = (first + tried) % sources.size();
            try {
                fetch.asks(names.get(index));
                Throwable found = deliver(sources.get(index), range, here, urgency, watched(range, fetch));
                if (found == null) {
                    preferred = index;
                } else {
                    damage = String.valueOf(found.getMessage());
                }
            } catch (UncheckedIOException local) {
                if (local.getCause() instanceof PageChannel.NotWritten refused) {
                    return new NotWritten(refused.forReaders(), String.valueOf(refused.getMessage()));
                }
                throw requireNonNull(local.getCause());
            } catch (StoreException | TidemarkException | CryptoException failure) {
                // A repository without this backup has nothing to wait for. But if none has it, or the keys are
                // damaged, no relation is to blame.
                if (Unreadable.isDamagedOrMissing(failure)) {
                    unusable = String.valueOf(failure.getMessage());
                } else {
                    away = String.valueOf(failure.getMessage());
                }
            }
            fetch.asks(null);
            here = channel.here(range);
        }
        if (here.cardinality() == range.count()) {
            return new Filled();
        }
        return away != null || damage == null
                ? new Away(requireNonNullElse(away, unusable))
                : new Damaged(here.nextClearBit(range.first()), damage);
    }

    private PageSink watched(PageRange range, PageWaits.Fetch fetch) {
        PageSink file = channel.sinkOf(range.file());
        return (from, at) -> {
            fetch.beginsToWrite();
            try {
                file.write(from, at);
            } finally {
                fetch.endsToWrite();
            }
        };
    }

    /** Returns the damage that it has met; null if all pages were delivered. */
    private @Nullable Throwable deliver(
            Mono<OpenedBackup> source, PageRange range, BitSet here, Urgency urgency, PageSink into) {
        Mono<Throwable> work = source.flatMap(backup -> backup.deliver(range, here, urgency, into)
                .then(Mono.<Throwable>empty())
                .onErrorResume(
                        Unreadable::isDamagedOrMissing,
                        damage -> backup.deliverWhatIsSound(range, here, urgency, into)
                                .thenReturn(damage)));
        if (urgency == Urgency.BACKGROUND || sources.size() == 1) {
            return awaitOptional(work).orElse(null);
        }
        return Await.<Optional<Throwable>>within(PATIENCE, () -> awaitOptional(work), () -> {
                    throw new StoreFailed("a repository has not answered within " + PATIENCE.toSeconds() + " s");
                })
                .orElse(null);
    }

    @Override
    public void close() {
        opened.forEach(OpenedBackup::close);
    }
}
