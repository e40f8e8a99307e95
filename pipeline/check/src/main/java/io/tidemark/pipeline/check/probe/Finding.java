package io.tidemark.pipeline.check.probe;

import io.tidemark.pipeline.base.config.Advice;
import io.tidemark.pipeline.base.config.CheckRules;
import io.tidemark.pipeline.base.config.Concern;
import io.tidemark.pipeline.base.failure.FailureKind;
import io.tidemark.pipeline.base.failure.HintedMessage;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.base.hint.ClusterHints;
import io.tidemark.pipeline.base.hint.Message;
import io.tidemark.sinks.StoreException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import reactor.core.Exceptions;

/**
 * One verdict about a cluster, as {@code check}, {@code info} and the service show it.
 *
 * @param probe the name of the probe
 * @param text what was found: lower case, no full stop. Empty if a concern is in order or was skipped, and there is nothing more to say
 * @param hint what to do, with the exact SQL or configuration line; null only if nothing has to be done
 * @param kind of a {@link Verdict#FAIL} that the probe decided itself; otherwise null
 * @param failure of a {@link Verdict#FAIL} that was an error; otherwise null
 * @param figures the numbers in the text, for programs; their names are those of {@code daemon status --json}
 * @param advice its kind if the finding is advice, whose verdict is {@link Verdict#OK}, or a warning that is silenced like advice; otherwise null
 * @param concern null for the probes that only {@code check} has
 * @param subject the repository, job or certificate that the concern is about; empty for the cluster itself
 */
public record Finding(
        Verdict verdict,
        String probe,
        String text,
        @Nullable String hint,
        @Nullable FailureKind kind,
        @Nullable Throwable failure,
        Map<String, Long> figures,
        @Nullable Advice advice,
        @Nullable Concern concern,
        String subject) {

    public Finding(
            Verdict verdict,
            String probe,
            String text,
            @Nullable String hint,
            @Nullable FailureKind kind,
            @Nullable Throwable failure) {
        this(verdict, probe, text, hint, kind, failure, Map.of(), null, null, "");
    }

    public Finding {
        figures = Map.copyOf(figures);
        if ((verdict == Verdict.FAIL) != (kind != null || failure != null)) {
            throw new IllegalArgumentException("finding '" + text + "': " + verdict + ", " + kind + ", " + failure);
        }
    }

    public static Finding ok(String probe, String text) {
        return new Finding(Verdict.OK, probe, text, null, null, null);
    }

    /** Returns a finding that a person may want to act on. For exit codes, Nagios and scripts it is OK. */
    public static Finding advice(Advice advice, String probe, String text, String hint) {
        return new Finding(Verdict.OK, probe, text, hint, null, null, Map.of(), advice, null, "");
    }

    /** @param why what is missing for the probe, or why it did not have to run */
    public static Finding skipped(String probe, String why) {
        return new Finding(Verdict.SKIPPED, probe, why, null, null, null);
    }

    public static Finding skipped(String probe, String why, String hint) {
        return new Finding(Verdict.SKIPPED, probe, why, hint, null, null);
    }

    public static Finding warning(String probe, String text, String hint) {
        return new Finding(Verdict.WARN, probe, text, hint, null, null);
    }

    /** Returns a warning that {@code check.silence} knows by this name. */
    public static Finding warning(Advice name, String probe, String text, String hint) {
        return new Finding(Verdict.WARN, probe, text, hint, null, null, Map.of(), name, null, "");
    }

    public static Finding failed(String probe, FailureKind kind, String text, String hint) {
        return new Finding(Verdict.FAIL, probe, text, hint, kind, null);
    }

    /**
     * Turns the error with which a probe ended into a finding. If the error is not one of Tidemark's own, it is a bug, and the
     * text names its class.
     */
    public static Finding failed(String probe, Throwable failure) {
        return failed(probe, "", failure);
    }

    /** @param where comes before the error's message */
    public static Finding failed(String probe, String where, Throwable thrown) {
        // A wait wraps checked exceptions. The finding is about what the store or the server has signalled.
        Throwable failure = thrown instanceof UncheckedIOException io
                        && io.getCause() != null
                        && Objects.equals(io.getMessage(), io.getCause().getMessage())
                ? io.getCause()
                : Exceptions.unwrap(thrown);
        return new Finding(Verdict.FAIL, probe, where + text(failure), hint(failure), null, failure);
    }

    public Finding about(Concern which, String what) {
        return new Finding(verdict, probe, text, hint, kind, failure, figures, advice, which, what);
    }

    /** Returns the name by which scripts and {@code check.silence} know it. */
    public String name() {
        return concern != null ? concern.toString() : advice != null ? advice.toString() : probe.replace(' ', '-');
    }

    public boolean needsAPerson() {
        return verdict == Verdict.WARN || verdict == Verdict.FAIL;
    }

    /** Whether something was skipped without which nobody can say that the cluster is protected. The hint says how to find out. */
    public boolean leavesDoubt() {
        return verdict == Verdict.SKIPPED && concern != null && hint != null;
    }

    /** A failure cannot be silenced. */
    public boolean isSilencedBy(CheckRules rules) {
        return verdict != Verdict.FAIL
                && (advice != null || concern != null)
                && rules.silenced().contains(name());
    }

    /** Returns the one word for all findings: FAIL, WARN, UNKNOWN or OK. */
    public static String status(List<Finding> all) {
        return all.stream()
                .filter(Finding::needsAPerson)
                .map(Finding::verdict)
                .max(Verdict::compareTo)
                .map(Verdict::name)
                .orElse(all.stream().anyMatch(Finding::leavesDoubt) ? "UNKNOWN" : "OK");
    }

    /** A finding in the JSON of {@code info} and of {@code daemon status}. */
    public record Shown(
            String name,
            String subject,
            Verdict status,
            @Message String found,
            @Message @Nullable String hint) {}

    public Shown shown(ClusterHints hints) {
        return new Shown(name(), subject, verdict, hints.in(text), hint == null ? null : hints.in(hint));
    }

    /** Returns the same finding with commands that act on its cluster. */
    public Finding with(ClusterHints hints) {
        return new Finding(
                verdict,
                probe,
                hints.in(text),
                hint == null ? null : hints.in(hint),
                kind,
                failure,
                figures,
                advice,
                concern,
                subject);
    }

    /** Returns the same finding with another hint. */
    public Finding withHint(String other) {
        return new Finding(verdict, probe, text, other, kind, failure, figures, advice, concern, subject);
    }

    /** Returns the same finding with the numbers in its text. */
    public Finding with(Map<String, Long> known) {
        return new Finding(verdict, probe, text, hint, kind, failure, known, advice, concern, subject);
    }

    /** Returns the same finding, but a failure becomes a warning. Used for things that are not required. */
    public Finding asWarning() {
        return verdict == Verdict.FAIL
                ? new Finding(Verdict.WARN, probe, text, hint, null, null, figures, null, concern, subject)
                : this;
    }

    /** Returns the error's message and details on one line, without its hint. */
    public static String text(Throwable failure) {
        StringBuilder text =
                new StringBuilder(HintedMessage.read(SystemWords.of(failure)).text());
        if (failure instanceof TidemarkException ours) {
            ours.details().forEach(detail -> text.append("; ").append(detail));
        } else if (!(failure instanceof StoreException) && !SystemWords.isOfTheSystem(failure)) {
            text.insert(0, ": ").insert(0, failure.getClass().getSimpleName());
        }
        return text.toString();
    }

    private static @Nullable String hint(Throwable failure) {
        if (failure instanceof TidemarkException ours && ours.hint().isPresent()) {
            return ours.hint().get();
        }
        return HintedMessage.read(String.valueOf(failure.getMessage())).hint();
    }
}
