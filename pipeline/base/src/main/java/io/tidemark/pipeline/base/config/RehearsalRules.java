package io.tidemark.pipeline.base.config;

import io.tidemark.pipeline.base.config.declaration.Choice;
import io.tidemark.pipeline.base.config.declaration.Setting;
import io.tidemark.pipeline.base.config.declaration.Setting.Disclosure;
import io.tidemark.pipeline.base.config.declaration.SettingType;
import io.tidemark.pipeline.base.config.declaration.SettingValues;
import io.tidemark.pipeline.base.config.declaration.Words;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * How a cluster is rehearsed: {@code cluster.<name>.rehearse}. {@code extract} uses the settings of the scratch server too.
 *
 * @param directory below which the scratch server lives; null for {@code /var/tmp}
 * @param programs the directory of PostgreSQL's programs; null to search
 * @param role that can log in to the copy; null to try the usual ones
 * @param serverSettings {@code name=value} for the scratch server
 * @param checks the user's queries, by their names
 * @param repositories those that scheduled rehearsals take in turn; empty for all
 */
public record RehearsalRules(
        @Nullable Path directory,
        @Nullable Path programs,
        @Nullable String role,
        List<String> serverSettings,
        Depth amcheck,
        Map<String, String> checks,
        Duration maxTime,
        List<String> repositories) {
    static final Setting<Path> DIRECTORY = new Setting<>(
            "cluster.*.rehearse.directory",
            new SettingType.AbsolutePath(),
            Disclosure.OPEN,
            "Where `rehearse` and `extract` make their scratch directory. It needs room for the whole cluster. Without it, /var/tmp.",
            "/srv/scratch");

    static final Setting<Path> PROGRAMS = new Setting<>(
            "cluster.*.rehearse.pg-bin",
            new SettingType.AbsolutePath(),
            Disclosure.OPEN,
            "The directory of PostgreSQL's programs, for `rehearse`, `extract` and `restore --start`. Without it, Tidemark takes those"
                    + " that the cluster runs with, or looks in the usual places.",
            "/usr/lib/postgresql/17/bin");

    static final Setting<String> ROLE = new Setting<>(
            "cluster.*.rehearse.role",
            new Words("the name of a role", ".+"),
            Disclosure.OPEN,
            "A role that can log in to the scratch server. Needed only if the cluster has none that is named as in its connection,"
                    + " postgres, or as the user of the operating system.",
            "admin");

    static final Setting<String> SERVER_SETTING = new Setting<>(
            "cluster.*.rehearse.server-settings.#",
            new Words("NAME=VALUE", "[A-Za-z_][A-Za-z0-9_.]*=.*"),
            Disclosure.OPEN,
            "Settings of the scratch server, which override the cluster's own. It has 256 MB of shared_buffers unless they say otherwise.",
            "shared_buffers=4GB");

    static final Setting<Depth> AMCHECK = new Setting<>(
            "cluster.*.rehearse.amcheck",
            Choice.of(Depth.FULL, Depth.QUICK, Depth.OFF),
            "full",
            Disclosure.OPEN,
            "How a rehearsal checks tables and B-tree indexes. `quick`: each by itself. `full`: also whether each row is in its indexes,"
                    + " and each large value in its TOAST table.",
            "quick");

    static final Setting<Duration> MAX_TIME = new Setting<>(
            "cluster.*.rehearse.max-time",
            new SettingType.Time("1s", "30d"),
            "1d",
            Disclosure.OPEN,
            "How long a rehearsal may take, with its checks. After that it has failed.",
            "4h");

    static final Setting<String> REPOSITORY = new Setting<>(
            "cluster.*.rehearse.repositories.#",
            new SettingType.NameText("a repository"),
            Disclosure.OPEN,
            "The repositories that scheduled rehearsals restore from. Each takes the one that was rehearsed longest ago. Without it, all.",
            "local");

    static final Setting<String> CHECK = new Setting<>(
            "cluster.*.rehearse.sql.*",
            new Words("a query", "(?s).*\\S.*"),
            Disclosure.OPEN,
            "A query that each rehearsal runs read-only. It must return one row whose first column is true. It runs in the database"
                    + " postgres, unless it begins with the name of another one and a colon. The last part of the setting is the name of the check.",
            "SELECT count(*) > 1 FROM pg_roles");

    static final List<Setting<?>> ALL =
            List.of(DIRECTORY, PROGRAMS, ROLE, SERVER_SETTING, AMCHECK, MAX_TIME, REPOSITORY, CHECK);

    public static final RehearsalRules STANDARD =
            new RehearsalRules(null, null, null, List.of(), Depth.FULL, Map.of(), Duration.ofDays(1), List.of());

    /** How thoroughly amcheck looks. */
    public enum Depth {
        /** Also whether each row is in its indexes, and each large value in its TOAST table. */
        FULL,
        /** Each table and each index by itself. */
        QUICK,
        OFF
    }

    public RehearsalRules {
        serverSettings = List.copyOf(serverSettings);
        checks = Collections.unmodifiableMap(new LinkedHashMap<>(checks));
        repositories = List.copyOf(repositories);
    }

    static RehearsalRules read(SettingValues values, String cluster) {
        List<String> repositories = values.listed(REPOSITORY, cluster);
        String group = "cluster." + cluster + ".rehearse.repositories";
        repositories.stream()
                .filter(name -> !values.repositories().contains(name))
                .forEach(name -> values.fault(group, group + ": there is no repository." + name));
        return new RehearsalRules(
                values.orNull(DIRECTORY, cluster),
                values.orNull(PROGRAMS, cluster),
                values.orNull(ROLE, cluster),
                values.listed(SERVER_SETTING, cluster),
                values.required(AMCHECK, cluster),
                values.below(CHECK, cluster),
                values.required(MAX_TIME, cluster),
                repositories);
    }
}
