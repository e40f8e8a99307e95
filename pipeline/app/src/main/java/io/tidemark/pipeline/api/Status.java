package io.tidemark.pipeline.api;

import io.tidemark.pipeline.base.hint.ClusterHints;
import io.tidemark.pipeline.check.InfoOperation;
import io.tidemark.pipeline.check.probe.Verdict;
import io.tidemark.pipeline.repository.catalog.recovery.RecoveryWindow;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Whether a cluster is protected, as {@code tidemark info} shows it.
 *
 * @param level the worst of the findings
 * @param windows one for each repository that can restore the cluster. The findings say why the others cannot
 * @param findings those that are not OK
 */
public record Status(Level level, List<Window> windows, List<Finding> findings) {
    /** From the best to the worst. */
    public enum Level {
        OK,
        /** Something could not be examined, so the cluster may be unprotected. */
        UNKNOWN,
        WARN,
        FAIL
    }

    /** The recovery window of a repository: it can restore every moment between these two. */
    public record Window(String repository, Instant from, Instant until) {}

    /**
     * @param name as docs/operate/findings.md lists it, for programs
     * @param subject the repository that it is about; empty for the cluster itself
     * @param hint what a person can do; null if there is no advice
     */
    public record Finding(
            String name,
            String subject,
            Level level,
            String message,
            @Nullable String hint) {}

    /** Blocks. */
    static Status read(InfoOperation operation, ClusterHints hints) {
        var answers = operation.contents(InfoOperation.Keys.LEFT_OUT);
        List<Window> windows = new ArrayList<>();
        for (var answer : answers) {
            InfoOperation.Contents contents = answer.result();
            RecoveryWindow window = contents == null ? null : contents.outlook().window();
            if (window != null && window.from() != null && window.until() != null) {
                windows.add(new Window(answer.repository().name(), window.from(), window.until()));
            }
        }
        List<Finding> findings = operation
                .findings(answers, operation.site().clock().instant())
                .stream()
                .filter(one -> one.needsAPerson() || one.leavesDoubt())
                .map(one -> one.shown(hints))
                .map(one -> new Finding(one.name(), one.subject(), level(one.status()), one.found(), one.hint()))
                .toList();
        return new Status(
                findings.stream().map(Finding::level).max(Level::compareTo).orElse(Level.OK),
                List.copyOf(windows),
                findings);
    }

    private static Level level(Verdict verdict) {
        return switch (verdict) {
            case OK -> Level.OK;
            case SKIPPED -> Level.UNKNOWN;
            case WARN -> Level.WARN;
            case FAIL -> Level.FAIL;
        };
    }
}
