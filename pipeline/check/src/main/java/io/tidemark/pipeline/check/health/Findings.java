package io.tidemark.pipeline.check.health;

import io.tidemark.pipeline.base.config.Concern;
import io.tidemark.pipeline.base.failure.FailureKind;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Verdict;
import java.util.List;

/** Collects the findings about one subject: a repository, or the cluster itself. */
record Findings(String subject, List<Finding> all) {
    void add(Concern concern, Finding finding) {
        all.add(finding.about(concern, subject));
    }

    void ok(Concern concern, String text) {
        add(concern, Finding.ok(concern.probe(), text));
    }

    void warn(Concern concern, String text, String hint) {
        add(concern, Finding.warning(concern.probe(), text, hint));
    }

    void fail(Concern concern, FailureKind kind, String text, String hint) {
        add(concern, Finding.failed(concern.probe(), kind, text, hint));
    }

    /** Gives a verdict to each of these concerns that has no finding yet. */
    void otherwise(Verdict verdict, Concern... concerns) {
        for (Concern concern : concerns) {
            if (all.stream()
                    .noneMatch(one -> one.concern() == concern
                            && (subject.isEmpty() || one.subject().equals(subject)))) {
                add(concern, new Finding(verdict, concern.probe(), "", null, null, null));
            }
        }
    }
}
