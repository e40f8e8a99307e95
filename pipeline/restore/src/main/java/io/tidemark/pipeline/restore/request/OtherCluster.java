package io.tidemark.pipeline.restore.request;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.base.hint.ShownCommand;
import java.util.List;

/**
 * The configured cluster that a copy becomes, such as staging. The copy takes the place of that cluster's data directory, and archives into its repositories.
 *
 * @param timeline that the copy begins when it is promoted
 * @param settings make the server that cluster's: its commands for WAL, and its port
 * @param options with which a command in a hint acts on that cluster
 */
public record OtherCluster(String name, TimelineId timeline, List<ServerSetting> settings, List<String> options) {
    /** How far a cluster's timelines begin above those of its origin. */
    private static final long DISTANCE = 100;

    public OtherCluster {
        settings = List.copyOf(settings);
        options = List.copyOf(options);
    }

    /**
     * Returns the timeline for the next copy. The origin's timelines are the ancestors of each copy, so their numbers must not mean anything else in the
     * copy's repositories, also after the origin's next failovers. So the numbers keep a distance. They follow one another as long as possible,
     * because PostgreSQL takes the first free number at a promotion.
     *
     * @param origins the highest timeline of the origin
     * @param own the highest one that the cluster has had; 0 if there is none
     */
    public static TimelineId timelineAfter(long origins, long own) {
        return TimelineId.of(keepsItsDistance(origins, own) ? own + 1 : origins + DISTANCE);
    }

    /** Returns whether a timeline is as far above another as a refresh puts it. PostgreSQL itself takes the next free number. */
    public static boolean keepsItsDistance(long origins, long own) {
        return own >= origins + DISTANCE / 2;
    }

    /** Returns whether the settings give the server a port. */
    public boolean hasPort() {
        return settings.stream().anyMatch(setting -> setting.name().equals("port"));
    }

    /** Returns the note that says what the user has to do after the restore. */
    public String needsBackup() {
        return "cluster " + name + " can be restored to its new rows only after its next backup: "
                + ShownCommand.of("backup").and(options.toArray());
    }
}
