package io.tidemark.pipeline.check.store;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.catalog.holdings.BackupClosure;
import io.tidemark.pipeline.catalog.holdings.Inventory;
import io.tidemark.pipeline.catalog.holdings.RootInfo;
import io.tidemark.pipeline.catalog.holdings.RootInfo.Backup;
import io.tidemark.pipeline.catalog.holdings.RootInfo.State;
import io.tidemark.pipeline.catalog.holdings.RootInfo.Timeline;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Probe;
import io.tidemark.pipeline.failure.FailureKind;
import java.util.ArrayList;
import java.util.List;
import reactor.core.publisher.Flux;

/** Checks whether a repository has everything that its backups need. */
public final class ClosureProbe implements Probe.Independent {
    private static final int MOST_NAMED = 5;

    private final CheckedRepository checked;

    public ClosureProbe(CheckedRepository checked) {
        this.checked = checked;
    }

    @Override
    public String name() {
        return "closure";
    }

    @Override
    public Flux<Finding> findings() {
        return checked.findings(
                name(),
                repository -> checked.inventory()
                        .flatMapMany(info -> Flux.fromIterable(info.systems())
                                .transform(inTurn(system -> ofSystem(repository, system), 1))
                                .switchIfEmpty(Flux.defer(() -> Flux.just(sound(info))))));
    }

    private Flux<Finding> ofSystem(Repository repository, Inventory system) {
        return Flux.concat(
                Flux.fromIterable(system.backups())
                        .transform(inTurn(backup -> ofBackup(repository, system, backup), 1)),
                Flux.defer(() -> Flux.fromIterable(ofNames(system))));
    }

    private Flux<Finding> ofBackup(Repository repository, Inventory system, Backup backup) {
        return switch (backup.state()) {
            case ABANDONED, UNFINISHED, REMOVED -> Flux.empty();
            case UNREADABLE ->
                Flux.just(
                        broken("backup " + backup.label() + " has a manifest that does not open: " + backup.problem()));
            case COMPLETE ->
                new BackupClosure(repository, system, backup)
                        .missing()
                        .collectList()
                        .filter(missing -> !missing.isEmpty())
                        .map(missing -> broken("backup " + backup.label() + " cannot be restored, "
                                + (missing.size() == 1 ? "something" : missing.size() + " things")
                                + " that it needs is missing: "
                                + String.join(", ", missing.subList(0, Math.min(MOST_NAMED, missing.size())))
                                + (missing.size() > MOST_NAMED ? ", …" : "")))
                        .flux();
        };
    }

    private Finding broken(String what) {
        return Finding.failed(
                name(),
                FailureKind.INTEGRITY,
                checked + ": " + what,
                "was it deleted, or the disk exchanged? Take a new backup now (tidemark backup); restore from another "
                        + "repository or another backup meanwhile");
    }

    private List<Finding> ofNames(Inventory system) {
        List<Finding> findings = new ArrayList<>();
        for (Timeline timeline : system.timelines()) {
            ofTimeline(system, timeline, findings);
        }
        return findings;
    }

    private void ofTimeline(Inventory system, Timeline timeline, List<Finding> findings) {
        TimelineId id = timeline.timeline();
        if (!timeline.history() && id.compareTo(TimelineId.FIRST) > 0 && timeline.segments() > 0) {
            findings.add(Finding.failed(
                    name(),
                    FailureKind.INTEGRITY,
                    checked + ": timeline " + id.number()
                            + " has WAL and no history file, so no restore finds the way to it",
                    "on the server: tidemark archive-push pg_wal/" + id + ".history"));
        }
        if (timeline.missing() < 0 && timeline.segments() > 0) {
            findings.add(Finding.warning(
                    name(),
                    checked + ": the first WAL segments of timeline " + id.number() + " of system " + system.system()
                            + " cannot be read, so its gaps are not known",
                    "tidemark info shows what lies there"));
        }
        if (timeline.asFound() > 0) {
            findings.add(Finding.warning(
                    name(),
                    checked + ": " + timeline.asFound() + " WAL segments of timeline " + id.number()
                            + " are stored still encrypted, because pg_tde's principal key was out of reach",
                    "tidemark wal convert"));
        }
        if (timeline.again() > 0) {
            findings.add(Finding.warning(
                    name(),
                    checked + ": " + timeline.again() + " files of timeline " + id.number()
                            + " were stored a second time (.again.), because their names are held by damaged or forged objects",
                    "somebody else writes there, or its disk fails; the second objects are read instead"));
        }
    }

    /** Reports only how far the WAL reaches. Whether it has gaps after a backup is checked in {@code check.recovery}. */
    private Finding sound(RootInfo info) {
        long backups = info.systems().stream()
                .flatMap(system -> system.backups().stream())
                .filter(backup -> backup.state() == State.COMPLETE)
                .count();
        return Finding.ok(
                name(),
                checked + ": "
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
