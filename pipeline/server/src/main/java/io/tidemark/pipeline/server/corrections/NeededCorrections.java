package io.tidemark.pipeline.server.corrections;

import static io.tidemark.pipeline.base.control.Await.awaitDone;

import io.tidemark.crypto.CryptoException;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.postgres.wal.heap.NamingCatalog;
import io.tidemark.pipeline.repository.catalog.manifest.ClusterFacts;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.restore.log.ReplayedLog;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.sinks.StoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Which corrections a restored cluster may need at its target. A kind that is in neither map is proved to be needless, by the catalogs in the restored files
 * and the metadata of the WAL.
 *
 * @param found those that the backup's catalogs call for, each with the first reason
 * @param doubted those that only a recovered server can rule out
 */
public record NeededCorrections(Map<Corrections.Kind, String> found, Map<Corrections.Kind, String> doubted) {
    public NeededCorrections {
        found = Map.copyOf(found);
        doubted = Map.copyOf(doubted);
    }

    /**
     * Reads the directory before its server has started. Blocks.
     *
     * @param asked the other kinds are not looked at
     * @param programs the directory of PostgreSQL's programs; null if they cannot be run
     */
    public static NeededCorrections of(RestorePlan plan, Set<Corrections.Kind> asked, @Nullable Path programs) {
        ClusterFacts cluster = plan.draft().backup().cluster();
        HostCollations host = new HostCollations(programs, cluster.blockSize(), cluster.postgres());
        CatalogSurvey survey = new CatalogSurvey(asked, host::versionsOf);
        try {
            survey.readShared(
                    catalogs(plan.directory().resolve("global"), cluster),
                    plan.databases().leftOut().keySet());
            for (Path database : databases(plan)) {
                survey.readDatabase(catalogs(database, cluster));
            }
            if (survey.needsTheWal()) {
                ReplayedLog log = plan.draft().log();
                awaitDone(log.search(
                                plan.draft().backup().redo(),
                                plan.draft().replayEnd(),
                                LogSpan.Order.OLDEST_FIRST,
                                survey::mayMatter)
                        .doOnNext(segment -> survey.readWal(segment.facts()))
                        .takeUntil(any -> !survey.needsTheWal()));
                log.requireAllRead();
            }
        } catch (IOException | UncheckedIOException unreadable) {
            survey.doubtAll("a system catalog cannot be read: " + unreadable.getMessage());
        } catch (StoreException | TidemarkException | CryptoException unreadable) {
            survey.doubtAll("the metadata of the WAL cannot be read");
        }
        return survey.result();
    }

    /** Returns a result that doubts each kind, for a directory that is not mounted yet. */
    public static NeededCorrections ofDoubt(Set<Corrections.Kind> asked) {
        return new NeededCorrections(
                Map.of(), asked.stream().collect(Collectors.toMap(kind -> kind, kind -> "its catalogs were not read")));
    }

    private static LocalCatalogs catalogs(Path directory, ClusterFacts cluster) {
        return new LocalCatalogs(directory, cluster.blockSize(), cluster.postgres());
    }

    /** The catalogs of a database are beside its relation map, in its default tablespace. */
    private static List<Path> databases(RestorePlan plan) {
        return plan.survey().directories().keySet().stream()
                .map(Object::toString)
                .filter(path -> path.matches("(base|pg_tblspc/[0-9]+/[^/]+)/[0-9]{1,10}"))
                .filter(path -> !plan.databases().leftOut().containsKey(Long.valueOf(path.replaceFirst(".*/", ""))))
                .map(plan.directory()::resolve)
                .filter(directory -> Files.exists(directory.resolve(NamingCatalog.MAP)))
                .toList();
    }

    /** Returns all kinds that may be needed, each with its reason. */
    public SortedMap<Corrections.Kind, String> all() {
        SortedMap<Corrections.Kind, String> all = new TreeMap<>(doubted);
        all.putAll(found);
        return all;
    }
}
