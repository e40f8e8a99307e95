package io.tidemark.pipeline.check.health;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.config.Concern;
import io.tidemark.pipeline.base.event.HostTime;
import io.tidemark.pipeline.base.event.Plural;
import io.tidemark.pipeline.base.failure.FailureKind;
import io.tidemark.pipeline.base.hint.ShownCommand;
import io.tidemark.pipeline.check.probe.Verdict;
import io.tidemark.pipeline.repository.catalog.branch.Conflict;
import io.tidemark.pipeline.repository.catalog.branch.KeptBranch;
import io.tidemark.pipeline.repository.catalog.damage.KnownDamage;
import io.tidemark.pipeline.repository.catalog.damage.NeededWal;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo.Gap;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo.RivalWal;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo.State;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo.Timeline;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.production.Outlook;
import io.tidemark.pipeline.repository.catalog.recovery.RecoveryWindow;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Judges the objects of all systems in one repository: damage, gaps in the past, and WAL that was written twice. */
record StoredHealth(Observation.Repository repository, Outlook outlook, Findings found) {
    private static final String AFTER_DAMAGE =
            "take a new backup now (`tidemark backup`). `tidemark verify` says what is affected, and with --repair it takes intact objects from another repository";

    private static final String BRANCHES =
            "a server was set back in time, for example by a snapshot of its machine, or two servers archive one timeline. Find out which branch has the right rows: `tidemark restore --dry-run` shows both branches, and restores either one, whole, with --branch. A"
                    + " server whose WAL is refused archives again once it is promoted to a new timeline; then take a backup of it."
                    + " Delete nothing: both are needed to compare";

    void judge() {
        for (Inventory system : outlook.systems()) {
            judgeDamage(system);
            system.timelines().forEach(timeline -> judge(system, timeline));
            judgeRivals(system);
        }
        repository.window().stream()
                .flatMap(window -> window.stops().entrySet().stream())
                .filter(stop -> !outlook.missing().contains(stop.getKey()))
                .findFirst()
                .ifPresent(stop -> found.warn(
                        Concern.OLD_WAL_MISSING,
                        repository + ": WAL " + stop.getKey() + " "
                                + stop.getValue().cause().words() + ": no restore from an earlier backup gets past it",
                        stop.getValue().remedy().orElse("`tidemark timeline` shows which time is lost")));
        if (outlook.systems().stream().allMatch(system -> system.rivals() == 0)) {
            found.ok(Concern.CONFLICTING_WAL, repository + ": no WAL was written twice");
        }
        found.otherwise(outlook.isExamined() ? Verdict.OK : Verdict.SKIPPED, Concern.OLD_WAL_MISSING);
        found.otherwise(Verdict.OK, Concern.REPOSITORY_DAMAGED, Concern.WAL_STILL_ENCRYPTED, Concern.WAL_STORED_TWICE);
    }

    private void judgeDamage(Inventory system) {
        List<KnownDamage.Finding> findings = system.damage().findings();
        List<String> all = Stream.concat(
                        findings.stream().map(Object::toString),
                        system.backups().stream()
                                .filter(backup -> backup.state() == State.UNREADABLE)
                                .map(backup -> "backup " + backup.label() + " has a manifest that cannot be decrypted: "
                                        + backup.problem()))
                .toList();
        if (!all.isEmpty()) {
            found.fail(
                    Concern.REPOSITORY_DAMAGED,
                    FailureKind.INTEGRITY,
                    repository + ": " + all.get(0)
                            + (all.size() == 1
                                    ? ""
                                    : "; and " + (all.size() - 1) + " more objects are corrupt or missing"),
                    findings.isEmpty() ? AFTER_DAMAGE : findings.get(0).wayOut(AFTER_DAMAGE));
        }
    }

    private void judge(Inventory system, Timeline timeline) {
        TimelineId id = timeline.timeline();
        String where = repository + ": timeline " + id.number();
        if (!timeline.history() && id.compareTo(TimelineId.FIRST) > 0 && timeline.segments() > 0) {
            found.fail(
                    Concern.TIMELINE_UNREACHABLE,
                    FailureKind.INTEGRITY,
                    where + " has WAL and no history file, so no restore can reach it",
                    "on the server: " + ShownCommand.of("archive-push", "pg_wal/" + id + ".history"));
        }
        if (timeline.missing() < 0 && timeline.segments() > 0) {
            found.warn(
                    Concern.REPOSITORY_DAMAGED,
                    where + " of system " + system.system()
                            + " begins with WAL segments that cannot be read, so its gaps are not known",
                    "run `tidemark verify`");
        }
        if (timeline.asFound() > 0) {
            found.warn(
                    Concern.WAL_STILL_ENCRYPTED,
                    where + " has " + Plural.of(timeline.asFound(), "WAL segment")
                            + " stored still encrypted, because pg_tde's principal key was not available",
                    "run `tidemark wal convert`");
        }
        if (timeline.again() > 0) {
            found.warn(
                    Concern.WAL_STORED_TWICE,
                    where + " has " + Plural.of(timeline.again(), "file")
                            + " stored a second time (.again.), because their names are held by damaged or forged objects",
                    "somebody else is writing there, or its disk fails; the second objects are read instead");
        }
        NeededWal needed = new NeededWal(system.completeBackups(), system.expiredWal());
        List<Gap> gaps = timeline.gaps().stream()
                .filter(gap -> !outlook.missing().contains(gap.first()) && needed.has(gap.last()))
                .toList();
        if (!gaps.isEmpty()) {
            long segments = gaps.stream().mapToLong(Gap::segments).sum();
            found.warn(
                    Concern.OLD_WAL_MISSING,
                    where + " lacks " + segments + (segments == 1 ? " WAL segment, " : " WAL segments, the first is ")
                            + gaps.get(0).first() + ": no restore from an earlier backup gets past it",
                    "only the time between that segment and the next backup is lost. "
                            + ShownCommand.of("copy", "--to", repository.name())
                            + " brings the segments if another repository has them");
        }
    }

    private void judgeRivals(Inventory system) {
        Conflict open = repository
                .window()
                .filter(window -> window.system().equals(system.system()))
                .map(RecoveryWindow::conflict)
                .orElse(null);
        if (open != null) {
            String text = system.rivalWal().stream()
                    .filter(rivals -> rivals.timeline().equals(open.timeline()))
                    .map(rivals -> text(rivals, system.segmentSize()))
                    .findFirst()
                    .orElse("timeline " + open.timeline().number() + " was written twice, from "
                            + open.refused().file() + " on");
            found.fail(
                    Concern.CONFLICTING_WAL,
                    FailureKind.INTEGRITY,
                    repository + ": " + text,
                    open.isDecided() ? open.remedy() : BRANCHES + ". Then " + open.remedy());
            return;
        }
        for (RivalWal rivals : system.rivalWal()) {
            String text = repository + ": " + text(rivals, system.segmentSize());
            List<Header> backups = system.completeBackups();
            KeptBranch kept = system.marks().branches().get(rivals.timeline());
            if (kept != null) {
                found.ok(Concern.CONFLICTING_WAL, text + "; branch " + kept.branch() + " was kept");
            } else if (!backups.isEmpty() && backups.stream().noneMatch(backup -> beginsBefore(backup, rivals))) {
                found.ok(Concern.CONFLICTING_WAL, text + "; every backup is later");
            } else {
                found.warn(Concern.CONFLICTING_WAL, text, BRANCHES);
            }
        }
        if (system.rivals() > 0
                && system.rivalWal().isEmpty()
                && system.marks().branches().isEmpty()) {
            found.warn(
                    Concern.CONFLICTING_WAL,
                    repository + ": " + system.rivals() + " files under " + system.system()
                            + "/rival/, none of them a segment, differ from the file that is stored under their name",
                    BRANCHES);
        }
    }

    private static boolean beginsBefore(Header backup, RivalWal rivals) {
        WalSegmentSize size = backup.cluster().segmentSize();
        return backup.timeline().compareTo(rivals.timeline()) <= 0
                && Objects.requireNonNull(rivals.refused().last()).end(size).isAfter(backup.redo());
    }

    private static String text(RivalWal rivals, @Nullable WalSegmentSize size) {
        return "timeline " + rivals.timeline().number() + " was written twice, from segment " + rivals.from()
                + (size == null ? "" : " (" + rivals.from().start(size) + ")") + " on: " + side(rivals.stored())
                + " stored first, " + side(rivals.refused()) + " refused and kept as conflicting WAL";
    }

    private static String side(RivalWal.Side side) {
        return side.segments() + (side.segments() == 1 ? " segment" : " segments") + " of node "
                + (side.node() == null ? "unknown" : side.node())
                + (side.archived() == null ? "" : ", archived from " + HostTime.exact(side.archived()) + " on,");
    }
}
