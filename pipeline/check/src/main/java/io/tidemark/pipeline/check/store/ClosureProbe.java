package io.tidemark.pipeline.check.store;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.pipeline.base.config.Concern;
import io.tidemark.pipeline.base.failure.FailureKind;
import io.tidemark.pipeline.check.probe.Probe;
import io.tidemark.pipeline.check.probe.ProbeReport;
import io.tidemark.pipeline.check.probe.Verdict;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.holdings.BackupClosure;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo.Backup;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo.State;
import java.util.List;

/** Checks whether a repository has everything that its backups need. That takes more requests than the other observers make. */
public record ClosureProbe(CheckedRepository checked) implements Probe {
    private static final int MOST_NAMED = 5;

    @Override
    public void examine(ProbeReport report) {
        checked.examine(report, (weighing, repository) -> {
            RootInfo info = await(checked.inventory());
            for (Inventory system : info.systems()) {
                BackupClosure.suspects(repository, system)
                        .forEach(backup -> ofBackup(
                                weighing.about(Verdict.FAIL, Concern.REPOSITORY_DAMAGED, checked.name()),
                                repository,
                                system,
                                backup));
            }
            if (weighing.isEmpty()
                    && info.systems().stream()
                            .allMatch(system -> system.through(repository.objects())
                                            .damage()
                                            .isEmpty()
                                    && system.backups().stream()
                                            .noneMatch(backup -> backup.state() == State.UNREADABLE))) {
                sound(weighing, info);
            }
        });
    }

    private void ofBackup(ProbeReport report, Repository repository, Inventory system, Backup backup) {
        List<String> missing = new BackupClosure(repository, system, backup).missing();
        if (!missing.isEmpty()) {
            broken(
                    report,
                    "backup " + backup.label() + " cannot be restored, "
                            + (missing.size() == 1 ? "something" : missing.size() + " things")
                            + " that it needs is missing: "
                            + String.join(", ", missing.subList(0, Math.min(MOST_NAMED, missing.size())))
                            + (missing.size() > MOST_NAMED ? ", …" : ""));
        }
    }

    private void broken(ProbeReport report, String what) {
        report.fail(
                FailureKind.INTEGRITY,
                checked + ": " + what,
                "was it deleted, or the disk replaced? Take a new backup now (`tidemark backup`); restore from another "
                        + "repository or another backup meanwhile");
    }

    /** Reports only how far the WAL reaches. Whether it has gaps after a backup is checked in {@code check.health}. */
    private void sound(ProbeReport report, RootInfo info) {
        long backups = info.systems().stream()
                .mapToLong(system -> system.completeBackups().size())
                .sum();
        report.ok(checked + ": "
                + (backups == 0
                        ? "no backup yet"
                        : backups + (backups == 1 ? " backup" : " backups") + " with everything that they need")
                + "; WAL " + last(info));
    }

    private static String last(RootInfo info) {
        return info.systems().stream()
                .flatMap(system -> system.timelines().stream())
                .filter(timeline -> timeline.last() != null)
                .reduce((first, second) -> second)
                .map(timeline -> "to " + timeline.last())
                .orElse("none yet");
    }
}
