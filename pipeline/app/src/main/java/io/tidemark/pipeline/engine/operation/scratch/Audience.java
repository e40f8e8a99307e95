package io.tidemark.pipeline.engine.operation.scratch;

import io.tidemark.pipeline.event.Progress;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import java.util.function.Function;

/** Who watches an operation on a scratch copy. */
public interface Audience {
    /** Is told the plan before anything is restored, and each plan that takes over from it. */
    void planned(RestorePlan plan);

    /** Runs a long step, and may show its progress. */
    <T> T during(String step, Function<Progress, T> work);

    /** Is told what a person should know, although the operation goes on. */
    void remark(String text);
}
