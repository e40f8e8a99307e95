package io.tidemark.pipeline.base.config.declaration;

import io.tidemark.pipeline.base.config.declaration.Setting.Disclosure;
import java.time.Duration;
import java.util.List;

/**
 * Declares the settings that say which backups and which WAL are kept, {@code cluster.<name>.retention}. {@link Settings}
 * includes them.
 */
public final class RetentionSettings {
    public static final Setting<Integer> LAST = count(
            "keep-last",
            "How many of the newest backups are kept. A backup is kept if at least one rule of `retention` keeps it, and the newest"
                    + " backup is always kept. Without any rule nothing is ever removed.",
            "7");

    public static final Setting<Integer> DAILY = count(
            "keep-daily",
            "For how many days the newest backup of the day is kept. Days without a backup do not count. Days begin and end in"
                    + " cluster.<name>.time-zone.",
            "7");

    public static final Setting<Integer> WEEKLY = count(
            "keep-weekly",
            "For how many weeks the newest backup of the week is kept. Weeks begin on Monday (ISO 8601).",
            "4");

    public static final Setting<Integer> MONTHLY =
            count("keep-monthly", "For how many months the newest backup of the month is kept.", "12");

    public static final Setting<Integer> YEARLY =
            count("keep-yearly", "For how many years the newest backup of the year is kept.", "3");

    public static final Setting<Duration> WITHIN = new Setting<>(
            "cluster.*.retention.keep-within",
            new SettingType.Time("1h", "36500d"),
            null,
            Disclosure.OPEN,
            "Keeps all backups that were taken within this time before the newest one.",
            "14d");

    public static final Setting<Duration> WINDOW = new Setting<>(
            "cluster.*.retention.window",
            new SettingType.Time("0s", "36500d"),
            null,
            Disclosure.OPEN,
            "How far back every moment can be recovered. The WAL of this time is kept, and the backup from which its recovery"
                    + " begins. If no keep-… rule is set, all backups of this time are kept too. Without a window, all WAL since the oldest"
                    + " kept backup is kept. Backups that are older than the window keep only the WAL that they need themselves.",
            "14d");

    public static final Setting<Duration> GRACE = new Setting<>(
            "cluster.*.retention.grace",
            new SettingType.Time("0s", "365d"),
            "7d",
            Disclosure.OPEN,
            "How long a backup that no rule keeps any more can still be brought back; after that its data and WAL are deleted."
                    + " Choose a longer time than any recovery takes, because a running recovery may still read them.",
            "7d");

    static final List<Setting<?>> ALL = List.of(LAST, DAILY, WEEKLY, MONTHLY, YEARLY, WITHIN, WINDOW, GRACE);

    /** The same rules for one repository, {@code repository.<name>.retention}. */
    static final List<Setting<?>> OF_REPOSITORIES = List.of(
            ofRepository(LAST),
            ofRepository(DAILY),
            ofRepository(WEEKLY),
            ofRepository(MONTHLY),
            ofRepository(YEARLY),
            ofRepository(WITHIN),
            ofRepository(WINDOW));

    private RetentionSettings() {}

    /** Returns the setting of a repository that replaces a rule of a cluster. */
    public static <T> Setting<T> ofRepository(Setting<T> rule) {
        String name = rule.pattern().substring("cluster.*.".length());
        return new Setting<>(
                "repository.*." + name,
                rule.type(),
                null,
                Disclosure.OPEN,
                "As cluster.<name>." + name
                        + ", for all clusters in this repository. If a repository has any rule of its"
                        + " own, no rule of a cluster applies to it.",
                rule.example());
    }

    private static Setting<Integer> count(String name, String documentation, String example) {
        return new Setting<>(
                "cluster.*.retention." + name,
                new WholeNumber(1, 100_000, null),
                null,
                Disclosure.OPEN,
                documentation,
                example);
    }
}
