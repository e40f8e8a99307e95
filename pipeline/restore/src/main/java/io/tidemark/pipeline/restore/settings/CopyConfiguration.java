package io.tidemark.pipeline.restore.settings;

import io.tidemark.pipeline.postgres.PreloadedLibraries;
import io.tidemark.pipeline.restore.request.ServerSetting;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a copy from acting on its origin, or on servers that work with the origin, because of settings in the origin's own
 * configuration. {@link RecoverySettings} has the settings that every copy gets. Pure.
 *
 * @param settings for {@code postgresql.auto.conf}. They replace settings of the same names
 * @param notes what the user should know
 */
public record CopyConfiguration(List<ServerSetting> settings, List<String> notes) {
    static final String LIBRARIES = "shared_preload_libraries";

    /** The settings that a copy may get from this class. */
    static final List<String> NAMES = List.of(LIBRARIES, "log_directory", "external_pid_file");

    /**
     * The libraries that a copy loads: those for encryption, storage, masking, auditing and logins. Any other one may run the origin's jobs, take part
     * in its replication, or report to its monitoring.
     */
    private static final Set<String> HARMLESS = Set.of(
            "pg_tde",
            "percona_pg_tde",
            "pgcrypto",
            "pgsodium",
            "supabase_vault",
            "timescaledb",
            "citus_columnar",
            "columnar",
            "orioledb",
            "pg_pathman",
            "pg_search",
            "pgroonga_wal_resource_manager",
            "vchord",
            "vectors",
            "anon",
            "pgaudit",
            "pg_stat_statements",
            "set_user",
            "auth_delay",
            "credcheck",
            "login_hook",
            "passwordcheck",
            "pg_oidc_validator",
            "sepgsql",
            "supautils");

    public CopyConfiguration {
        settings = List.copyOf(settings);
        notes = List.copyOf(notes);
    }

    /**
     * @param loaded the libraries that the origin has loaded; null if that is not known
     * @param files the configuration files; later ones override earlier ones
     * @param planned the settings that {@code postgresql.auto.conf} gets so far
     * @param root the data directory of the copy
     */
    public static CopyConfiguration of(
            @Nullable String loaded, List<String> files, List<ServerSetting> planned, Path root) {
        List<ServerSetting> settings = new ArrayList<>();
        List<String> notes = new ArrayList<>();
        String libraries = planned.stream()
                .filter(setting -> setting.name().equals(LIBRARIES))
                .map(ServerSetting::value)
                .findFirst()
                .or(() -> value(LIBRARIES, files).map(written -> loaded == null ? written : loaded))
                .orElse(null);
        if (libraries != null && !unwanted(libraries).isEmpty()) {
            settings.add(new ServerSetting(LIBRARIES, without(libraries)));
            notes.add("the copy does not load " + String.join(", ", unwanted(libraries))
                    + ", which might run the origin's jobs or take part in its replication. If it needs one, add that to "
                    + LIBRARIES
                    + " in postgresql.auto.conf");
        } else if (libraries == null && loaded != null && !unwanted(loaded).isEmpty()) {
            notes.add("the origin loads " + String.join(", ", unwanted(loaded))
                    + ", which might run its jobs in the copy or take part in its replication, and the configuration in the backup"
                    + " does not say so: remove it from the copy's " + LIBRARIES + " before the copy is promoted");
        }
        if (isAbsolute("log_directory", files)) {
            settings.add(new ServerSetting("log_directory", "log"));
        }
        if (isAbsolute("external_pid_file", files)) {
            settings.add(new ServerSetting("external_pid_file", "postmaster.external.pid"));
        }
        // The texts are in Latin-1.
        String own = new String(root.toString().getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
        value("data_directory", files)
                .filter(directory -> !directory.equals(own))
                .ifPresent(
                        directory -> notes.add(
                                "the configuration in the backup says data_directory = '" + directory
                                        + "', and a server that reads it starts there and not on the copy: remove that line from postgresql.conf"));
        return new CopyConfiguration(settings, notes);
    }

    /** Returns the note that tells how the copy can take the origin's place later. */
    public String adoptionNote() {
        List<String> names = new ArrayList<>(RecoverySettings.ofCopies());
        settings.forEach(setting -> names.add(setting.name()));
        return "when the copy is to take the origin's place after all: ALTER SYSTEM RESET each of "
                + String.join(", ", names)
                + ", and start it again. If archiving was set with ALTER SYSTEM, as setup does, `tidemark check` says how to set it again";
    }

    /** Returns the planned settings, with these in the place of those of the same names. */
    public List<ServerSetting> over(List<ServerSetting> planned) {
        Set<String> own = settings.stream().map(ServerSetting::name).collect(Collectors.toUnmodifiableSet());
        List<ServerSetting> all = new ArrayList<>(planned);
        all.removeIf(setting -> own.contains(setting.name()));
        all.addAll(settings);
        return all;
    }

    /**
     * Returns whether the setting is an absolute path. It then leads to the origin's file, and both servers would write into
     * it.
     */
    private static boolean isAbsolute(String setting, List<String> files) {
        return value(setting, files).filter(path -> path.startsWith("/")).isPresent();
    }

    private static Optional<String> value(String setting, List<String> files) {
        return AutoConf.line(setting, files).map(AutoConf::value).filter(value -> !value.isBlank());
    }

    /** Returns whether a copy must not load this library. */
    public static boolean isActing(String library) {
        return !HARMLESS.contains(PreloadedLibraries.plainName(library));
    }

    private static List<String> unwanted(String libraries) {
        return new PreloadedLibraries(libraries)
                .elements().stream()
                        .filter(CopyConfiguration::isActing)
                        .map(PreloadedLibraries::plainName)
                        .toList();
    }

    private static String without(String libraries) {
        return new PreloadedLibraries(libraries)
                .elements().stream().filter(element -> !isActing(element)).collect(Collectors.joining(", "));
    }
}
