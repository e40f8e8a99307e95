package io.tidemark.pipeline.restore.plan;

import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.event.Plural;
import io.tidemark.pipeline.repository.catalog.layout.BranchName;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.text.TargetTime;
import io.tidemark.pipeline.restore.draft.Draft;
import io.tidemark.pipeline.restore.files.LinkedDirectory;
import io.tidemark.pipeline.restore.files.RestoredPaths;
import io.tidemark.pipeline.restore.request.Destination;
import io.tidemark.pipeline.restore.request.OtherCluster;
import io.tidemark.pipeline.restore.request.RecoveryGoal;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Prints a plan as text. */
public final class PlanText {
    private PlanText() {}

    /** Returns what the reader must know or decide. It leaves out the settings, and the notes that every restore has. */
    public static List<String> brief(RestorePlan plan, ZoneId here) {
        Draft draft = plan.draft();
        List<String> lines = new ArrayList<>(List.of(target(plan, here)));
        if (draft.tree().size() > 1) {
            lines.addAll(timeline(draft));
        }
        lines.addAll(branch(draft));
        lines.add("backup      " + draft.backup().label() + " from "
                + plan.source().name() + ", " + size(plan.bytes())
                + (plan.walBytes() == 0 ? "" : ", then at most " + size(plan.walBytes()) + " of WAL"));
        lines.addAll(keys(plan));
        if (plan.request().goal().target().kind() == RecoveryTarget.Kind.LATEST) {
            lines.add("last commit " + lastCommit(draft, here));
        }
        lines.addAll(directories(plan));
        lines.addAll(becomes(plan));
        if (plan.request().destination().becomes() == null
                && plan.request().destination().lineage() == Destination.Lineage.COPY) {
            lines.add(
                    "copy        archiving and subscriptions are off; read docs/recover/copies.md before you change them");
        }
        plan.notes().stream()
                .filter(note -> !note.isRoutine())
                .forEach(note -> lines.add("note        " + note.text()));
        return lines;
    }

    private static List<String> becomes(RestorePlan plan) {
        OtherCluster other = plan.request().destination().becomes();
        return other == null
                ? List.of()
                : List.of("becomes     cluster " + other.name() + ", on timeline "
                        + other.timeline().number()
                        + ": it archives into that cluster's repositories; subscriptions are off");
    }

    /** Returns the whole plan. */
    public static List<String> lines(RestorePlan plan, ZoneId here) {
        Draft draft = plan.draft();
        Header backup = draft.backup();
        List<String> lines = new ArrayList<>(List.of(target(plan, here)));
        lines.addAll(timeline(draft));
        lines.add("repository  " + plan.source().name() + " ("
                + plan.source().store().location() + ")"
                + (plan.repositories().size() > 1 ? "; WAL also from " + others(plan) : ""));
        lines.add("backup      " + backup.label() + ", " + backup.backup() + ", system "
                + backup.cluster().systemIdentifier() + ", PostgreSQL "
                + backup.cluster().postgres());
        lines.add("            stop " + backup.stop().lsn() + " on timeline "
                + backup.timeline().number() + " at "
                + TargetTime.print(backup.stop().time(), here));
        int packs = plan.survey().packs().size();
        lines.add("files       " + plan.files() + " of " + size(plan.bytes()) + ", at most " + size(plan.storedBytes())
                + " to fetch from " + packs + (packs == 1 ? " pack" : " packs"));
        lines.addAll(keys(plan));
        lines.add("WAL         " + wal(draft));
        lines.addAll(branch(draft));
        lines.add("reaches     " + draft.end() + lastSegment(plan));
        lines.add("last commit " + lastCommit(draft, here) + archived(draft, here));
        lines.addAll(directories(plan));
        lines.addAll(becomes(plan));
        if (plan.places().at(RestoredPaths.WAL).isEmpty()) {
            lines.add("            pg_wal is in it; --tablespace-map pg_wal=DIR puts it on a disk of its own");
        }
        lines.add("settings    in postgresql.auto.conf:");
        plan.settings().forEach(setting -> lines.add("            " + setting.line()));
        plan.notes().forEach(note -> lines.add("note        " + note.text()));
        return lines;
    }

    private static String target(RestorePlan plan, ZoneId here) {
        return "target      " + plan.request().goal().target().describe(here)
                + (plan.request().goal().inclusion() == RecoveryGoal.Inclusion.EXCLUSIVE ? ", without it" : "");
    }

    private static List<String> timeline(Draft draft) {
        List<String> lines = new ArrayList<>();
        lines.add("timeline    " + draft.path().timeline().number() + ", "
                + draft.choice().why() + " (path: " + draft.path() + ")");
        if (draft.tree().size() > 1) {
            draft.tree().forEach(line -> lines.add("            " + line));
        }
        return lines;
    }

    private static List<String> branch(Draft draft) {
        BranchName branch = draft.branch().name();
        return branch == null
                ? List.of()
                : List.of("branch      " + branch + ", " + draft.branch().why()
                        + ": the other branches are not replayed");
    }

    private static List<String> keys(RestorePlan plan) {
        List<String> lines = new ArrayList<>();
        PlannedKeys keys = plan.keys();
        if (keys != null) {
            keys.found().lines().forEach(line -> lines.add((lines.isEmpty() ? "pg_tde      " : "            ") + line));
        }
        return lines;
    }

    private static List<String> directories(RestorePlan plan) {
        List<String> lines =
                new ArrayList<>(List.of("directory   " + plan.places().root()));
        for (LinkedDirectory place : plan.places().outside()) {
            lines.add("            " + place.link() + " -> " + place.directory()
                    + (place.directory().equals(place.origin()) ? "" : " (was " + place.origin() + ")"));
        }
        return lines;
    }

    private static String others(RestorePlan plan) {
        return String.join(
                ", ",
                plan.repositories().stream()
                        .filter(name -> !name.equals(plan.source().name()))
                        .toList());
    }

    private static String wal(Draft draft) {
        if (draft.wal().through() == null) {
            return "none in the archive from " + draft.wal().first() + " on: there is only the WAL in the backup";
        }
        WalSegmentSize size = draft.segmentSize();
        return Plural.of(draft.wal().segments(), "segment") + " from "
                + draft.wal().first() + ", "
                + size(draft.wal().segments() * size.bytes()) + " to replay at most, about "
                + size(draft.wal().storedBytes()) + " to fetch";
    }

    private static String lastSegment(RestorePlan plan) {
        return plan.through().map(segment -> ", through segment " + segment).orElse("");
    }

    private static String lastCommit(Draft draft, ZoneId here) {
        Instant last = draft.lastCommit();
        return last == null ? "none known since the backup" : TargetTime.print(last, here);
    }

    private static String archived(Draft draft, ZoneId here) {
        Instant last = draft.newest().archived();
        return last == null ? "" : "; last segment archived " + TargetTime.print(last, here);
    }

    /** Returns a size such as {@code 1.4 GiB}. */
    static String size(long bytes) {
        String[] units = {"B", "KiB", "MiB", "GiB", "TiB"};
        double value = bytes;
        int unit = 0;
        while (value >= 1024 && unit < units.length - 1) {
            value /= 1024;
            unit++;
        }
        return unit == 0 ? bytes + " B" : String.format(Locale.ROOT, "%.1f %s", value, units[unit]);
    }
}
