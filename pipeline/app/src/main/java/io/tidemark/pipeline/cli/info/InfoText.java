package io.tidemark.pipeline.cli.info;

import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.event.HostTime;
import io.tidemark.pipeline.base.event.Plural;
import io.tidemark.pipeline.base.hint.ClusterHints;
import io.tidemark.pipeline.check.InfoOperation.Contents;
import io.tidemark.pipeline.cli.text.Amounts;
import io.tidemark.pipeline.cli.text.ErrorText;
import io.tidemark.pipeline.postgres.pgwal.WaitingWal;
import io.tidemark.pipeline.repository.catalog.damage.KnownDamage;
import io.tidemark.pipeline.repository.catalog.expiry.Tombstone;
import io.tidemark.pipeline.repository.catalog.holdings.BackupDetail;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo.Backup;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo.Gap;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo.RivalWal;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo.Timeline;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.pack.LiveBytes;
import io.tidemark.pipeline.repository.catalog.production.Production;
import io.tidemark.pipeline.repository.catalog.production.SystemLife;
import io.tidemark.pipeline.repository.catalog.production.WalLag;
import io.tidemark.pipeline.repository.catalog.recovery.TimelinesInUse;
import io.tidemark.pipeline.repository.catalog.rehearsal.Rehearsal;
import io.tidemark.pipeline.repository.catalog.rehearsal.Rehearsals;
import io.tidemark.pipeline.runtime.report.Printable;
import io.tidemark.pipeline.search.Answer;
import io.tidemark.pipeline.search.find.Recoverable;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Writes the long form of {@code info}, which follows its status. It also compares the repositories with each other. */
final class InfoText {
    private static final int MOST_DAMAGE = 10;

    private final List<Answer<Contents>> looks;

    private final ClusterHints hints;

    /** The lines also have names and notes of the user, so they are printed verbatim. Only their messages get the hints. */
    InfoText(List<Answer<Contents>> looks, ClusterHints hints) {
        this.hints = hints;

        this.looks = looks;
    }

    private static List<Inventory> systems(Answer<Contents> look) {
        Contents contents = look.result();
        return contents == null ? List.of() : contents.info().systems();
    }

    /** Returns one line if another repository has newer WAL of production, or of any system if production is not known. */
    List<String> lags(Answer<Contents> look) {
        Contents contents = look.result();
        if (contents == null) {
            return List.of();
        }
        Production production = contents.production();
        List<Inventory> all =
                looks.stream().flatMap(one -> systems(one).stream()).toList();
        return all.stream()
                .map(Inventory::system)
                .distinct()
                .sorted()
                // Repositories may keep an earlier system for different times.
                .filter(system -> production.current() == null || production.is(system))
                .flatMap(system -> WalLag.of(system, systems(look), all).stream()
                        .map(lag -> "system " + described(system)
                                + (lag.last() == null
                                        ? " has no WAL here, elsewhere up to " + lag.newest()
                                        : " ends with " + lag.last() + " here, elsewhere with " + lag.newest()
                                                + behind(lag.segments(), lag.size()))))
                .toList();
    }

    /** Describes a system by all repositories together, because the one that lags may know nothing of it. */
    private String described(SystemIdentifier system) {
        List<SystemLife> lives = looks.stream()
                .flatMap(look -> Stream.ofNullable(look.result()))
                .flatMap(contents -> contents.production().life(system).stream())
                .toList();
        return Production.of(lives, null).describe(system);
    }

    private static String behind(long segments, @Nullable WalSegmentSize size) {
        return size == null || segments < 0
                ? ""
                : ": " + segments(segments) + " (" + Amounts.size(segments * size.bytes()) + ") behind";
    }

    List<String> lines() {
        List<String> lines = new ArrayList<>();

        for (Answer<Contents> look : looks) {
            lines.add("");
            lines.add("repository \"" + look.repository().name() + "\"  " + Printable.of(look.location()) + "  "
                    + (look.repository().required() ? "required" : "optional"));
            Contents contents = look.result();
            if (contents == null) {
                lines.add("  " + hints.in(Printable.of(ErrorText.inOneLine(look.failure()))));
                continue;
            }
            RootInfo info = contents.info();
            lines.add("  cluster id  " + info.cluster());
            lines.add("  keyset      generation " + info.generation());
            add(lines, contents.rehearsals(), hints);
            if (info.systems().isEmpty()) {
                lines.add("  nothing is archived or backed up yet");
            }
            info.systems().forEach(system -> {
                add(lines, system, contents.production(), contents.notes());
                add(lines, contents.packs().get(system.system()));
                add(lines, system.damage());
                add(lines, contents.recoverable().get(system.system()));
            });
            lags(look).forEach(lag -> lines.add("  lags        " + lag));
        }
        return lines;
    }

    static void add(List<String> lines, Rehearsals rehearsals, ClusterHints hints) {
        Rehearsal last = rehearsals.last();
        lines.add("  rehearsal   "
                + hints.in(
                        last == null
                                ? "none yet: `tidemark rehearse` proves that a restore works"
                                : text(last, rehearsals)));
        Rehearsal passed = rehearsals.lastPassed();
        if (passed != null && !passed.equals(last)) {
            lines.add("  before it   " + text(passed, rehearsals));
        }
    }

    private static String text(Rehearsal one, Rehearsals all) {
        return Printable.of(HostTime.seconds(one.finished()) + " (" + WaitingWal.time(all.age(one)) + " ago) on "
                + one.host() + ", " + one.verdict());
    }

    private static void add(
            List<String> lines, Inventory system, Production production, Map<BackupLabel, String> notes) {
        lines.add("  system      " + production.describe(system.system())
                + (production.systems().size() > 1 && production.is(system.system()) && !production.isInDoubt()
                        ? " in use"
                        : ""));
        if (system.segmentSize() != null) {
            lines.add("    segments  of " + Amounts.size(system.segmentSize().bytes()));
        }
        system.timelines().forEach(timeline -> add(lines, timeline));
        if (system.backups().isEmpty()) {
            lines.add("    backup    none");
        }
        for (Backup backup : system.backups()) {
            lines.add("    backup    " + text(system, backup)
                    + (system.damage().affects(backup.label()) ? ", DAMAGED" : ""));
            Optional.ofNullable(notes.get(backup.label()))
                    .ifPresent(note -> lines.add("      note    " + Printable.of(note)));
        }
        if (system.rivals() > 0) {
            lines.add("    conflict  " + Plural.of(system.rivals(), "WAL file")
                    + " arrived with different content than the stored ones");
        }
        system.rivalWal().forEach(rivals -> {
            lines.add("      timeline  " + rivals.timeline() + " was written twice, from " + rivals.from() + " on");
            lines.add("      stored    " + side(rivals.stored()));
            lines.add("      refused   " + side(rivals.refused()));
        });
    }

    private static void add(List<String> lines, LiveBytes.@Nullable Total packs) {
        if (packs != null && packs.liveBytes() > 0) {
            lines.add("    packs     " + Amounts.size(packs.liveBytes()) + " live, " + Amounts.size(packs.deadBytes())
                    + " dead");
        }
    }

    private void add(List<String> lines, KnownDamage damage) {
        damage.findings().stream()
                .limit(MOST_DAMAGE)
                .forEach(finding -> lines.add("    DAMAGED   " + hints.in(Printable.of(finding.toString()))));
        count(
                lines,
                damage.findings().size() - MOST_DAMAGE,
                hints.in("more damaged objects; `tidemark verify` lists them"));
    }

    private void add(List<String> lines, @Nullable Recoverable moments) {
        if (moments == null) {
            return;
        }
        if (!moments.problem().isEmpty()) {
            lines.add("    recovery  not known: " + hints.in(Printable.of(moments.problem())));
            return;
        }
        TimelinesInUse timelines = moments.timelines();
        timelines.abandoned().forEach(timeline -> lines.add("    abandoned timeline " + timeline.number()));
        if (timelines.isUndecided()) {
            timelines.parallel().forEach(parallel -> lines.add("    recovery  needs a choice: " + parallel));
            timelines
                    .lines()
                    .forEach(line -> lines.add(
                            "      with --timeline " + line.path().timeline().number() + "  "
                                    + period(line.span().from(), line.span().until())));
        } else {
            lines.add("    recovery  " + period(moments.from(), moments.until()));
        }
        lines.add("    commits   "
                + (moments.lastCommit() == null
                        ? "none in the archive"
                        : "the last one at " + HostTime.exact(moments.lastCommit())));
        moments.restorePoints()
                .forEach(point -> lines.add("    point     " + HostTime.exact(point.time()) + "  "
                        + Printable.of(String.join("", point.names()))));
    }

    private static String period(@Nullable Instant from, @Nullable Instant until) {
        return from == null || until == null
                ? "none: there is no backup from which it could begin"
                : "to any point in time from " + HostTime.exact(from) + " to " + HostTime.exact(until);
    }

    private static String side(RivalWal.Side side) {
        return segments(side.segments())
                + (side.last() == null ? "" : " to " + side.last())
                + (side.node() == null ? "" : ", node " + Printable.of(side.node()))
                + (side.archived() == null ? "" : ", archived from " + HostTime.exact(side.archived()))
                + (side.lastArchived() == null ? "" : " to " + HostTime.exact(side.lastArchived()));
    }

    private static void add(List<String> lines, Timeline timeline) {
        String range = timeline.first() == null ? "no segments" : timeline.first() + " to " + timeline.last();
        lines.add("    timeline  " + timeline.timeline() + "  " + range + ", " + segments(timeline.segments()) + ", "
                + Amounts.size(timeline.storedBytes()) + (timeline.history() ? ", history" : ""));
        for (Gap gap : timeline.gaps()) {
            lines.add("      gap     " + gap.first() + " to " + gap.last() + ", " + segments(gap.segments()));
        }
        if (timeline.missing()
                > timeline.gaps().stream().mapToLong(Gap::segments).sum()) {
            lines.add("      gap     more: " + timeline.missing() + " segments missing in all");
        }
        count(lines, timeline.expired(), "segments have expired and were removed");
        if (timeline.missing() < 0 && timeline.segments() > 1) {
            lines.add("      gap     not known: the segment size could not be read");
        }
        count(lines, timeline.partials(), "partial segments");
        count(lines, timeline.asFound(), "segments still encrypted by pg_tde");
        count(lines, timeline.again(), "files stored under a second name, because the first holds a corrupt object");
    }

    private static String segments(long number) {
        return number + (number == 1 ? " segment" : " segments");
    }

    private static void count(List<String> lines, long number, String what) {
        if (number > 0) {
            lines.add("      also    " + number + " " + what);
        }
    }

    private static String text(Inventory system, Backup backup) {
        String size = ", " + backup.packs() + (backup.packs() == 1 ? " pack, " : " packs, ")
                + Amounts.size(backup.storedBytes());
        return switch (backup.state()) {
            case COMPLETE ->
                backup.label() + "  " + text(backup.header()) + size + standing(backup)
                        + ("  " + badBlocks(system, backup)).stripTrailing();
            case REMOVED -> backup.label() + "  removed, what is left of it is being deleted" + size;
            case ABANDONED -> backup.label() + "  abandoned" + size;
            case UNFINISHED ->
                backup.label()
                        + (backup.onlyLendsPacks()
                                ? "  not in this repository: later backups share these packs"
                                : "  running, interrupted or failed: no manifest")
                        + size;
            case UNREADABLE ->
                backup.label() + "  manifest cannot be read: " + Printable.of(String.valueOf(backup.problem()));
        };
    }

    private static String standing(Backup backup) {
        Tombstone expiring = backup.expiring();
        return (backup.held() ? ", held" : "")
                + (backup.claimed() ? ", claimed by an instant recovery" : "")
                + (expiring == null ? "" : ", expired: deleted after " + HostTime.exact(expiring.until()) + "");
    }

    private static String text(ManifestLine.@Nullable Header header) {
        return header == null
                ? ""
                : header.backup() + ", timeline " + header.timeline() + ", "
                        + header.start().lsn() + " to " + header.stop().lsn() + ", finished "
                        + HostTime.exact(header.stop().time());
    }

    /** @param lastCommit time of the last commit in the backup; null if it is not known */
    static List<String> lines(String repository, BackupDetail detail, @Nullable Instant lastCommit) {
        List<String> lines = new ArrayList<>();
        lines.add("backup " + detail.label() + " in repository \"" + repository + "\"");
        ManifestLine.Header header = detail.header();
        ManifestLine.Footer footer = detail.footer();
        if (header == null || footer == null) {
            lines.add("  abandoned: nothing was backed up under this label");
            return lines;
        }
        BackupLabel parent = header.parent();
        lines.add("  kind        " + text(header));
        if (!detail.note().isEmpty()) {
            lines.add("  note        " + Printable.of(detail.note()));
        }
        lines.add("  parent      " + (parent == null ? "none" : parent.value()));
        lines.add("  origin      " + header.origin() + ", node " + header.node());
        lines.add("  system      " + header.cluster().systemIdentifier() + ", PostgreSQL "
                + header.cluster().postgres()
                + (header.cluster().checksumVersion() == 0 ? ", no data checksums" : ", data checksums"));
        lines.add("  redo        " + header.redo());
        lines.add("  files       " + footer.files() + " files, " + footer.directories() + " directories, "
                + Plural.of(footer.tablespaces(), "tablespace") + ", " + Amounts.size(footer.bytes()));
        lines.add("  stored      " + footer.packs() + (footer.packs() == 1 ? " pack, " : " packs, ")
                + Amounts.size(detail.storedBytes()));
        lines.add("  bad blocks  " + footer.badBlocks());
        lines.add("  last commit  " + (lastCommit == null ? "not known" : HostTime.exact(lastCommit)));
        return lines;
    }

    /** Returns the mark of a backup that has found bad blocks; empty for another. */
    static String badBlocks(Inventory system, Backup backup) {
        long count = system.badBlocks(backup.label());
        return count == 0 ? "" : "HAS " + Plural.of(count, "bad block");
    }
}
