package io.tidemark.pipeline.cli.setup;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.hint.ShownCommand;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.rescue.scratch.ScratchPlace;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.BiConsumer;

/** Schedules the rehearsals of a cluster that {@code setup} adds, if this host has room for a copy. */
final class WeeklyRehearsal {
    private static final String SCHEDULE = "0 5 * * sun";

    private WeeklyRehearsal() {}

    /**
     * Returns the line for the plan.
     *
     * @param context has the configuration with the new cluster
     * @param set changes a setting of that cluster
     */
    static String propose(CommandContext context, long clusterBytes, BiConsumer<String, String> set) {
        ClusterSettings cluster = context.cluster();
        Path scratch = ScratchPlace.parent(cluster.rehearsal());
        if (cluster.schedule().jobs().containsKey("rehearse")) {
            return "as rehearse.schedule says, in " + scratch;
        }
        Optional<String> obstacle = ScratchPlace.obstacle(scratch, clusterBytes);
        if (obstacle.isPresent()) {
            String own = "cluster." + cluster.name() + ".rehearse.";
            return "none is scheduled, because " + obstacle.get() + ". With room on another disk: "
                    + ShownCommand.of("config", "set", own + "directory=DIR", own + "schedule=" + SCHEDULE)
                            .line();
        }
        set.accept("rehearse.schedule", SCHEDULE);
        return "a restore each Sunday at 05:00, into " + scratch + ", at a low priority";
    }
}
