package io.tidemark.pipeline.check;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;
import static io.tidemark.pipeline.base.control.Await.sequential;
import static io.tidemark.sinks.SideBySide.sideBySideInOrder;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.Concern;
import io.tidemark.pipeline.base.config.RepositoryPlace;
import io.tidemark.pipeline.base.failure.DeadlinePassed;
import io.tidemark.pipeline.check.health.Health;
import io.tidemark.pipeline.check.health.Observation;
import io.tidemark.pipeline.check.health.RecoveryTime;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Probe;
import io.tidemark.pipeline.check.probe.ProbeReport;
import io.tidemark.pipeline.check.probe.Verdict;
import io.tidemark.pipeline.check.store.CheckedRepository;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.production.LocalSystem;
import io.tidemark.pipeline.repository.catalog.production.Outlook;
import io.tidemark.pipeline.repository.catalog.recovery.RecoveryWindow;
import io.tidemark.pipeline.repository.catalog.stops.ReplayStops;
import io.tidemark.pipeline.repository.catalog.view.WalView;
import io.tidemark.pipeline.runtime.cluster.FirstBackup;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Observes for {@link Health}, and reports those of its findings that no other probe tests in more depth.
 *
 * @param unstored looks for commits that none of these repositories has
 * @param timeUp ends each observation, so that a store that hangs hides nothing else
 */
record HealthProbe(
        ClusterSettings cluster,
        Mono<LocalSystem> local,
        Mono<Observation.Wal> wal,
        List<CheckedRepository> repositories,
        Function<List<Observation.Repository>, Mono<Observation.Unstored>> unstored,
        Mono<?> timeUp,
        Clock clock,
        FirstBackup.State firstBackup,
        RecoveryTime.Way quickest)
        implements Probe {
    @Override
    public void examine(ProbeReport report) {
        var seen = await(Mono.zip(
                wal.takeUntilOther(timeUp).defaultIfEmpty(Observation.Wal.in(null, null)),
                Flux.fromIterable(repositories)
                        .transform(sideBySideInOrder(this::observed, Math.max(1, repositories.size())))
                        .collectList()));
        Observation.Unstored commits = awaitOptional(unstored.apply(seen.getT2())
                        .timeout(timeUp, Mono.just(new Observation.Unstored(Duration.ZERO, "the time is up"))))
                .orElse(null);
        List<Finding> all = Health.of(new Observation(
                Observation.Observer.CHECK,
                cluster,
                clock.instant(),
                seen.getT1(),
                seen.getT2(),
                commits,
                List.of(),
                firstBackup,
                quickest));
        // If the server has answered, the probe of its archive_mode says more.
        boolean isAsked = seen.getT1().archiver() != null;
        all.stream()
                .filter(one -> !one.text().isEmpty() && !(isAsked && one.concern() == Concern.ARCHIVER_OFF))
                .forEach(report::add);
        if (repositories.size() > 1
                && all.stream()
                        .allMatch(one -> one.concern() != Concern.REPOSITORY_BEHIND || one.verdict() == Verdict.OK)) {
            report.add(Finding.ok(
                            "lag", "all " + repositories.size() + " repositories have the same newest WAL and backup")
                    .about(Concern.REPOSITORY_BEHIND, ""));
        }
        seen.getT2().stream().filter(one -> one.outlook() == null).forEach(one -> report.skip(one + " was not read"));
        if (cluster.schedule().isSet() || !cluster.schedule().jobs().isEmpty()) {
            report.add(Finding.skipped(
                            Concern.JOB_FAILED.probe(),
                            "only `tidemark daemon status` knows whether a scheduled job has failed")
                    .about(Concern.JOB_FAILED, ""));
        }
    }

    /** If the repository does not open, the probe of the keyset says why. */
    private Mono<Observation.Repository> observed(CheckedRepository checked) {
        return Mono.usingWhen(
                        checked.opening().onErrorComplete(),
                        opened -> sequential(() -> read(checked, opened)),
                        opened -> Mono.fromRunnable(opened::close))
                .timeout(
                        timeUp,
                        Mono.error(() -> new DeadlinePassed(
                                "it did not answer in time", "use --timeout to give check more time")))
                .onErrorResume(failure ->
                        Mono.just(new Observation.Repository(checked.name(), checked.requirement(), null, failure, -1)))
                .defaultIfEmpty(new Observation.Repository(checked.name(), checked.requirement(), null, null, -1));
    }

    private Observation.Repository read(CheckedRepository checked, Repository opened) {
        List<Inventory> systems = await(checked.inventory()).systems().stream()
                .map(one -> one.through(opened.objects()))
                .toList();
        Outlook outlook = Outlook.of(
                        opened.objects(),
                        systems,
                        Probe.known(local).orElse(null),
                        clock.instant(),
                        any -> new ReplayStops())
                .withNoticeOf(opened);
        RecoveryWindow first = outlook.window();
        if (first != null && first.gaps() > 0) {
            // A listing that runs while segments are stored may show a new one without an older one.
            RecoveryWindow again = new WalView(new Inventory(opened, first.system())).window();
            outlook = outlook.with(
                    again.missing().stream().anyMatch(first.missing()::contains) ? again : again.withoutGaps());
        }
        // A directory has a probe of its own, which also counts inodes.
        long free = checked.place() instanceof RepositoryPlace.Directory ? -1 : opened.freeBytes();
        return new Observation.Repository(checked.name(), checked.requirement(), outlook, null, free);
    }
}
