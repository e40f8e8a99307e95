package io.tidemark.pipeline.restore.settings;

import io.tidemark.pipeline.base.file.WholeFile;
import io.tidemark.pipeline.restore.files.RestoredPaths;
import io.tidemark.pipeline.restore.request.ServerSetting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * How long a temporary line stays in {@code postgresql.auto.conf}. Only this class removes such lines.
 *
 * <p>Each has a mark: the same line with a prefix, such as {@code tidemark_until_promotion.max_connections = '200'}. PostgreSQL ignores it, and {@code ALTER SYSTEM}
 * keeps it, which it would not do with a comment. A line goes only while it equals its mark, so a value that the user sets in the meantime stays.
 */
public enum TemporaryUntil {
    /** The end of recovery, at which the server runs {@link #AT_PROMOTION}. */
    PROMOTION,
    /** The opening of a {@link Gate}. */
    OPEN,
    /** The end of an instant recovery's filling. */
    FILLED,
    /** The time from which {@code pg_wal} has only the server's new timeline; see {@link SummarizerSetting}. */
    OLD_WAL_GONE;

    private static final String PREFIX = "tidemark_until_";

    /**
     * The {@code recovery_end_command} that removes the lines of {@link #PROMOTION}, because no process of Tidemark need be running then. It also removes itself and
     * any target, which every later standby would get. Empty targets stay, because PostgreSQL logs each removed line when it reads its configuration again.
     *
     * <p>A base backup leaves out the temporary file. If the command fails, the server only logs a warning.
     */
    static final String AT_PROMOTION =
            "sed -En '/^(recovery_target(_lsn|_name|_time|_timeline|_xid)? = ...|recovery_end_command)/p;"
                    + " /^tidemark_until_promotion[.]/{p;s///p;}' postgresql.auto.conf | grep -avxFf - postgresql.auto.conf"
                    + " > postgresql.auto.conf.tmp && sync postgresql.auto.conf.tmp && mv postgresql.auto.conf.tmp postgresql.auto.conf";

    private String prefix() {
        return PREFIX + name().toLowerCase(Locale.ROOT) + ".";
    }

    /** Returns the line that makes a setting temporary. */
    ServerSetting mark(ServerSetting setting) {
        return new ServerSetting(prefix() + setting.name(), setting.value());
    }

    public static boolean isMark(ServerSetting setting) {
        return setting.name().startsWith(PREFIX);
    }

    /** Returns whether a text has marks of this kind. */
    boolean isIn(String autoConf) {
        return autoConf.lines().anyMatch(line -> line.startsWith(prefix()));
    }

    /** Does the same for a server's {@code postgresql.auto.conf}. Blocks. */
    boolean isIn(Path dataDirectory) throws IOException {
        Path file = RestoredPaths.AUTO_CONF.under(dataDirectory);
        return Files.exists(file) && isIn(WholeFile.SETTINGS.text(file));
    }

    /** Returns a text without the lines of this kind, and without their marks. */
    String without(String autoConf) {
        List<String> lines = List.of(autoConf.split("\n", -1));
        Set<String> gone = lines.stream()
                .filter(line -> line.startsWith(prefix()))
                .flatMap(mark -> Stream.of(mark, mark.substring(prefix().length())))
                .collect(Collectors.toSet());
        return lines.stream().filter(line -> !gone.contains(line)).collect(Collectors.joining("\n"));
    }

    /** Removes the lines of this kind. The server is not told, because a reload would also apply changes that the user is still making. Blocks. */
    public void removeIn(Path dataDirectory) throws IOException {
        AutoConfFile.change(dataDirectory, this::without);
    }
}
