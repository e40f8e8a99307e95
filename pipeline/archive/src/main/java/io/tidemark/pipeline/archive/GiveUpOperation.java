package io.tidemark.pipeline.archive;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.sequential;
import static io.tidemark.sinks.SideBySide.sideBySide;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.postgres.ServerSigns;
import io.tidemark.pipeline.postgres.pgwal.GivenUpWal;
import io.tidemark.pipeline.postgres.pgwal.ReadyFiles;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.runtime.Site;
import io.tidemark.sinks.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import reactor.core.publisher.Flux;

/** Gives up the WAL that waits in {@code pg_wal} now, so that the disk does not fill. Each repository that answers gets it first. One use. */
public final class GiveUpOperation {
    private final Site site;
    private final ClusterSettings cluster;
    private final Origin origin;
    private final GivenUpWal wal;
    private final List<String> waiting;

    /**
     * @param lacking for each repository that has not taken all files, the reason
     * @param givenUp the files that a required repository lacks now
     * @param deleted how many segments were deleted from {@code pg_wal}; none while the server runs
     */
    public record Result(Map<String, String> lacking, List<String> givenUp, boolean serverRuns, int deleted) {}

    /** Lists the files. What the server finishes after this is archived as usual. */
    public GiveUpOperation(Site site, ClusterSettings cluster) throws IOException {
        Path directory = cluster.dataDirectory();
        if (directory == null) {
            throw new UsageError(
                    "no data directory is configured",
                    "set cluster." + cluster.name() + ".data-directory, and run this command on the server's host");
        }
        this.site = site;
        this.cluster = cluster;
        this.origin = Origin.find(directory, directory);
        this.wal = new GivenUpWal(directory);
        this.waiting = new ReadyFiles(directory).names();
    }

    /** Returns the segments that wait, in their order. */
    public List<WalSegmentName> segments() {
        return segments(waiting);
    }

    private static List<WalSegmentName> segments(List<String> files) {
        return files.stream()
                .flatMap(name -> WalFileName.parse(name).stream())
                .filter(WalFileName.Segment.class::isInstance)
                .flatMap(file -> file.segment().stream())
                .toList();
    }

    public long bytes() {
        return (long) segments().size() * origin.segmentSize().bytes();
    }

    /** Returns the replication slots that keep some of the same WAL. If nothing waits, these are all that keep WAL. */
    public List<String> slots() throws IOException {
        List<WalSegmentName> all = segments();
        return wal.slotsBefore(
                all.isEmpty() ? LogSpan.END : all.get(all.size() - 1).end(origin.segmentSize()));
    }

    /** @param without the repositories that are not tried, because they are too slow */
    public Result run(List<String> without) throws IOException {
        Map<String, String> lacking = new ConcurrentSkipListMap<>();
        Set<String> refused = ConcurrentHashMap.newKeySet();
        List<RepositorySettings> all = site.configuration().repositories(List.of());
        boolean hasRequired = all.stream().anyMatch(RepositorySettings::required);
        awaitDone(Flux.fromIterable(all)
                .transform(sideBySide(
                        repository -> sequential(() -> {
                            boolean isLeftOut = without.contains(repository.name());
                            if (isLeftOut) {
                                lacking.put(repository.name(), "it was not tried");
                            }
                            List<String> left = isLeftOut ? waiting : serve(repository, lacking);
                            return refused.addAll(repository.required() || !hasRequired ? left : List.of());
                        }),
                        all.size())));
        // No restore reaches a timeline without its history file, so PostgreSQL goes on trying those.
        List<String> done = waiting.stream()
                .filter(name -> !name.endsWith(".history"))
                .filter(new ReadyFiles(origin.directory())::has)
                .toList();
        List<String> givenUp = done.stream().filter(refused::contains).toList();
        List<WalSegmentName> gap = segments(givenUp);
        if (!gap.isEmpty()) {
            wal.record(gap.get(gap.size() - 1));
        }
        wal.markDone(done);
        boolean runs = ServerSigns.in(origin.directory()).verdict() == ServerSigns.Verdict.RUNS;
        return new Result(lacking, givenUp, runs, runs ? 0 : wal.makeRoom());
    }

    /** Returns the files that the repository has not taken. A file that is damaged or conflicts does not stop the others. */
    private List<String> serve(RepositorySettings repository, Map<String, String> lacking) {
        WalArchiver archiver = new WalOperations(site, cluster).archiver(origin, repository);
        ReadyFiles ready = new ReadyFiles(origin.directory());
        List<String> left = new ArrayList<>();
        for (int i = 0; i < waiting.size(); i++) {
            String name = waiting.get(i);
            try {
                awaitDone(archiver.push(Path.of("pg_wal", name)));
            } catch (TidemarkException | StoreException failure) {
                if (!ready.has(name)) {
                    continue;
                }
                lacking.putIfAbsent(repository.name(), SystemWords.of(failure));
                if (!(failure instanceof IntegrityFailed)
                        && Files.isReadable(origin.directory().resolve("pg_wal").resolve(name))) {
                    left.addAll(waiting.subList(i, waiting.size()));
                    break;
                }
                left.add(name);
            }
        }
        return left;
    }
}
