package io.tidemark.pipeline.check.store;

import static io.tidemark.pipeline.control.Await.await;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.catalog.damage.KnownDamage;
import io.tidemark.pipeline.catalog.holdings.BackupClosure;
import io.tidemark.pipeline.catalog.holdings.Inventory;
import io.tidemark.pipeline.catalog.holdings.RootInfo;
import io.tidemark.pipeline.catalog.holdings.RootInfo.Backup;
import io.tidemark.pipeline.catalog.holdings.RootInfo.State;
import io.tidemark.pipeline.catalog.holdings.RootInfo.Timeline;
import io.tidemark.pipeline.check.probe.Probe;
import io.tidemark.pipeline.check.probe.ProbeReport;
import io.tidemark.pipeline.event.Plural;
import io.tidemark.pipeline.failure.FailureKind;
import java.util.List;

/** Checks whether a repository has everything that its backups need, and whether it remembers damage. */
public record ClosureProbe(CheckedRepository checked) implements Probe {
    private static final int MOST_NAMED = 5;

    @Override
    public void examine(ProbeReport report) {
        checked.examine(report, (weighing, repository) -> {
            RootInfo info = await(checked.inventory());
            for (Inventory system : info.systems()) {
                remembered(weighing, system.damage().findings());
                List<Backup> suspects = BackupClosure.suspects(repository, system);
                system.backups().stream()
                        .filter(backup -> backup.state() == State.UNREADABLE || suspects.contains(backup))
                        .forEach(backup -> ofBackup(weighing, repository, system, backup));
                system.timelines().forEach(timeline -> ofTimeline(weighing, system, timeline));
            }
            if (weighing.isEmpty()) {
                sound(weighing, info);
            }
        });
    }

    private void remembered(ProbeReport report, List<KnownDamage.Finding> findings) {
        if (!findings.isEmpty()) {
            report.fail(
                    FailureKind.INTEGRITY,
                    checked + ": " + findings.get(0)
                            + (findings.size() == 1
                                    ? ""
                                    : "; and " + (findings.size() - 1) + " more objects are corrupt or missing"),
                    "take a new backup now (tidemark backup). tidemark verify says what is affected, and with --repair it takes intact objects from another repository");
        }
    }

    private void ofBackup(ProbeReport report, Repository repository, Inventory system, Backup backup) {
        if (backup.state() == State.UNREADABLE) {
            broken(
                    report,
                    "backup " + backup.label() + " has a manifest that cannot be decrypted: " + backup.problem());
        }
        List<String> missing =
                backup.state() == State.COMPLETE ? new BackupClosure(repository, system, backup).missing() : List.of();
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
                "was it deleted, or the disk replaced? Take a new backup now (tidemark backup); restore from another "
                        + "repository or another backup meanwhile");
    }

    private void ofTimeline(ProbeReport report, Inventory system, Timeline timeline) {
        TimelineId id = timeline.timeline();
        if (!timeline.history() && id.compareTo(TimelineId.FIRST) > 0 && timeline.segments() > 0) {
            report.fail(
                    FailureKind.INTEGRITY,
                    checked + ": timeline " + id.number() + " has WAL and no history file, so no restore can reach it",
                    "on the server: tidemark archive-push pg_wal/" + id + ".history");
        }
        if (timeline.missing() < 0 && timeline.segments() > 0) {
            report.warn(
                    checked + ": the first WAL segments of timeline " + id.number() + " of system " + system.system()
                            + " cannot be read, so its gaps are not known",
                    "tidemark info shows what is stored");
        }
        if (timeline.asFound() > 0) {
            report.warn(
                    checked + ": " + Plural.of(timeline.asFound(), "WAL segment") + " of timeline " + id.number()
                            + (timeline.asFound() == 1 ? " is" : " are")
                            + " stored still encrypted, because pg_tde's principal key was not available",
                    "tidemark wal convert");
        }
        if (timeline.again() > 0) {
            report.warn(
                    checked + ": " + Plural.of(timeline.again(), "file") + " of timeline " + id.number()
                            + (timeline.again() == 1 ? " was" : " were")
                            + " stored a second time (.again.), because their names are held by damaged or forged objects",
                    "somebody else is writing there, or its disk fails; the second objects are read instead");
        }
    }

    /** Reports only how far the WAL reaches. Whether it has gaps after a backup is checked in {@code check.recovery}. */
    private void sound(ProbeReport report, RootInfo info) {
        long backups = info.systems().stream()
                .flatMap(system -> system.backups().stream())
                .filter(backup -> backup.state() == State.COMPLETE)
                .count();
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
