package io.tidemark.pipeline.daemon.service;

import io.tidemark.pipeline.base.config.EffectiveConfiguration;
import io.tidemark.pipeline.base.config.RepositoryPlace;
import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.repository.stage.FileStamp;
import io.tidemark.pipeline.runtime.Site;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Serves callers whose configuration is not the daemon's own, such as a restored copy with a file of its own. Each such configuration gets a
 * {@link Service} at its first call, and loses it when nobody has called for a while. All share the daemon's threads and memory. May be
 * called from any thread.
 */
public final class OtherServices implements Disposable {
    private static final int MOST = 8;
    private static final Duration IDLE = Duration.ofMinutes(10);

    private final Function<EffectiveConfiguration, Site> sites;
    private final Scheduler files;
    private final List<Other> others = new ArrayList<>();
    private boolean disposed;

    /** The daemon cannot do what the caller's own command would do. The message says why. */
    public static final class NotServed extends Exception {
        private static final long serialVersionUID = 1L;

        NotServed(String why) {
            super(why);
        }
    }

    private static final class Other {
        final Service service;
        final @Nullable Instant asOf;
        /** The files that the configuration names, as they were before the service read them. */
        final Map<Path, Optional<FileStamp>> named;

        final Disposable.Swap idle = Disposables.swap();
        int users;

        Other(Service service, @Nullable Instant asOf, Map<Path, Optional<FileStamp>> named) {
            this.service = service;
            this.asOf = asOf;
            this.named = named;
        }
    }

    /** @param sites makes the stores and keys of a configuration */
    public OtherServices(Function<EffectiveConfiguration, Site> sites, Scheduler files) {
        this.sites = sites;
        this.files = files;
    }

    /**
     * Does work with the service of a configuration. Blocks when it is subscribed. Fails with {@link NotServed}.
     *
     * @param own the daemon's configuration
     * @param asOf the time at which the buckets are read; null for the present
     */
    public <R> Mono<R> use(
            EffectiveConfiguration asked,
            EffectiveConfiguration own,
            @Nullable Instant asOf,
            Function<Service, Mono<R>> work) {
        return Mono.using(
                () -> {
                    requireIndependent(asked, own);
                    return enter(asked, asOf, stamps(asked));
                },
                other -> work.apply(other.service),
                this::leave);
    }

    /**
     * A call does not bring the caller's environment with it. What the daemon's own configuration takes from the environment is meant to come
     * from the daemon's. Anything else could lead to another store or another key than the caller means.
     */
    private static void requireIndependent(EffectiveConfiguration asked, EffectiveConfiguration own) throws NotServed {
        for (EffectiveConfiguration.Line line : asked.lines()) {
            if (line.value().startsWith("env:")
                    && own.lines().stream().noneMatch(ours -> ours.value().equals(line.value()))) {
                throw new NotServed("the caller's configuration takes " + line.key() + " from its environment");
            }
        }
        for (RepositorySettings repository :
                asked.configuration().repositories().values()) {
            if (!isSpelledOut(repository.place())
                    && own.configuration().repositories().values().stream()
                            .noneMatch(ours -> ours.place().equals(repository.place()))) {
                throw new NotServed("the caller's repository \"" + repository.name()
                        + "\" takes credentials or its region from the environment");
            }
        }
    }

    private static boolean isSpelledOut(RepositoryPlace place) {
        if (place instanceof RepositoryPlace.Cloud cloud) {
            return switch (cloud.settings().login()) {
                case ACCOUNT_KEY, SAS, NONE -> true;
                // Google's file may name variables or a program as the source of its token.
                case WORKLOAD, SERVICE_PRINCIPAL, METADATA, CREDENTIALS_FILE -> false;
            };
        }
        return place instanceof RepositoryPlace.Directory
                || place instanceof RepositoryPlace.Sftp
                || (place instanceof RepositoryPlace.Bucket bucket
                        && bucket.identity() instanceof RepositoryPlace.BucketIdentity.KeyPair
                        // With an endpoint, the environment is not asked for a region.
                        && (bucket.s3().region() != null || bucket.s3().endpoint() != null));
    }

    private static Map<Path, Optional<FileStamp>> stamps(EffectiveConfiguration configuration) {
        Map<Path, Optional<FileStamp>> stamps = new HashMap<>();
        for (Path file : configuration.namedFiles()) {
            try {
                stamps.put(file, Optional.of(FileStamp.of(file.toRealPath())));
            } catch (IOException missing) {
                stamps.put(file, Optional.empty());
            }
        }
        return stamps;
    }

    private synchronized Other enter(
            EffectiveConfiguration asked, @Nullable Instant asOf, Map<Path, Optional<FileStamp>> named)
            throws NotServed {
        Other found = others.stream()
                .filter(other -> Objects.equals(other.asOf, asOf)
                        && other.named.equals(named)
                        && other.service.configuration().archivesLike(asked.configuration()))
                .findFirst()
                .orElse(null);
        if (found == null) {
            if (others.size() == MOST) {
                others.stream().filter(other -> other.users == 0).findFirst().ifPresent(this::dropIfUnused);
            }
            if (disposed || others.size() == MOST) {
                throw new NotServed(
                        disposed
                                ? "the daemon ends"
                                : "the daemon works with " + MOST + " other configurations already");
            }
            Site site = sites.apply(asked);
            if (asOf != null) {
                site.readAsOf(asOf);
            }
            found = new Other(new Service(site), asOf, named);
        }
        // The list begins with the one that was not used for the longest time.
        others.remove(found);
        others.add(found);
        found.users++;
        return found;
    }

    private synchronized void leave(Other other) {
        other.users--;
        if (!disposed) {
            other.idle.update(files.schedule(() -> dropIfUnused(other), IDLE.toSeconds(), TimeUnit.SECONDS));
        }
    }

    private synchronized void dropIfUnused(Other other) {
        if (other.users == 0 && others.remove(other)) {
            var unused = files.schedule(other.service::dispose);
        }
    }

    /** Ends all services at once, even those that are in use. Blocks. */
    @Override
    public void dispose() {
        List<Other> all;
        synchronized (this) {
            disposed = true;
            all = List.copyOf(others);
            others.clear();
        }
        for (Other other : all) {
            other.idle.dispose();
            other.service.dispose();
        }
    }

    @Override
    public synchronized boolean isDisposed() {
        return disposed;
    }
}
