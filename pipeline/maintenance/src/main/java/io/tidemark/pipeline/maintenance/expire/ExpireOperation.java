package io.tidemark.pipeline.maintenance.expire;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.keys.tde.BackupSpares;
import io.tidemark.pipeline.maintenance.change.Journaling;
import io.tidemark.pipeline.maintenance.change.MarkWriter;
import io.tidemark.pipeline.maintenance.change.RunMode;
import io.tidemark.pipeline.maintenance.retention.RetentionPolicy;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.BranchName;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.rehearsal.Rehearsals;
import io.tidemark.pipeline.runtime.Site;
import io.tidemark.pipeline.runtime.cluster.ChangeMark;
import io.tidemark.pipeline.runtime.cluster.DataDirectorySystem;
import io.tidemark.pipeline.search.timeline.PresentEvents;
import io.tidemark.sinks.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Applies the retention policy of a cluster to its repositories, and holds or releases single backups. The methods for several
 * repositories go on after a failure in one of them, and throw the first failure at the end.
 */
public record ExpireOperation(Site site, ClusterSettings cluster) {
    /** Returns whether the cluster has a policy in a repository. Without one, only a label removes a backup there. */
    public boolean isSet(String repository) {
        return policy(repository).isSet();
    }

    private RetentionPolicy policy(String repository) {
        return RetentionPolicy.of(
                cluster, site.configuration().repositories(List.of(repository)).get(0));
    }

    /** @param named the one backup to remove; null to apply the rules */
    public void run(
            List<RepositorySettings> repositories,
            @Nullable BackupLabel named,
            RunMode mode,
            Consumer<ExpiryReport> reports) {
        each(repositories, repository -> reports.accept(withUpkeep(new Bookkeeping(repository), named, mode)));
    }

    /** Applies the rules of each repository. Returns those that have none, and nothing else to remove. */
    public List<RepositorySettings> applyRules(
            List<RepositorySettings> repositories, RunMode mode, Consumer<ExpiryReport> reports) {
        List<RepositorySettings> untouched = new ArrayList<>();
        repositories.stream()
                .filter(one -> !isSet(one.name()))
                .forEach(one -> runWithoutRules(one, mode).ifPresentOrElse(reports, () -> untouched.add(one)));
        run(repositories.stream().filter(one -> isSet(one.name())).toList(), null, mode, reports);
        return untouched;
    }

    /** Expires extra backups, and goes on with those that were expired by their labels, in a repository without rules. Empty if it has none, or does not open. */
    private Optional<ExpiryReport> runWithoutRules(RepositorySettings settings, RunMode mode) {
        try (Repository repository = awaitOptional(
                        Mono.defer(() -> site.open(cluster, settings)).onErrorComplete())
                .orElse(null)) {
            return Optional.ofNullable(repository)
                    .map(Bookkeeping::new)
                    .filter(Bookkeeping::expiresWithoutRules)
                    .map(books -> withUpkeep(books, null, mode));
        }
    }

    private ExpiryReport withUpkeep(Bookkeeping books, @Nullable BackupLabel named, RunMode mode) {
        if (!mode.isDryRun()) {
            books.prepareExpiry(site);
        }
        ExpiryReport report = run(books, named, mode);
        if (!mode.isDryRun()) {
            awaitDone(books.renewSpare(site, cluster));
            books.finish(site);
            ChangeMark.of(site, cluster).set(site.clock().instant());
        }
        return report;
    }

    /** Does the same in a repository that is open, after {@link Bookkeeping#prepareExpiry}. */
    public ExpiryReport run(Bookkeeping books, @Nullable BackupLabel named, RunMode mode) {
        Repository repository = books.repository();
        ExpiryReport report = new Expiry(
                        repository,
                        DataDirectorySystem.inUse(site, cluster),
                        policy(repository.name()),
                        MarkWriter.of(site),
                        mode)
                .beforeMarks(views -> new Journaling(site, cluster)
                        .add(
                                repository,
                                () -> PresentEvents.of(repository, views).ended()))
                .run(books.infoToChange(), named);
        if (!mode.isDryRun()) {
            pruneRehearsals(repository);
        }
        if (!mode.isDryRun()
                && report.backups().stream().anyMatch(backup -> backup.fate() == ExpiryReport.Fate.REMOVED)) {
            new BackupSpares(repository, site.events(cluster))
                    .prune(report.backups().stream()
                            .filter(backup -> backup.fate() != ExpiryReport.Fate.REMOVED)
                            .map(ExpiryReport.Outcome::label)
                            .collect(Collectors.toSet()));
        }
        return report;
    }

    /** A rehearsal removes old records itself only if its identity may delete. */
    private void pruneRehearsals(Repository repository) {
        try {
            Rehearsals.prune(repository, site.clock().instant());
        } catch (StoreException mayNot) {
            // The records are small, and a policy that is older than they are must keep working.
        }
    }

    /** Keeps a backup for ever in each repository that has it. A backup that has expired, but was not deleted yet, comes back. */
    public void hold(List<RepositorySettings> repositories, BackupLabel label, Consumer<HoldReport> reports) {
        each(repositories, repository -> hold(repository, label).ifPresent(reports));
    }

    /** Keeps a backup for ever in a repository that is open. Empty if the repository does not have it. */
    public Optional<HoldReport> hold(Repository repository, BackupLabel label) {
        return new Holds(MarkWriter.of(site)).hold(repository, label);
    }

    /** Ends the hold of a backup, so that the policy decides about it again. */
    public void release(List<RepositorySettings> repositories, BackupLabel label, Consumer<HoldReport> reports) {
        each(
                repositories,
                repository -> new Holds(MarkWriter.of(site))
                        .release(repository, label)
                        .ifPresent(reports));
    }

    /**
     * Records a decision about a timeline in all repositories that open.
     *
     * @param system null if only one system has this timeline
     * @param done gets the name of each repository that has the decision
     */
    public void decide(
            List<RepositorySettings> repositories,
            @Nullable SystemIdentifier system,
            TimelineId timeline,
            Abandonment.Decision decision,
            Consumer<String> done) {
        inAll(
                repositories,
                opened -> new Abandonment(MarkWriter.of(site)).record(opened, system, timeline, decision, done));
    }

    /** Records in all repositories that open which branch of conflicting WAL is production. */
    public void keep(List<RepositorySettings> repositories, BranchName branch, Consumer<BranchKeeping.Kept> done) {
        inAll(repositories, opened -> new BranchKeeping(MarkWriter.of(site)).record(opened, branch, done));
        ChangeMark.of(site, cluster).set(site.clock().instant());
    }

    private void inAll(List<RepositorySettings> repositories, Consumer<List<Repository>> work) {
        List<Repository> opened = new ArrayList<>();
        List<RuntimeException> failures = new ArrayList<>();
        try {
            for (RepositorySettings settings : repositories) {
                Mono<Repository> opening = site.open(cluster, settings);
                try {
                    opened.add(await(opening));
                } catch (RuntimeException failure) {
                    failures.add(failure);
                }
            }
            if (!opened.isEmpty()) {
                work.accept(opened);
            }
        } finally {
            opened.forEach(Repository::close);
        }
        if (!failures.isEmpty()) {
            throw failures.get(0);
        }
    }

    private void each(List<RepositorySettings> repositories, Consumer<Repository> work) {
        List<RuntimeException> failures = new ArrayList<>();
        for (RepositorySettings settings : repositories) {
            // A wrong setting is thrown here, and ends the command at once.
            Mono<Repository> opening = site.open(cluster, settings);
            try (Repository repository = await(opening)) {
                work.accept(repository);
            } catch (RuntimeException failure) {
                failures.add(failure);
            }
        }
        if (!failures.isEmpty()) {
            throw failures.get(0);
        }
    }
}
