package io.tidemark.pipeline.maintenance.verify;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitList;

import io.tidemark.crypto.CryptoException;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.base.event.Progress;
import io.tidemark.pipeline.base.failure.DeadlinePassed;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.host.TemporaryDirectory;
import io.tidemark.pipeline.maintenance.change.Journaling;
import io.tidemark.pipeline.maintenance.copy.Copy;
import io.tidemark.pipeline.maintenance.copy.Share;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.Systems;
import io.tidemark.pipeline.repository.catalog.damage.KnownDamage;
import io.tidemark.pipeline.repository.catalog.journal.JournalEntry;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.runtime.Site;
import io.tidemark.pipeline.runtime.cluster.ChangeMark;
import io.tidemark.sinks.StoreException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** Reads back the repositories of a cluster, and repairs them from each other. */
public record VerifyOperation(Site site, ClusterSettings cluster) {
    /** Each object that is being read takes a few MiB. */
    private static final int MOST_AT_ONCE = 16;

    /** Whether damaged objects are taken from the other repositories. */
    public enum Repairing {
        NO,
        YES
    }

    /**
     * @param backup null for all
     * @param since see {@link VerifyRequest}
     * @param maxTime for all repositories together; null for no limit
     */
    public record Options(
            @Nullable BackupLabel backup,
            @Nullable Instant since,
            @Nullable Duration maxTime,
            Share share,
            Repairing repairing,
            VerifyRequest.Digests digests) {
        /** With this as {@code since}, only what no run has verified is read. */
        public static final Instant EVER = Instant.EPOCH;

        /** Returns the options for everything that no run has verified since a time; null for everything. */
        public static Options allSince(@Nullable Instant time) {
            return new Options(null, time, null, Share.WHOLE, Repairing.NO, VerifyRequest.Digests.SAMPLED);
        }
    }

    /**
     * The result for one repository.
     *
     * @param failure why the repository could not be read to its end; null if it was
     */
    public record Verified(
            String repository,
            List<VerifyReport> systems,
            @Nullable RuntimeException failure) {}

    /** One progress for all repositories, each of which knows only its own size. */
    private static final class Continued implements Progress {
        private final Progress shown;
        private long done;

        Continued(Progress shown) {
            this.shown = shown;
        }

        @Override
        public void expect(long bytes) {
            shown.expect(done + bytes);
        }

        @Override
        public void advance(long bytes) {
            done += bytes;
            shown.advance(bytes);
        }
    }

    /** Goes on with the next repository if one fails. */
    public List<Verified> run(List<RepositorySettings> repositories, Options options, Progress progress) {
        List<Verified> all = new ArrayList<>();
        Progress total = new Continued(progress);
        Instant end = options.maxTime() == null ? null : site.clock().instant().plus(options.maxTime());
        for (RepositorySettings settings : repositories) {
            Instant now = site.clock().instant();
            // Each repository gets an equal part of the time that is left.
            Instant until = end == null
                    ? null
                    : now.plusMillis(Duration.between(now, end).toMillis() / (repositories.size() - all.size()));
            all.add(run(settings, options, until, total));
        }
        ChangeMark.of(site, cluster).set(site.clock().instant());
        if (options.backup() != null
                && all.stream()
                        .allMatch(one -> one.failure() == null && one.systems().isEmpty())) {
            throw new UsageError("no repository has a backup " + options.backup(), "`tidemark info` lists them");
        }
        return all;
    }

    private Verified run(RepositorySettings settings, Options options, @Nullable Instant until, Progress progress) {

        VerifyRequest request = new VerifyRequest(
                options.backup(),
                options.since(),
                until,
                options.share(),
                Math.min(MOST_AT_ONCE, site.configuration().limits().workers() + 1),
                TemporaryDirectory.forLargeFiles(),
                options.digests());
        List<VerifyReport> reports = new ArrayList<>();
        List<Repository> sources = new ArrayList<>();
        // A wrong setting is thrown here, and ends the command at once.
        Mono<Repository> opening = site.open(cluster, settings);
        try (Repository repository = await(opening)) {
            if (options.repairing() == Repairing.YES) {
                openOthers(repository, sources);
            }
            for (SystemIdentifier system : awaitList(Systems.of(repository.store()))) {
                new Verify(
                                repository.withoutWitness(),
                                system,
                                request,
                                new Verify.Tools(site.clock(), site.cpu(), progress))
                        .run(sources)
                        .ifPresent(reports::add);
            }
            Verified verified = new Verified(settings.name(), reports, null);
            record(repository, verified);
            return verified;
        } catch (StoreException | TidemarkException | CryptoException failure) {
            return new Verified(settings.name(), reports, failure);
        } finally {
            sources.forEach(Repository::close);
        }
    }

    /** A run that has read nothing and found nothing is no evidence. Nor is one whose identity may only read. */
    private void record(Repository repository, Verified verified) {
        long objects =
                verified.systems().stream().mapToLong(VerifyReport::objects).sum();
        long left = verified.systems().stream().mapToLong(VerifyReport::left).sum();
        RuntimeException fault = fault(List.of(verified));
        if ((objects > 0 || fault != null) && verified.systems().stream().allMatch(one -> one.notRecorded() == null)) {
            new Journaling(site, cluster)
                    .add(
                            repository,
                            () -> List.of(JournalEntry.of(
                                    JournalEntry.Kind.VERIFICATION,
                                    site.clock().instant(),
                                    verified.systems().stream().anyMatch(VerifyReport::isQuick)
                                            ? "verify --quick"
                                            : "verify",
                                    objects + " objects read"
                                            + (left == 0 ? "" : ", " + left + " left for the next run"),
                                    fault == null
                                            ? null
                                            : String.valueOf(fault.getMessage())
                                                    .lines()
                                                    .findFirst()
                                                    .orElse(""))));
        }
    }

    /** Fails if none opens. An object of another cluster would not open under our keys, but it would be sealed anew with them. */
    private void openOthers(Repository target, List<Repository> sources) {
        RuntimeException failure = new UsageError(
                "--repair needs a second repository, and only \"" + target.name() + "\" is configured",
                "take a new backup instead (`tidemark backup`): it stores again what was in the damaged packs");
        for (RepositorySettings settings : site.configuration().repositories(List.of())) {
            if (!settings.name().equals(target.name())) {
                try {
                    sources.add(await(site.open(cluster, settings)));
                    Copy.requireSameCluster(sources.get(sources.size() - 1), target);
                } catch (StoreException | StoreFailed | KeysFailed | DeadlinePassed away) {
                    failure = away;
                }
            }
        }
        if (sources.isEmpty()) {
            throw failure;
        }
    }

    /** Returns the worst thing that was found, for the exit code; null if all is sound. */
    public static @Nullable RuntimeException fault(List<Verified> all) {
        List<String> damaged = all.stream()
                .filter(one -> one.systems().stream()
                        .anyMatch(system -> !system.damage().isEmpty()))
                .map(one -> "\"" + one.repository() + "\"")
                .toList();
        if (!damaged.isEmpty()) {
            KnownDamage.Finding first = all.stream()
                    .flatMap(one -> one.systems().stream())
                    .flatMap(system -> system.damage().findings().stream())
                    .findFirst()
                    .orElseThrow();
            return new IntegrityFailed(
                    (damaged.size() == 1
                                    ? "repository " + damaged.get(0) + " is"
                                    : "repositories " + String.join(", ", damaged) + " are")
                            + " damaged: " + first,
                    first.wayOut(
                            "take a new backup now (`tidemark backup`): it stores again what was in the damaged packs. With a second"
                                    + " repository, `tidemark verify --repair` fixes the old backups too"));
        }
        return Stream.concat(
                        all.stream().map(Verified::failure).filter(Objects::nonNull),
                        all.stream()
                                .flatMap(one -> one.systems().stream())
                                .flatMap(system -> system.unchecked().stream()))
                .findFirst()
                .orElse(null);
    }
}
