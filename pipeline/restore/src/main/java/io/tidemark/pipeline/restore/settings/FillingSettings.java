package io.tidemark.pipeline.restore.settings;

import io.tidemark.pipeline.restore.request.ServerSetting;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The settings that the server of an instant recovery needs until its filling has ended. */
public final class FillingSettings {
    /** The kernel cannot clone a file from the mount to a tablespace, so the replay of such a CREATE DATABASE would fail. PostgreSQL 18 has the setting. */
    private static final ServerSetting WITHOUT_CLONES = new ServerSetting("file_copy_method", "copy");

    /**
     * With {@code recovery_prefetch}, replay would fetch the pages that it is about to overwrite. The map becomes durable with the server's
     * {@code fsync}: without that call, old pages would come back after a crash. They are always set, because a backup may lack configuration files.
     */
    static final List<ServerSetting> NEEDED = List.of(
            new ServerSetting("recovery_prefetch", "off"),
            new ServerSetting("fsync", "on"),
            new ServerSetting("recovery_init_sync_method", "fsync"),
            WITHOUT_CLONES);

    private FillingSettings() {}

    private static Stream<ServerSetting> needed(int postgres) {
        return NEEDED.stream().filter(one -> postgres >= 18 || !one.equals(WITHOUT_CLONES));
    }

    /** Returns the names of the settings that a filling needs on this version of PostgreSQL. */
    public static List<String> names(int postgres) {
        return needed(postgres).map(ServerSetting::name).toList();
    }

    /**
     * Returns the planned settings with those of a filling. One that the recovery or the origin has too stays after the filling.
     *
     * @param autoConf the backup's {@code postgresql.auto.conf}
     */
    public static List<ServerSetting> addedTo(List<ServerSetting> planned, String autoConf, int postgres) {
        List<ServerSetting> added =
                needed(postgres).filter(one -> !planned.contains(one)).toList();
        List<ServerSetting> all = new ArrayList<>(planned);
        all.addAll(added);
        added.stream()
                .filter(one -> !AutoConf.has(autoConf, one))
                .map(TemporaryUntil.FILLED::mark)
                .forEach(all::add);
        return all;
    }
}
