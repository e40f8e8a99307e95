package io.tidemark.pipeline.base.config;

import io.tidemark.pipeline.base.config.declaration.ExcludedPath;
import io.tidemark.pipeline.base.config.declaration.Setting;
import io.tidemark.pipeline.base.config.declaration.Setting.Disclosure;
import io.tidemark.pipeline.base.config.declaration.SettingType;
import io.tidemark.pipeline.base.config.declaration.SettingValues;
import io.tidemark.pipeline.base.config.declaration.ZoneName;
import java.nio.file.Path;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One cluster: {@code cluster.<name>}.
 *
 * @param dataDirectory absolute, as configured: the code that uses the path resolves links. Null if none is configured, as a
 *     restore allows
 * @param root the identifier that {@code init} printed, 32 lower-case hex digits; null if none is configured
 * @param node {@code [a-z0-9-]{1,63}}; null for the default, see {@link NodeName}
 * @param connection libpq's keywords or URI, without a password; null if none is configured
 * @param zone the time zone in which schedule and retention  count days
 * @param configFiles further files and directories that backups store with the server's configuration
 * @param excluded the paths that backups leave out, relative to the data directory
 */
public record ClusterSettings(
        String name,
        @Nullable Path dataDirectory,
        @Nullable String root,
        @Nullable String node,
        @Nullable String connection,
        TdeSettings tde,
        ZoneId zone,
        ScheduleRules schedule,
        RetentionRules retention,
        RehearsalRules rehearsal,
        ReceiveRules receive,
        CheckRules check,
        List<Path> configFiles,
        List<String> excluded) {
    static final Setting<Path> DATA_DIRECTORY = new Setting<>(
            "cluster.*.data-directory",
            new SettingType.AbsolutePath(),
            Disclosure.OPEN,
            "The cluster's data directory on this host. Archiving and backups need it; a restore does not.",
            "/var/lib/postgresql/17/main");

    static final Setting<String> ROOT = new Setting<>(
            "cluster.*.root",
            new SettingType.HexDigits(32),
            Disclosure.OPEN,
            "The identifier that `init` printed as `root:`. With it, Tidemark accepts only a keyset that contains the cluster's first key."
                    + " So nobody who can write to the repository can replace the keyset with a forged one.",
            "3f0c5a1be2d84c6f9a7b1d2e3c4f5a6b");

    static final Setting<String> NODE = new Setting<>(
            "cluster.*.node",
            new SettingType.NodeText(),
            Disclosure.OPEN,
            "The name of this data directory among the servers of its replication group. Without it, the name is made of the host's name"
                    + " and a digest of the directory's real path.",
            "db1-main");

    static final Setting<String> CONNECTION = new Setting<>(
            "cluster.*.connection",
            new SettingType.ConnectionText(),
            Disclosure.NOT_IN_ERRORS,
            "How to reach the server: libpq's keywords or a URI. For everything that is left out, libpq's PG* variables and defaults apply,"
                    + " except that over TCP the default of sslmode is verify-full. Do not write a password here: put it into a password file"
                    + " (~/.pgpass, passfile=) or into the variable PGPASSWORD. The password of an encrypted sslkey belongs in a service file, as"
                    + " sslpassword.",
            "host=/var/run/postgresql");

    public static final Setting<ZoneId> TIME_ZONE = new Setting<>(
            "cluster.*.time-zone",
            new ZoneName(),
            "UTC",
            Disclosure.OPEN,
            "The time zone of `backup.schedule`. The days, weeks, months and years of `retention` also begin in it.",
            "Europe/Berlin");

    static final Setting<Path> CONFIG_FILES = new Setting<>(
            "cluster.*.backup.config-files.#",
            new SettingType.AbsolutePath(),
            Disclosure.OPEN,
            "A file or a directory on the server's host that each backup stores with the server's configuration, such as a TLS key. Without this setting, no private key and no key ring outside of the data directory is stored.",
            "/etc/ssl/private/db.key");

    public static final Setting<String> EXCLUDE = new Setting<>(
            "cluster.*.backup.exclude.#",
            new ExcludedPath(),
            Disclosure.OPEN,
            "A file or a directory that backups leave out, relative to the data directory. A directory is restored empty. Paths that PostgreSQL or pg_tde needs are refused.",
            "log");

    static final List<Setting<?>> ALL = Setting.all(
            List.of(DATA_DIRECTORY, ROOT, NODE, CONNECTION),
            TdeSettings.ALL,
            List.of(TIME_ZONE),
            byCommand(Setting.all(
                    ScheduleRules.ALL,
                    List.of(CONFIG_FILES, EXCLUDE),
                    RehearsalRules.ALL,
                    ReceiveRules.ALL,
                    CheckRules.ALL)),
            RetentionRules.ALL);

    /** Uses the defaults for schedule and retention. */
    public ClusterSettings(
            String name,
            @Nullable Path dataDirectory,
            @Nullable String root,
            @Nullable String node,
            @Nullable String connection,
            TdeSettings tde) {
        this(
                name,
                dataDirectory,
                root,
                node,
                connection,
                tde,
                ZoneOffset.UTC,
                ScheduleRules.NONE,
                RetentionRules.NONE,
                RehearsalRules.STANDARD,
                ReceiveRules.STANDARD,
                CheckRules.STANDARD,
                List.of(),
                List.of());
    }

    /** Uses the defaults for pg_tde, schedule and retention. */
    public ClusterSettings(
            String name,
            @Nullable Path dataDirectory,
            @Nullable String root,
            @Nullable String node,
            @Nullable String connection) {
        this(name, dataDirectory, root, node, connection, TdeSettings.STANDARD);
    }

    /** Returns the same settings with the default schedule and retention. */
    ClusterSettings withoutBackups() {
        return new ClusterSettings(name, dataDirectory, root, node, connection, tde);
    }

    static ClusterSettings read(SettingValues values, String name) {
        return new ClusterSettings(
                name,
                values.orNull(DATA_DIRECTORY, name),
                values.orNull(ROOT, name),
                values.orNull(NODE, name),
                values.orNull(CONNECTION, name),
                TdeSettings.read(values, name),
                values.required(TIME_ZONE, name),
                ScheduleRules.read(values, name),
                RetentionRules.read(values, name),
                RehearsalRules.read(values, name),
                ReceiveRules.read(values, name),
                CheckRules.read(values, name),
                values.listed(CONFIG_FILES, name),
                values.listed(EXCLUDE, name));
    }

    /** The settings of one command must stand together in a configuration file. */
    private static List<Setting<?>> byCommand(List<Setting<?>> settings) {
        return settings.stream()
                .sorted(Comparator.comparing(
                        setting -> Setting.split(setting.pattern()).get(2)))
                .toList();
    }
}
