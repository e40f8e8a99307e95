package io.tidemark.pipeline.cli.repository;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.tidemark.pipeline.catalog.UtcTime;
import io.tidemark.pipeline.cli.text.Amounts;
import io.tidemark.pipeline.cli.text.ErrorText;
import io.tidemark.pipeline.engine.console.Printable;
import io.tidemark.pipeline.engine.operation.BackupOperation.Expired;
import io.tidemark.pipeline.maintenance.expire.Expiry;
import io.tidemark.pipeline.maintenance.expire.ExpiryReport;
import io.tidemark.pipeline.maintenance.expire.ExpiryReport.Fate;
import io.tidemark.pipeline.maintenance.expire.ExpiryReport.Outcome;
import io.tidemark.pipeline.maintenance.expire.HoldReport;
import io.tidemark.sinks.AccessRefused;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Writes the report of {@code expire}, as text and as JSON. */
public final class ExpireText {
    private static final int SHOWN = 20;

    private ExpireText() {}

    public static List<String> lines(ExpiryReport report, Expiry.Mode mode) {
        boolean dryRun = mode == Expiry.Mode.DRY_RUN;
        List<String> lines = new ArrayList<>();
        lines.add("repository \"" + report.repository() + "\"" + (dryRun ? ", nothing was changed" : ""));
        report.backups().forEach(backup -> lines.add("  " + line(backup)));
        if (report.backups().isEmpty()) {
            lines.add("  no backups");
        }
        lines.add("  WAL           " + report.expiredSegments() + " segments have expired, " + report.deletedSegments()
                + (dryRun ? " would go" : " went"));
        lines.add("  deleted       " + report.deletedObjects() + " objects, " + Amounts.size(report.deletedBytes())
                + (dryRun ? " would go" : ""));
        report.left().forEach(why -> lines.add("  left          " + Printable.of(why)));
        report.problems().forEach(why -> lines.add("  DAMAGED       " + Printable.of(why)));
        report.refused().stream().limit(SHOWN).forEach(what -> lines.add("  REFUSED       " + Printable.of(what)));
        if (report.refusedCount() > SHOWN) {
            lines.add("  REFUSED       " + (report.refusedCount() - SHOWN) + " more; --json lists them");
        }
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
                                : "; not all could go: `tidemark expire` says why"));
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

    public static JsonArray json(List<Expired> expiry) {
        JsonArray all = new JsonArray();
        for (Expired expired : expiry) {
            ExpiryReport report = expired.report();
            JsonObject one = new JsonObject();
            if (report != null) {
                one = json(report, Expiry.Mode.EXPIRE);
            } else {
                one.addProperty("repository", expired.repository());
                one.addProperty("error", ErrorText.inOneLine(expired.failure()));
            }
            all.add(one);
        }
        return all;
    }

    private static String line(Outcome backup) {
        Instant until = backup.until();
        String word = switch (backup.fate()) {
            case KEPT -> "kept          ";
            case EXPIRED -> "expired       ";
            case BROUGHT_BACK -> "brought back  ";
            case REMOVED -> "removed       ";
        };
        return word + backup.label() + "  " + Printable.of(String.join("; ", backup.reasons()))
                + (until == null ? "" : "; goes from " + until.truncatedTo(ChronoUnit.SECONDS) + " on");
    }

    public static JsonObject json(ExpiryReport report, Expiry.Mode mode) {
        boolean dryRun = mode == Expiry.Mode.DRY_RUN;
        JsonObject json = new JsonObject();
        json.addProperty("repository", report.repository());
        json.addProperty("dryRun", dryRun);
        JsonArray backups = new JsonArray();
        report.backups().forEach(backup -> {
            JsonObject one = new JsonObject();
            one.addProperty("label", backup.label().value());
            one.addProperty("system", backup.system().toString());
            one.addProperty("fate", word(backup.fate()));
            one.add("reasons", texts(backup.reasons()));
            Instant until = backup.until();
            if (until != null) {
                one.addProperty("until", UtcTime.format(until));
            }
            backups.add(one);
        });
        json.add("backups", backups);
        json.addProperty("expiredSegments", report.expiredSegments());
        json.addProperty("deletedSegments", report.deletedSegments());
        json.addProperty("deletedObjects", report.deletedObjects());
        json.addProperty("deletedBytes", report.deletedBytes());
        json.add("left", texts(report.left()));
        json.add("problems", texts(report.problems()));
        json.add("refused", texts(report.refused()));
        json.addProperty("refusedCount", report.refusedCount());
        return json;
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

    public static JsonObject json(HoldReport report) {
        JsonObject json = new JsonObject();
        json.addProperty("repository", report.repository());
        json.addProperty("label", report.label().value());
        json.addProperty("standing", word(report.standing()));
        json.add("missing", texts(report.missing()));
        json.addProperty("walTo", report.walTo() == null ? null : report.walTo().toString());
        return json;
    }

    private static String word(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static JsonArray texts(List<String> texts) {
        JsonArray all = new JsonArray();
        texts.forEach(all::add);
        return all;
    }
}
