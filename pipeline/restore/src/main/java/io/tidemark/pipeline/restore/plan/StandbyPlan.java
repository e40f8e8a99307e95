package io.tidemark.pipeline.restore.plan;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.restore.draft.Draft;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.restore.request.ServerSetting;
import io.tidemark.pipeline.restore.request.Standby;
import io.tidemark.pipeline.restore.settings.RecoverySettings;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Turns the settings of a recovery into those of a standby. Pure. */
record StandbyPlan(Standby standby, Draft draft) {
    private static final String TIMELINE = "recovery_target_timeline";

    /**
     * Returns the settings without any target. The connection and the slot are empty unless the user has named them;
     * {@link io.tidemark.pipeline.restore.settings.InheritedSettings} decides whether such a line is needed.
     *
     * @param stop where a recovery would need a target to stay on its timelines, which a standby must not have; null if it needs none
     */
    List<ServerSetting> settings(RestoreRequest request, String restoreCommand, @Nullable Lsn stop) {
        if (stop != null) {
            throw overshoot(stop);
        }
        List<ServerSetting> settings =
                new ArrayList<>(RecoverySettings.of(request, draft.path().timeline(), restoreCommand));
        if (isNewest()) {
            settings.replaceAll(
                    setting -> setting.name().equals(TIMELINE) ? new ServerSetting(TIMELINE, "latest") : setting);
        }
        settings.add(new ServerSetting("primary_conninfo", standby.primary()));
        settings.add(new ServerSetting("primary_slot_name", standby.slot()));
        return settings;
    }

    /** PostgreSQL's {@code latest} is the highest number that has a history file, even if that timeline was abandoned. */
    private boolean isNewest() {
        return draft.system().inventory().histories().stream()
                .allMatch(timeline -> timeline.compareTo(draft.path().timeline()) <= 0);
    }

    private RefusedForSafety overshoot(Lsn fork) {
        return new RefusedForSafety(
                "timeline " + draft.path().timeline().number()
                        + " has no WAL in the archive yet, and pg_wal would have WAL of the one before it after " + fork
                        + ", where it was left: a standby would replay that, and could never follow the primary",
                "run SELECT pg_catalog.pg_switch_wal() on the primary, and restore when that segment is archived");
    }

    List<String> notes() {
        List<String> notes = new ArrayList<>();
        notes.add("the server stays a standby: it replays the archive"
                + (standby.primary().isEmpty()
                        ? ", and streams if another program sets its primary"
                        : ", and then streams from its primary")
                + ". Once it is promoted, it archives as the origin does");
        if (!standby.slot().isEmpty()) {
            notes.add("the primary must have the slot: SELECT pg_catalog.pg_create_physical_replication_slot('"
                    + standby.slot() + "', true)");
        }
        if (!isNewest()) {
            notes.add("the archive has a later timeline than "
                    + draft.path().timeline().number()
                    + ", so the standby is bound to this one, and does not follow a failover until you change "
                    + TIMELINE);
        }
        return notes;
    }
}
