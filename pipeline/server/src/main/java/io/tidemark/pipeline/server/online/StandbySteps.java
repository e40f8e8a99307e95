package io.tidemark.pipeline.server.online;

import io.tidemark.pipeline.base.hint.ShownCommand;
import io.tidemark.pipeline.restore.ServerSteps;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.server.corrections.Corrections;
import io.tidemark.pipeline.server.corrections.NeededCorrections;
import java.util.List;
import java.util.Set;

/** A standby admits readers, and nothing can be corrected in it. So it only gets a note. */
public final class StandbySteps implements ServerSteps {
    @Override
    public List<String> prepareFirstStart(RestorePlan plan) {
        return NeededCorrections.of(plan, Set.of(Corrections.Kind.COLLATIONS), null).found().values().stream()
                .map(why -> why + ", so queries on this standby may miss rows. Promote it with "
                        + ShownCommand.of("promote") + ", which checks its indexes")
                .toList();
    }
}
