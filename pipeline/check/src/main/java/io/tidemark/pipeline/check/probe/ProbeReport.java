package io.tidemark.pipeline.check.probe;

import io.tidemark.pipeline.base.config.Concern;
import io.tidemark.pipeline.base.failure.FailureKind;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import reactor.core.publisher.Mono;

/**
 * Receives the findings of one probe. Each is passed on at once, so it is reported even if the probe hangs later.
 */
public final class ProbeReport {
    private final String probe;
    private final Consumer<Finding> receiver;
    private boolean empty = true;

    /** @param probe its name in the report, one or two words */
    public ProbeReport(String probe, Consumer<Finding> receiver) {
        this.probe = probe;
        this.receiver = receiver;
    }

    public String probe() {
        return probe;
    }

    /** Returns whether nothing has been reported yet. */
    public boolean isEmpty() {
        return empty;
    }

    public void add(Finding finding) {
        empty = false;
        receiver.accept(finding);
    }

    public void ok(String text) {
        add(Finding.ok(probe, text));
    }

    public void skip(String why) {
        add(Finding.skipped(probe, why));
    }

    public void skip(String why, String hint) {
        add(Finding.skipped(probe, why, hint));
    }

    public void warn(String text, String hint) {
        add(Finding.warning(probe, text, hint));
    }

    public void fail(FailureKind kind, String text, String hint) {
        add(Finding.failed(probe, kind, text, hint));
    }

    public void fail(Throwable failure) {
        add(Finding.failed(probe, failure));
    }

    /** Runs the steps. If they fail, that is a finding, and the probe goes on. */
    public void attempt(Runnable steps) {
        try {
            steps.run();
        } catch (RuntimeException failure) {
            fail(failure);
        }
    }

    /** Runs the steps with the state of the server. Without a connection they are skipped; the probe for the connection says why. */
    public void withServer(Mono<ServerState> server, Consumer<ServerState> steps) {
        Probe.known(server).ifPresentOrElse(steps, () -> skip("no connection to the server"));
    }

    /** Returns a report that changes each finding on its way into this one. */
    public ProbeReport changing(UnaryOperator<Finding> change) {
        return new ProbeReport(probe, finding -> add(change.apply(finding)));
    }

    /** Returns a report whose findings with this verdict are about a concern. */
    public ProbeReport about(Verdict verdict, Concern concern, String subject) {
        return changing(finding -> finding.verdict() == verdict ? finding.about(concern, subject) : finding);
    }
}
