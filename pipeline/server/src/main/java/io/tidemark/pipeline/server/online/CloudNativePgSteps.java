package io.tidemark.pipeline.server.online;

import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.postgres.UnfinishedRestore;
import io.tidemark.pipeline.restore.ServerSteps;
import io.tidemark.pipeline.restore.host.ServerPrograms;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.request.RestoreFailure;
import io.tidemark.pipeline.restore.settings.Gate;
import io.tidemark.pipeline.server.corrections.Corrections;
import io.tidemark.pipeline.server.corrections.NeededCorrections;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Closes a server that CloudNativePG recovers. Its instance manager must log in and write, so the gate only stops subscriptions. Clients stay away because the pod is not ready
 * while the gate is there, and the daemon in the pod runs the {@link OnlineCorrections}.
 *
 * @param programs of the server's own image
 * @param libraryPath the {@code dynamic_library_path} that the operator will write
 */
public record CloudNativePgSteps(ServerPrograms programs, String libraryPath) implements ServerSteps {
    @Override
    public List<String> prepareFirstStart(RestorePlan plan) {
        Collection<String> reasons = NeededCorrections.of(plan, Set.of(Corrections.Kind.COLLATIONS), directory(plan))
                .all()
                .values();
        if (reasons.isEmpty()) {
            return List.of();
        }
        String why = String.join("; ", reasons);
        try {
            PendingCorrections.of(why).storeIn(plan.directory());
            Gate.withoutSubscriptions(plan.directory(), libraryPath).close(plan.directory());
        } catch (IOException e) {
            throw RestoreFailure.writing(UnfinishedRestore.DIRECTORY, e);
        }
        return List.of(why + ", so the instance is not ready until its indexes and partitions are checked");
    }

    private @Nullable Path directory(RestorePlan plan) {
        try {
            return programs.server(plan.draft().backup().cluster().postgres()).getParent();
        } catch (UsageError notFound) {
            return null;
        }
    }
}
