package io.tidemark.pipeline.base.config.declaration;

import io.tidemark.pipeline.base.config.CronExpression;
import io.tidemark.pipeline.base.config.RehearsalRules.Depth;
import io.tidemark.pipeline.base.config.declaration.Setting.Disclosure;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Declares the settings of rehearsals, {@code cluster.<name>.rehearse}. {@link ScheduleSettings} includes them. */
public final class RehearsalSettings {
    static final Setting<CronExpression> SCHEDULE = new Setting<>(
            "cluster.*.rehearse.schedule",
            new CronText(),
            null,
            Disclosure.OPEN,
            "When the service rehearses a restore to the end of the archived WAL, written as in a crontab, in cluster.<name>.time-zone."
                    + " Without a schedule it runs no rehearsals.",
            "0 5 * * sun");

    public static final Setting<Path> DIRECTORY = new Setting<>(
            "cluster.*.rehearse.directory",
            new SettingType.AbsolutePath(),
            null,
            Disclosure.OPEN,
            "Where `rehearse` and `extract` make their scratch directory. It needs room for the whole cluster. Without it, /var/tmp.",
            "/srv/scratch");

    public static final Setting<Path> PROGRAMS = new Setting<>(
            "cluster.*.rehearse.pg-bin",
            new SettingType.AbsolutePath(),
            null,
            Disclosure.OPEN,
            "The directory of PostgreSQL's programs, for `rehearse`, `extract` and `restore --start`. Without it, Tidemark takes those"
                    + " that the cluster runs with, or looks in the usual places.",
            "/usr/lib/postgresql/17/bin");

    public static final Setting<String> ROLE = new Setting<>(
            "cluster.*.rehearse.role",
            new Words("the name of a role", ".+"),
            null,
            Disclosure.OPEN,
            "A role that can log in to the scratch server. Needed only if the cluster has none that is named as in its connection,"
                    + " postgres, or as the user of the operating system.",
            "admin");

    public static final Setting<String> SERVER_SETTING = new Setting<>(
            "cluster.*.rehearse.server-settings.#",
            new Words("NAME=VALUE", "[A-Za-z_][A-Za-z0-9_.]*=.*"),
            null,
            Disclosure.OPEN,
            "Settings of the scratch server, which override the cluster's own. It has 256 MB of shared_buffers unless they say otherwise.",
            "shared_buffers=4GB");

    public static final Setting<Depth> AMCHECK = new Setting<>(
            "cluster.*.rehearse.amcheck",
            new Choice<>(List.of(
                    new Choice.Word<>("full", Depth.FULL),
                    new Choice.Word<>("quick", Depth.QUICK),
                    new Choice.Word<>("off", Depth.OFF))),
            "full",
            Disclosure.OPEN,
            "How a rehearsal checks tables and B-tree indexes. `quick`: each by itself. `full`: also whether each row is in its indexes,"
                    + " and each large value in its TOAST table.",
            "quick");

    public static final Setting<String> CHECK = new Setting<>(
            "cluster.*.rehearse.sql.*",
            new Words("a query", "(?s).*\\S.*"),
            null,
            Disclosure.OPEN,
            "A query that each rehearsal runs read-only. It must return one row whose first column is true. It runs in the database"
                    + " postgres, unless it begins with the name of another one and a colon. The last part of the setting is the name of the check.",
            "SELECT count(*) > 1 FROM pg_roles");

    public static final Setting<Duration> MAX_TIME = new Setting<>(
            "cluster.*.rehearse.max-time",
            new SettingType.Time("1s", "30d"),
            "1d",
            Disclosure.OPEN,
            "How long a rehearsal may take, with its checks. After that it has failed.",
            "4h");

    public static final Setting<String> REPOSITORY = new Setting<>(
            "cluster.*.rehearse.repositories.#",
            new SettingType.NameText("a repository"),
            null,
            Disclosure.OPEN,
            "The repositories that scheduled rehearsals restore from. Each takes the one that was rehearsed longest ago. Without it, all.",
            "local");

    /** All but the schedule. */
    static final List<Setting<?>> OTHERS =
            List.of(DIRECTORY, PROGRAMS, ROLE, SERVER_SETTING, AMCHECK, MAX_TIME, REPOSITORY, CHECK);

    private RehearsalSettings() {}
}
