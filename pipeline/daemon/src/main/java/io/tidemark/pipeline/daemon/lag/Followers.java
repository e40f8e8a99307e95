package io.tidemark.pipeline.daemon.lag;

import static io.tidemark.sinks.InTurn.inTurnDelayError;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.maintenance.copy.Copy;
import io.tidemark.pipeline.maintenance.copy.CopyOperation;
import io.tidemark.pipeline.maintenance.copy.CopyReport;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.runtime.Site;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Keeps the optional repositories of a configuration up to date. Each one copies from a required repository, at its own speed.
 */
public final class Followers implements Disposable {
    private final Site site;
    private final Map<Key, Follower> followers = new HashMap<>();
    private boolean disposed;

    private record Key(String cluster, SystemIdentifier system, String repository) {}

    public Followers(Site site) {
        this.site = site;
    }

    /** Notes that every required repository has this file now. Never blocks. */
    public void archived(ClusterSettings cluster, SystemIdentifier system, WalFileName file) {
        for (RepositorySettings repository : site.configuration().repositories(List.of())) {
            if (!repository.required()) {
                follower(cluster, system, repository).follow(part(system, file));
            }
        }
    }

    /** Returns a prefix that contains the file's object, and those of at most 255 other segments. */
    private static String part(SystemIdentifier system, WalFileName file) {
        if (file instanceof WalFileName.Segment segment) {
            return ObjectNames.runPrefix(system, segment.name());
        }
        if (file instanceof WalFileName.Partial partial) {
            return ObjectNames.runPrefix(system, partial.name());
        }
        return file instanceof WalFileName.BackupHistory label
                ? ObjectNames.runPrefix(system, label.name())
                : ObjectNames.history(system, file.timeline()).value();
    }

    private synchronized Follower follower(
            ClusterSettings cluster, SystemIdentifier system, RepositorySettings repository) {
        return followers.computeIfAbsent(new Key(cluster.name(), system, repository.name()), key -> {
            Follower follower = new Follower(
                    repository.name(),
                    ObjectNames.walPrefix(system),
                    prefixes -> copied(cluster, system, repository, prefixes),
                    site.files(),
                    site.events(cluster));
            if (disposed) {
                follower.dispose();
            }
            return follower;
        });
    }

    private Mono<List<String>> copied(
            ClusterSettings cluster, SystemIdentifier system, RepositorySettings target, List<String> prefixes) {
        Copy copy = new CopyOperation(site, cluster).copy();
        return Mono.usingWhen(
                site.open(cluster, target),
                to -> Mono.usingWhen(
                        source(cluster),
                        from -> copy.runWal(from, to, system, prefixes)
                                .doOnNext(report -> tell(cluster, target, report))
                                .map(CopyReport::problems),
                        Followers::close),
                Followers::close);
    }

    private void tell(ClusterSettings cluster, RepositorySettings target, CopyReport report) {
        if (report.objects() > 0) {
            site.events(cluster)
                    .report(Event.of(FollowerEvent.COPIED)
                            .with("repository", target.name())
                            .with("objects", report.objects())
                            .with("bytes", report.bytes()));
        }
    }

    /** Returns the first required repository that opens. All of them have the same WAL. */
    private Mono<Repository> source(ClusterSettings cluster) {
        return Flux.fromStream(
                        site.configuration().repositories(List.of()).stream().filter(RepositorySettings::required))
                .transform(inTurnDelayError(repository -> site.open(cluster, repository), 1))
                .next();
    }

    private static Mono<Void> close(Repository repository) {
        return Mono.fromRunnable(repository::close);
    }

    @Override
    public void dispose() {
        List<Follower> all;
        synchronized (this) {
            disposed = true;
            all = List.copyOf(followers.values());
        }
        all.forEach(Follower::dispose);
    }

    @Override
    public synchronized boolean isDisposed() {
        return disposed;
    }
}
