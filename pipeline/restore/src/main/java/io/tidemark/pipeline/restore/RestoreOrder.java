package io.tidemark.pipeline.restore;

import io.tidemark.pipeline.keys.RootExpectation;
import io.tidemark.pipeline.restore.host.ServerPrograms;
import io.tidemark.pipeline.restore.request.Destination;
import io.tidemark.pipeline.restore.request.KeyChoice;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.search.before.UndoneStatement;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * All that a caller asks of a restore.
 *
 * @param before the statement before which recovery ends; null if the request has the target
 * @param leader the server that a standby will follow, if another program sets its {@code primary_conninfo}; otherwise empty
 * @param toCreate the principal keys that are created first, unless they exist
 * @param takesOver whether the server replaces a lost host
 * @param becomes the configured cluster that the copy becomes; null for other restores
 */
public record RestoreOrder(
        RestoreRequest request,
        Sources sources,
        @Nullable UndoneStatement before,
        String leader,
        List<KeyChoice.Named> toCreate,
        ServerPrograms programs,
        ServerSteps start,
        boolean takesOver,
        @Nullable String becomes) {
    /**
     * @param repositories to ask; empty for all
     * @param root that the keysets must have; null for the configured one
     */
    public record Sources(
            List<String> repositories, @Nullable RootExpectation root, Saved saved) {}

    /** Whether the other repositories that the newest backup names are asked. */
    public enum Saved {
        TRUSTED,
        NOT_TRUSTED,
        UNDECIDED
    }

    /** Whether the commits that this restore leaves out are lost for good. A standby gets them from its primary. */
    boolean makesAPrimary() {
        return request.destination().lineage() == Destination.Lineage.SAME_CLUSTER
                && request.destination().standby() == null;
    }
}
