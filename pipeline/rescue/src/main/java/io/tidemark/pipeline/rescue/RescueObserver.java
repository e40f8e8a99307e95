package io.tidemark.pipeline.rescue;

import io.tidemark.pipeline.base.event.Progress;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import java.util.function.Function;

/** Who watches an operation on a scratch copy. */
public interface RescueObserver {
    /** Is told the plan before anything is restored, and each plan that takes over from it. */
    void planned(RestorePlan plan);

    /** Runs a long step, and may show its progress. */
    <T> T during(String step, Function<Progress, T> work);

    /** Is told what a person should know, although the operation goes on. */
    void remark(String text);
}
