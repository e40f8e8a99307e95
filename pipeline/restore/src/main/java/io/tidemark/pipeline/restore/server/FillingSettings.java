package io.tidemark.pipeline.restore.server;

import io.tidemark.pipeline.restore.request.ServerSetting;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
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

    /** Names the lines that belong to the filling. It is a setting, because {@code ALTER SYSTEM} drops comments. PostgreSQL ignores it. */
    private static final String OWN = "tidemark.filling_settings";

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
        all.add(new ServerSetting(
                OWN,
                added.stream()
                        .filter(one -> !AutoConf.has(autoConf, one))
                        .map(ServerSetting::name)
                        .collect(Collectors.joining(","))));
        return all;
    }

    /**
     * Takes the settings out of {@code postgresql.auto.conf}, unless the user has given them other values. A second call changes nothing. The
     * server is not told, because a reload would also apply changes that the user is still making. Blocks.
     */
    public static void takeOut(Path dataDirectory) throws IOException {
        AutoConfFile.change(dataDirectory, FillingSettings::without);
    }

    static String without(String text) {
        List<String> own = List.of(AutoConf.line(OWN, List.of(text))
                .map(AutoConf::value)
                .orElse("")
                .split(",", -1));
        Set<String> lines = NEEDED.stream()
                .filter(one -> own.contains(one.name()))
                .map(ServerSetting::line)
                .collect(Collectors.toUnmodifiableSet());
        return Stream.of(text.split("\n", -1))
                .filter(line -> !lines.contains(line) && !AutoConf.name(line).equals(OWN))
                .collect(Collectors.joining("\n"));
    }
}
