package io.tidemark.pipeline.restore.settings;

import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.restore.request.ServerSetting;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Makes sure that the restored server loads pg_tde. Without it, a server would read encrypted relations as if they were plain
 * and damage them. The first WAL record of pg_tde would stop it, if there is one. Pure.
 *
 * @param settings for {@code postgresql.auto.conf}
 * @param notes what the user should know
 */
public record ServerLibraries(List<ServerSetting> settings, List<String> notes) {
    private static final String SETTING = CopyConfiguration.LIBRARIES;
    private static final String PG_TDE = "pg_tde";
    /** The oldest PostgreSQL that pg_tde 2.2.1 supports. */
    private static final int FIRST_MAJOR = 16;

    /** Does the same as {@link #of} for a server that certainly needs pg_tde, although the origin may have loaded it only later. */
    public static ServerLibraries adding(Header backup, List<String> files) {
        String written = AutoConf.line(SETTING, files).map(AutoConf::value).orElse(null);
        String loaded = backup.libraries();
        if (hasPgTde(written) || hasPgTde(loaded)) {
            return of(backup, files);
        }
        String others = loaded != null ? loaded : written != null ? written : "";
        String all = others.isBlank() ? PG_TDE : others + ", " + PG_TDE;
        return new ServerLibraries(
                List.of(new ServerSetting(SETTING, all)),
                List.of("the origin loaded pg_tde after the backup, and recovery needs it: " + SETTING + " is set to '"
                        + all + "' in postgresql.auto.conf. Add any other libraries that the origin loads"));
    }

    /**
     * Finds the libraries that the server must load. The configuration in a backup may not name them: Debian keeps it outside
     * of the data directory, and on a new host it is as it was installed. Then the origin's list is set. If one of its
     * libraries is missing on this host, the server does not start and says so.
     *
     * @param files the configuration files; later ones override earlier ones. Empty if the configuration lies outside of the
     *     data directory
     */
    public static ServerLibraries of(Header backup, List<String> files) {
        List<ServerSetting> settings = new ArrayList<>();
        List<String> notes = new ArrayList<>();
        int postgres = backup.cluster().postgres();
        String loaded = backup.libraries();
        // if the origin had loaded pg_tde, this version of PostgreSQL can load it
        if (postgres < FIRST_MAJOR && !hasPgTde(loaded)) {
            notes.add("PostgreSQL " + postgres + " cannot load pg_tde, which needs " + FIRST_MAJOR
                    + " or newer: a server without it damages the encrypted relations");
        }
        String value = AutoConf.line(SETTING, files).orElse(null);
        if (value != null && hasPgTde(AutoConf.value(value))) {
            return new ServerLibraries(settings, notes);
        }
        if (loaded != null && hasPgTde(loaded)) {
            settings.add(new ServerSetting(SETTING, loaded));
            notes.add(
                    SETTING + " is set in postgresql.auto.conf to what the origin had, " + loaded
                            + ", because the configuration in the backup does not load pg_tde: without it the server would damage the encrypted relations");
        } else if (value == null) {
            notes.add("the configuration in the backup does not say which libraries the server loads: " + SETTING
                    + " must have pg_tde before it starts, or encrypted relations are damaged");
        } else {
            notes.add(
                    "WITHOUT pg_tde the server would damage the encrypted relations, and the configuration in the backup does not"
                            + " load it: " + value.strip() + "; add it before the server starts");
        }
        return new ServerLibraries(settings, notes);
    }

    /** Returns whether the origin has said that it ran without pg_tde, and the configuration in the backup does not load it either. */
    public static boolean certainlyLackPgTde(Header backup, List<String> files) {
        return backup.libraries() != null
                && !hasPgTde(backup.libraries())
                && !hasPgTde(AutoConf.line(SETTING, files).map(AutoConf::value).orElse(null));
    }

    private static boolean hasPgTde(@Nullable String libraries) {
        return libraries != null && libraries.toLowerCase(Locale.ROOT).contains(PG_TDE);
    }
}
