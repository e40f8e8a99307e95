package io.tidemark.pipeline.api;

import io.tidemark.pipeline.base.hint.ClusterHints;
import io.tidemark.pipeline.restore.Objection;
import io.tidemark.pipeline.restore.RestoreCaller;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import java.util.ArrayList;
import java.util.List;

/** Answers the questions of one restore from a program's options. Its warnings become notes of the plan. */
final class ProgramAnswers implements RestoreCaller {
    private final RestoreOptions options;
    private final ClusterHints hints;
    private final List<String> warnings = new ArrayList<>();

    ProgramAnswers(RestoreOptions options, ClusterHints hints) {
        this.options = options;
        this.hints = hints;
    }

    @Override
    public void warn(String text) {
        warnings.add(text);
    }

    /** Fails by itself, because only this failure tells the program which objection it was. */
    @Override
    public boolean accepts(Objection objection) {
        RestoreObjection kind = RestoreObjection.valueOf(objection.kind().name());
        if (!options.accepts(kind)) {
            throw TidemarkFailure.of(objection.refusal(), hints, kind);
        }
        warn(String.valueOf(objection.refusal().getMessage()));
        return true;
    }

    PlannedRestore shown(RestorePlan plan) {
        return PlannedRestore.of(plan, warnings, hints);
    }
}
