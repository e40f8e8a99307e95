package io.tidemark.pipeline.cli.check;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.Concern;
import io.tidemark.pipeline.base.hint.ClusterHints;
import io.tidemark.pipeline.base.hint.Message;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Verdict;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.repository.json.Json;
import io.tidemark.pipeline.runtime.report.Printable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The report of {@code check}: as text, as one JSON object or as one line for Nagios, with the worst exit code. */
record CheckReport(String cluster, List<Finding> findings, Duration took, Duration deadline) {
    /**
     * Exit codes, the most serious first: damage to what is stored; missing keys, without which it cannot be read; then faults
     * that prevent new archives and backups (a wrong setting comes before its effect on the server); and last what may pass by
     * itself. docs/reference/exit-codes.md lists the same order.
     */
    static final List<ExitCode> WORST_FIRST = List.of(
            ExitCode.BUG,
            ExitCode.INTEGRITY,
            ExitCode.KEYS,
            ExitCode.STORE,
            ExitCode.USAGE,
            ExitCode.POSTGRES,
            ExitCode.NOT_IN_THIS_VERSION,
            ExitCode.REFUSED,
            ExitCode.BUSY,
            ExitCode.DEADLINE);

    private static final int PROBE_WIDTH = 16;
    private static final int MOST_NAMED = 3;
    private static final String CYAN = "\033[36m";

    static CheckReport ofAnotherHost(ClusterSettings cluster, Duration deadline) {
        Finding skipped = Finding.skipped(
                        Concern.NO_BACKUP.probe(),
                        "cluster " + cluster.name() + " is not checked, because " + cluster.dataDirectory()
                                + " is not on this host",
                        "run `tidemark check` on its host")
                .about(Concern.NO_BACKUP, "");
        return new CheckReport(cluster.name(), List.of(skipped), Duration.ZERO, deadline);
    }

    /** Returns one report for the clusters of a host. */
    static CheckReport joined(List<CheckReport> reports) {
        return new CheckReport(
                reports.stream().map(CheckReport::cluster).collect(Collectors.joining(", ")),
                reports.stream().flatMap(report -> report.findings().stream()).toList(),
                reports.stream().map(CheckReport::took).max(Duration::compareTo).orElseThrow(),
                reports.get(0).deadline());
    }

    /** Returns the same report with commands that act on its cluster. */
    CheckReport with(ClusterHints hints) {
        return new CheckReport(
                cluster, findings.stream().map(one -> one.with(hints)).toList(), took, deadline);
    }

    /** Returns the finding, and its hint on a line of its own. */
    static List<String> lines(Finding finding, boolean coloured) {
        List<String> lines = new ArrayList<>();
        boolean isAdvice = finding.advice() != null && !finding.needsAPerson();
        String verdict = String.format(Locale.ROOT, "%-7s", isAdvice ? "ADVICE" : finding.verdict());
        lines.add((coloured ? (isAdvice ? CYAN : colour(finding.verdict())) + verdict + "\033[0m" : verdict)
                + String.format(Locale.ROOT, "  %-" + PROBE_WIDTH + "s ", finding.probe())
                + Printable.of(finding.text())
                + (finding.advice() != null || finding.concern() != null && finding.verdict() != Verdict.OK
                        ? " [" + finding.name() + "]"
                        : ""));
        if (finding.hint() != null) {
            lines.add(" ".repeat(9) + "HINT: " + Printable.of(finding.hint()));
        }
        return lines;
    }

    private static String colour(Verdict verdict) {
        return switch (verdict) {
            case OK -> "\033[32m";
            case SKIPPED -> "\033[2m";
            case WARN -> "\033[33m";
            case FAIL -> "\033[1;31m";
        };
    }

    /** Returns for example {@code 24 OK, 1 WARN, 0 FAIL, 2 SKIPPED in 3.2 s}. */
    String summary() {
        return count(Verdict.OK) + " OK, " + count(Verdict.WARN) + " WARN, " + count(Verdict.FAIL) + " FAIL, "
                + count(Verdict.SKIPPED) + " SKIPPED in " + seconds();
    }

    /** Returns the last line of the text, such as {@code prod: OK (26 OK, 0 WARN, 0 FAIL, 2 SKIPPED in 3.2 s)}. */
    String verdict() {
        return cluster + ": " + Finding.status(findings) + " (" + summary() + ")";
    }

    private String seconds() {
        return String.format(Locale.ROOT, "%.1f s", took.toMillis() / 1000.0);
    }

    private long count(Verdict verdict) {
        return findings.stream().filter(finding -> finding.verdict() == verdict).count();
    }

    /** Returns the exit code of the worst failure. Warnings do not count. */
    ExitCode worst() {
        return findings.stream()
                .map(CheckReport::code)
                .filter(code -> code != ExitCode.DONE)
                .min((a, b) -> Integer.compare(WORST_FIRST.indexOf(a), WORST_FIRST.indexOf(b)))
                .orElse(ExitCode.DONE);
    }

    private static ExitCode code(Finding finding) {
        Throwable failure = finding.failure();
        if (failure != null) {
            return ExitCode.of(failure);
        }
        return finding.kind() == null ? ExitCode.DONE : ExitCode.of(finding.kind());
    }

    /** Returns the JSON for a host, of which this is the joined report. */
    Record json(boolean dryRun, List<CheckReport> clusters) {
        return new OfHost(
                status(),
                worst().number(),
                dryRun,
                took.toMillis() / 1000.0,
                counts(),
                clusters.stream().map(one -> one.json(dryRun)).toList());
    }

    private record OfHost(
            Verdict status, int exitCode, boolean dryRun, double seconds, Counts counts, List<?> clusters) {}

    private Counts counts() {
        return new Counts(count(Verdict.OK), count(Verdict.SKIPPED), count(Verdict.WARN), count(Verdict.FAIL));
    }

    Record json(boolean dryRun) {
        List<Line> lines = findings.stream()
                .map(one -> new Line(
                        one.verdict(),
                        one.probe(),
                        one.text(),
                        one.hint(),
                        one.advice() == null ? null : one.advice().toString(),
                        one.figures().isEmpty() ? null : new TreeMap<>(one.figures()),
                        one.verdict() == Verdict.FAIL ? code(one).number() : null,
                        one.name(),
                        one.subject().isEmpty() ? null : one.subject()))
                .toList();
        return new Result(cluster, status(), worst().number(), dryRun, took.toMillis() / 1000.0, counts(), lines);
    }

    private record Result(
            String cluster,
            Verdict status,
            int exitCode,
            boolean dryRun,
            double seconds,
            Counts counts,
            List<Line> findings) {}

    private record Counts(long ok, long skipped, long warn, long fail) {}

    private record Line(
            Verdict status,
            String probe,
            @Message String found,
            @Json.IfPresent @Message @Nullable String hint,
            @Json.IfPresent @Nullable String advice,
            @Json.IfPresent @Nullable Map<String, Long> figures,
            @Json.IfPresent @Nullable Integer exitCode,
            String name,
            @Json.IfPresent @Nullable String subject) {}

    private Verdict status() {
        if (count(Verdict.FAIL) > 0) {
            return Verdict.FAIL;
        }
        return count(Verdict.WARN) > 0 ? Verdict.WARN : Verdict.OK;
    }

    /** Returns for example {@code TIDEMARK WARNING - archive_timeout: … | ok=24 warn=1 fail=0 skipped=2 time=3.2s;;60;0}. */
    String nagiosLine() {
        return nagiosLine(nagiosText());
    }

    /** Returns the line for a host, of which this is the joined report. The worst cluster comes first. */
    String nagiosLine(List<CheckReport> clusters) {
        return nagiosLine(clusters.stream()
                .sorted(Comparator.comparing(CheckReport::status).reversed())
                .map(one -> (one.status() == Verdict.OK ? "" : one.cluster + ": ") + one.nagiosText())
                .collect(Collectors.joining("; ")));
    }

    private String nagiosText() {
        Verdict status = status();
        return switch (status) {
            case OK, SKIPPED ->
                count(Verdict.OK) + " checks of cluster " + cluster
                        + findings.stream()
                                .filter(Finding::leavesDoubt)
                                .map(one -> "; skipped: " + one.text())
                                .collect(Collectors.joining());
            case WARN, FAIL -> named(status);
        };
    }

    private String nagiosLine(String text) {
        return "TIDEMARK " + nagiosWord(status()) + " - " + forNagios(text)
                + String.format(
                        Locale.ROOT,
                        " | ok=%d warn=%d fail=%d skipped=%d time=%.3fs;;%d;0",
                        count(Verdict.OK),
                        count(Verdict.WARN),
                        count(Verdict.FAIL),
                        count(Verdict.SKIPPED),
                        took.toMillis() / 1000.0,
                        deadline.toSeconds());
    }

    private String named(Verdict verdict) {
        List<String> texts = findings.stream()
                .filter(finding -> finding.verdict() == verdict)
                .map(finding -> finding.probe() + ": " + finding.text())
                .toList();
        return texts.stream().limit(MOST_NAMED).collect(Collectors.joining("; "))
                + (texts.size() > MOST_NAMED ? "; and " + (texts.size() - MOST_NAMED) + " more" : "");
    }

    private static String nagiosWord(Verdict status) {
        return switch (status) {
            case OK, SKIPPED -> "OK";
            case WARN -> "WARNING";
            case FAIL -> "CRITICAL";
        };
    }

    /** Returns the code that the launcher turns into Nagios' 0, 1 or 2. */
    ExitCode nagiosCode() {
        return switch (status()) {
            case OK, SKIPPED -> ExitCode.DONE;
            case WARN -> ExitCode.WARNING;
            case FAIL -> ExitCode.CRITICAL;
        };
    }

    /** Returns the line for a check that could not run, because of the configuration or a bug. */
    static String nagiosUnknown(@Nullable Throwable failure) {
        return "TIDEMARK UNKNOWN - " + forNagios(failure == null ? "" : Finding.text(failure));
    }

    /** Nagios takes everything after a vertical bar for performance data. */
    private static String forNagios(String text) {
        return Printable.of(text).replace('|', '!');
    }
}
