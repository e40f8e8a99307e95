package io.tidemark.pipeline.daemon.ahead;

import io.tidemark.pipeline.archive.Origin;
import io.tidemark.pipeline.archive.WalArchiver;
import io.tidemark.pipeline.archive.WalOperations;
import io.tidemark.pipeline.archive.WalOperations.Reach;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.postgres.RunningServer;
import io.tidemark.pipeline.postgres.RunningServer.Run;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.runtime.MemoryBudget;
import io.tidemark.pipeline.runtime.Site;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;

/** All servers that archive through this daemon, under one configuration. */
public final class ArchiveLines implements Disposable {
    /**
     * How many more files than workers are under way at a time. While some files wait for a disk or a store, the workers can go
     * on with the others.
     */
    private static final int MORE_THAN_WORKERS = 4;

    private final Site site;
    private final MemoryBudget memory;
    private final Archived archived;
    private final ReadyWatch watch;
    private final Map<Path, Line> lines = new HashMap<>();
    private boolean disposed;

    private record Line(ClusterSettings cluster, Run run, ArchiveLine line) {}

    /** Is called for each file that every required repository has. */
    @FunctionalInterface
    public interface Archived {
        void tell(ClusterSettings cluster, SystemIdentifier system, WalFileName file);
    }

    /**
     * A call of {@code archive-push}.
     *
     * @param dataDirectory absolute
     * @param file as PostgreSQL gives it
     * @param caller number of the process that calls, as it is seen here
     */
    public record Request(ClusterSettings cluster, Path dataDirectory, Path file, long caller) {}

    /** @param site stores and keys of the configuration; stays open as long as these lines are used */
    public ArchiveLines(Site site, MemoryBudget memory, Archived archived) {
        this.archived = archived;
        this.site = site;
        this.memory = memory;
        this.watch = new ReadyWatch(site.files());
    }

    /**
     * Archives a file as {@link WalArchiver#push(Path)} does. If the server itself has called, the files that are ready after
     * this one follow.
     */
    public Mono<Void> push(Request request) {
        return Mono.fromCallable(() -> {
                    Optional<Run> run = RunningServer.run(request.dataDirectory());
                    if (run.isEmpty()) {
                        return pushing(request).apply(request.file(), Mono.empty());
                    }
                    ArchiveLine line = line(request, run.get());
                    return run.get().hasStarted(request.caller())
                            ? line.pushAndGoOn(request.file())
                            : line.push(request.file());
                })
                .subscribeOn(site.files())
                .flatMap(pushed -> pushed);
    }

    private BiFunction<Path, Mono<Void>, Mono<Void>> pushing(Request request) {
        Origin origin = Origin.find(request.dataDirectory(), request.dataDirectory());
        WalArchiver archiver = new WalOperations(site, request.cluster()).archiver(origin, Reach.REQUIRED);
        long bytes = FileMemory.of(site.configuration(), memory.total());
        return (file, turn) -> memory.with(bytes, () -> archiver.push(file, turn))
                .doOnSuccess(stored -> WalFileName.parse(String.valueOf(file.getFileName()))
                        .ifPresent(name -> archived.tell(request.cluster(), origin.system(), name)));
    }

    /**
     * Returns the line of a server. After a restart the server gets a new one, since its data directory may have been
     * exchanged meanwhile.
     */
    private synchronized ArchiveLine line(Request request, Run run) {
        Line known = lines.get(request.dataDirectory());
        if (known != null && known.run().equals(run) && known.cluster().equals(request.cluster())) {
            return known.line();
        }
        if (known != null) {
            known.line().dispose();
        }
        ArchiveLine line = new ArchiveLine(
                request.dataDirectory(),
                pushing(request),
                site.configuration().limits().workers() + MORE_THAN_WORKERS,
                site.files());
        if (disposed) {
            line.dispose();
        }
        lines.put(request.dataDirectory(), new Line(request.cluster(), run, line));
        watch.watch(line.ready().directory(), line::lookAhead);
        return line;
    }

    private synchronized List<ArchiveLine> all() {
        return lines.values().stream().map(Line::line).toList();
    }

    @Override
    public void dispose() {
        synchronized (this) {
            disposed = true;
        }
        watch.dispose();
        all().forEach(ArchiveLine::dispose);
    }

    @Override
    public synchronized boolean isDisposed() {
        return disposed;
    }
}
