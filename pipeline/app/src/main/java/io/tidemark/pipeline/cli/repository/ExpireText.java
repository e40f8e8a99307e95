package io.tidemark.pipeline.cli.repository;

import io.tidemark.pipeline.backup.BackupOperation.Expired;
import io.tidemark.pipeline.base.event.HostTime;
import io.tidemark.pipeline.base.event.Plural;
import io.tidemark.pipeline.base.hint.Message;
import io.tidemark.pipeline.cli.text.Amounts;
import io.tidemark.pipeline.cli.text.ErrorText;
import io.tidemark.pipeline.maintenance.expire.ExpiryReport;
import io.tidemark.pipeline.maintenance.expire.ExpiryReport.Fate;
import io.tidemark.pipeline.maintenance.expire.ExpiryReport.Outcome;
import io.tidemark.pipeline.maintenance.expire.HoldReport;
import io.tidemark.pipeline.runtime.report.Printable;
import io.tidemark.sinks.AccessRefused;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Writes the report of {@code expire}, for people, and the part about expiry in the report of a backup. */
public final class ExpireText {
    private static final int SHOWN = 20;

    private ExpireText() {}

    public static List<String> lines(ExpiryReport report) {
        boolean dryRun = report.dryRun();
        List<String> lines = new ArrayList<>();
        lines.add("repository \"" + report.repository() + "\"" + (dryRun ? ", nothing was changed" : ""));
        report.backups().forEach(backup -> lines.add("  " + line(backup)));
        if (report.backups().isEmpty()) {
            lines.add("  no backups");
        }
        lines.add("  WAL           " + Plural.of(report.expiredSegments(), "segment has", "segments have")
                + " expired, " + report.deletedSegments() + (dryRun ? " would be deleted" : " deleted"));
        lines.add("  deleted       " + Plural.of(report.deletedObjects(), "object") + ", "
                + Amounts.size(report.deletedBytes()) + (dryRun ? " would be deleted" : ""));
        report.left().forEach(why -> lines.add("  left          " + Printable.of(why)));
        report.problems().forEach(why -> lines.add("  DAMAGED       " + Printable.of(why)));
        lines.addAll(refused(report.refused(), report.refusedCount()));
        return lines;
    }

    /** Returns the lines about expiry in the report of a backup, one for each repository. */
    public static List<String> lines(List<Expired> expiry) {
        List<String> lines = new ArrayList<>();
        for (Expired expired : expiry) {
            ExpiryReport report = expired.report();
            Throwable failure = expired.failure();
            if (report != null) {
                lines.add("  expiry        repository \"" + expired.repository() + "\": "
                        + count(report, Fate.EXPIRED) + " expired, " + count(report, Fate.REMOVED)
                        + " removed, " + Amounts.size(report.deletedBytes()) + " deleted"
                        + (report.problems().isEmpty() && report.refusedCount() == 0
                                ? ""
                                : "; not all could be removed: `tidemark expire` says why"));
                report.left().forEach(why -> lines.add("                not expired: " + Printable.of(why)));
            } else {
                lines.add("  expiry        repository \"" + expired.repository() + "\": nothing was removed: "
                        + Printable.of(ErrorText.inOneLine(failure))
                        + (failure instanceof AccessRefused
                                ? ". Run `tidemark expire` with an identity that may delete"
                                : ""));
            }
        }
        return lines;
    }

    /**
     * Returns whether somebody must act. Backups may use an identity that is not allowed to delete; then {@code tidemark
     * expire} does the work with another identity, and this is no problem.
     */
    public static boolean needsAPerson(Expired expired) {
        ExpiryReport report = expired.report();
        return report == null
                ? !(expired.failure() instanceof AccessRefused)
                : !report.problems().isEmpty();
    }

    private static long count(ExpiryReport report, Fate fate) {
        return report.backups().stream().filter(backup -> backup.fate() == fate).count();
    }

    /** Returns the records that {@link Json} writes into the report of a backup, one for each repository. */
    public static List<Record> json(List<Expired> expiry) {
        return expiry.stream()
                .<Record>map(expired -> expired.report() != null
                        ? expired.report()
                        : new NotExpired(expired.repository(), ErrorText.inOneLine(expired.failure())))
                .toList();
    }

    private record NotExpired(String repository, @Message String error) {}

    private static String line(Outcome backup) {
        Instant until = backup.until();
        String word = switch (backup.fate()) {
            case KEPT -> "kept          ";
            case EXPIRED -> "expired       ";
            case BROUGHT_BACK -> "brought back  ";
            case REMOVED -> "removed       ";
        };
        return word + backup.label() + "  " + Printable.of(String.join("; ", backup.reasons()))
                + (until == null ? "" : "; deleted after " + HostTime.seconds(until) + "");
    }

    public static List<String> lines(HoldReport report) {
        String where = " in repository \"" + report.repository() + "\"";
        List<String> lines = new ArrayList<>();
        lines.add("backup " + report.label() + where
                + switch (report.standing()) {
                    case HELD -> " is held";
                    case BROUGHT_BACK -> " had expired; it is back, and held";
                    case RELEASED -> " is released: the policy decides about it";
                    case REMOVED -> " was removed, and is being deleted";
                });
        report.missing().forEach(what -> lines.add("  MISSING       " + Printable.of(what)));
        if (report.walTo() != null) {
            lines.add("  WAL           without a gap to " + report.walTo());
        }
        return lines;
    }

    /** Returns the lines about what the store has refused. */
    static List<String> refused(List<String> named, long count) {
        List<String> lines = new ArrayList<>();
        named.stream().limit(SHOWN).forEach(what -> lines.add("  REFUSED       " + Printable.of(what)));
        if (count > SHOWN) {
            lines.add("  REFUSED       " + (count - SHOWN) + " more; --json lists them");
        }
        return lines;
    }
}
