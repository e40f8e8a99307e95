package io.tidemark.pipeline.check.store;

import static io.tidemark.pipeline.base.control.Await.sequential;

import io.tidemark.pipeline.base.config.RepositoryPlace;
import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.base.failure.FailureKind;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Probe;
import io.tidemark.pipeline.check.probe.ProbeReport;
import io.tidemark.pipeline.maintenance.keyset.KeyRoot;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo;
import java.util.Comparator;
import java.util.function.BiConsumer;
import reactor.core.publisher.Mono;

/**
 * A configured repository, which may or may not be usable.
 *
 * @param root for questions about the keyset
 * @param opening opens the repository again for each subscriber, who must close it
 * @param inventory what the repository contains; read only once, for all probes
 */
public record CheckedRepository(
        String name,
        Requirement requirement,
        RepositoryPlace place,
        KeyRoot root,
        Mono<Repository> opening,
        Mono<RootInfo> inventory) {

    public static CheckedRepository of(
            String name, Requirement requirement, RepositoryPlace place, KeyRoot root, Mono<Repository> opening) {
        Mono<RootInfo> inventory = Mono.usingWhen(
                opening,
                repository -> sequential(() -> RootInfo.withPacks(repository)),
                repository -> Mono.fromRunnable(repository::close));
        return new CheckedRepository(name, requirement, place, root, opening, inventory.cache());
    }

    /**
     * Opens the repository for a probe, and weighs what the probe finds. If the repository does not open, the probe is skipped, because the
     * probe for the keyset reports the reason.
     */
    public void examine(ProbeReport report, BiConsumer<ProbeReport, Repository> steps) {
        try (Repository repository = Probe.known(opening).orElse(null)) {
            if (repository == null) {
                report.skip(this + " cannot be opened");
                return;
            }
            ProbeReport weighing = report.changing(this::weighed);
            weighing.attempt(() -> steps.accept(weighing, repository));
        }
    }

    /** Returns the space that the newest backup needed; empty if there is none. */
    public Mono<Long> lastBackupBytes() {
        return inventory.flatMap(info -> Mono.justOrEmpty(info.systems().stream()
                .flatMap(system -> system.backups().stream())
                .filter(backup -> backup.state() == RootInfo.State.COMPLETE)
                .max(Comparator.comparing(RootInfo.Backup::label))
                .map(RootInfo.Backup::storedBytes)));
    }

    /**
     * Weakens a failure of an optional repository to a warning, because archiving works without it. Damage is always a failure.
     */
    public Finding weighed(Finding finding) {
        boolean damage = finding.kind() == FailureKind.INTEGRITY
                || finding.failure() instanceof TidemarkException ours && ours.kind() == FailureKind.INTEGRITY;
        return requirement == Requirement.REQUIRED || damage ? finding : finding.asWarning();
    }

    /** Returns a text for messages: {@code repository "paris"}. */
    @Override
    public String toString() {
        return "repository \"" + name + "\"";
    }
}
