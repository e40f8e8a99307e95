package io.tidemark.pipeline.cli.repository;

import io.tidemark.pipeline.base.event.HostTime;
import io.tidemark.pipeline.base.hint.Message;
import io.tidemark.pipeline.cli.info.ShownDamage;
import io.tidemark.pipeline.cli.text.Amounts;
import io.tidemark.pipeline.cli.text.ErrorText;
import io.tidemark.pipeline.maintenance.verify.VerifyOperation;
import io.tidemark.pipeline.maintenance.verify.VerifyOperation.Verified;
import io.tidemark.pipeline.maintenance.verify.VerifyReport;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.json.Json;
import io.tidemark.pipeline.runtime.report.Printable;
import io.tidemark.pipeline.search.gaps.LostPeriod;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Writes the result of {@code verify} for people and for scripts. */
final class VerifyText {
    private static final int SHOWN = 20;

    private VerifyText() {}

    /** @param sound whether everything that was read is sound, and no earlier damage is known */
    record OfRepository(
            String repository,
            boolean sound,
            List<OfSystem> systems,
            @Json.IfPresent @Nullable Throwable error) {}

    record OfSystem(
            SystemIdentifier system,
            List<BackupLabel> backups,
            long objects,
            long bytes,
            long objectsLeft,
            List<ShownDamage> damage,
            List<BackupLabel> damagedBackups,
            List<LostPeriod> lost,
            List<String> repaired,
            @Message List<String> notRepaired,
            List<RuntimeException> notChecked,
            boolean recorded,
            @Json.IfPresent @Message @Nullable String notRecorded,
            boolean quick) {}

    static OfRepository json(Verified verified) {
        return new OfRepository(
                verified.repository(),
                VerifyOperation.fault(List.of(verified)) == null,
                verified.systems().stream()
                        .map(report -> new OfSystem(
                                report.system(),
                                report.backups(),
                                report.objects(),
                                report.bytes(),
                                report.left(),
                                ShownDamage.of(report.damage()),
                                damagedBackups(report),
                                report.lost(),
                                report.repaired(),
                                report.notRepaired(),
                                report.unchecked(),
                                report.notRecorded() == null,
                                report.notRecorded(),
                                report.isQuick()))
                        .toList(),
                verified.failure());
    }

    private static List<BackupLabel> damagedBackups(VerifyReport report) {
        return report.damage().findings().stream()
                .flatMap(finding -> finding.backups().stream())
                .distinct()
                .sorted()
                .toList();
    }

    static List<String> lines(Verified verified) {
        List<String> lines = new ArrayList<>();
        lines.add("repository \"" + verified.repository() + "\"");
        for (VerifyReport report : verified.systems()) {
            if (verified.systems().size() > 1) {
                add(lines, "system", report.system().toString());
            }
            add(lines, report);
        }
        if (verified.failure() != null) {
            add(lines, "NOT CHECKED", ErrorText.inOneLine(verified.failure()));
        } else if (verified.systems().isEmpty()) {
            lines.add("  nothing to verify");
        }
        return lines;
    }

    private static void add(List<String> lines, VerifyReport report) {
        int backups = report.backups().size();
        add(
                lines,
                "read",
                backups + (backups == 1 ? " manifest and " : " manifests and ") + report.objects() + " other objects, "
                        + Amounts.size(report.bytes()));
        if (report.left() > 0) {
            add(lines, "not read", report.left() + " objects, because the time was up; the next run begins with them");
        }
        add(lines, "repaired", report.repaired());
        add(
                lines,
                "DAMAGED",
                report.damage().findings().stream()
                        .map(finding -> finding.damage().why())
                        .toList());
        add(lines, "NOT REPAIRED", report.notRepaired());
        add(
                lines,
                "LOST BACKUP",
                damagedBackups(report).stream()
                        .map(label -> label + " cannot be restored")
                        .toList());
        add(
                lines,
                "LOST TIME",
                report.lost().stream()
                        .map(lost -> "after " + HostTime.exact(lost.from())
                                + (lost.until() == null
                                        ? ", until you take a new backup"
                                        : ", until " + HostTime.exact(lost.until()))
                                + " (timeline " + lost.timeline().number() + ")")
                        .toList());
        add(
                lines,
                "NOT CHECKED",
                report.unchecked().stream().map(ErrorText::inOneLine).toList());
        if (report.isQuick() && report.damage().isEmpty() && report.unchecked().isEmpty()) {
            add(
                    lines,
                    "result",
                    "nothing is missing or changed; only verify without --quick checks the pages and WAL records");
        } else if (report.damage().isEmpty() && report.unchecked().isEmpty()) {
            add(lines, "result", report.left() > 0 ? "all that was read is sound" : "sound");
        } else if (!report.damage().isEmpty()
                && report.lost().isEmpty()
                && report.damage().findings().stream()
                        .noneMatch(finding -> finding.damage().object() instanceof CatalogName.History
                                || finding.damage().object() instanceof CatalogName.Manifest)) {
            add(lines, "result", "the sound backups still reach every moment");
        }
        if (report.notRecorded() != null) {
            add(
                    lines,
                    "not recorded",
                    "this run could not record anything, so other commands do not know its result: "
                            + report.notRecorded());
        }
    }

    private static void add(List<String> lines, String label, List<String> texts) {
        texts.stream().limit(SHOWN).forEach(text -> add(lines, label, text));
        if (texts.size() > SHOWN) {
            add(lines, label, (texts.size() - SHOWN) + " more; --json lists them");
        }
    }

    private static void add(List<String> lines, String label, String text) {
        lines.add(String.format(Locale.ROOT, "  %-13s %s", label, Printable.of(text)));
    }
}
