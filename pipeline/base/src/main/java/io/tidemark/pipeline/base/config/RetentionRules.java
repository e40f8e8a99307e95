package io.tidemark.pipeline.base.config;

import io.tidemark.pipeline.base.config.declaration.Setting;
import io.tidemark.pipeline.base.config.declaration.Setting.Disclosure;
import io.tidemark.pipeline.base.config.declaration.SettingType;
import io.tidemark.pipeline.base.config.declaration.SettingValues;
import io.tidemark.pipeline.base.config.declaration.WholeNumber;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Which backups and which WAL are kept: {@code cluster.<name>.retention} or {@code repository.<name>.retention}. A rule that is not set is null. If no rule is set,
 * nothing is ever removed.
 *
 * @param last how many of the newest backups are kept
 * @param daily for how many days the newest backup of the day is kept; weekly, monthly and yearly work in the same way
 * @param within all backups are kept that are at most so much older than the newest one
 * @param window every moment of the last so many days stays recoverable
 * @param grace for how long a removal can be undone
 */
public record RetentionRules(
        @Nullable Integer last,
        @Nullable Integer daily,
        @Nullable Integer weekly,
        @Nullable Integer monthly,
        @Nullable Integer yearly,
        @Nullable Duration within,
        @Nullable Duration window,
        Duration grace) {
    static final Setting<Integer> LAST = count(
            "keep-last",
            "How many of the newest backups are kept. A backup is kept if at least one rule of `retention` keeps it, and the newest"
                    + " backup is always kept. Without any rule nothing is ever removed.",
            "7");

    static final Setting<Integer> DAILY = count(
            "keep-daily",
            "For how many days the newest backup of the day is kept. Days without a backup do not count. Days begin and end in"
                    + " cluster.<name>.time-zone.",
            "7");

    static final Setting<Integer> WEEKLY = count(
            "keep-weekly",
            "For how many weeks the newest backup of the week is kept. Weeks begin on Monday (ISO 8601).",
            "4");

    static final Setting<Integer> MONTHLY =
            count("keep-monthly", "For how many months the newest backup of the month is kept.", "12");

    static final Setting<Integer> YEARLY =
            count("keep-yearly", "For how many years the newest backup of the year is kept.", "3");

    static final Setting<Duration> WITHIN = new Setting<>(
            "cluster.*.retention.keep-within",
            new SettingType.Time("1h", "36500d"),
            Disclosure.OPEN,
            "Keeps all backups that were taken within this time before the newest one.",
            "14d");

    static final Setting<Duration> WINDOW = new Setting<>(
            "cluster.*.retention.window",
            new SettingType.Time("0s", "36500d"),
            Disclosure.OPEN,
            "How far back every moment can be recovered. The WAL of this time is kept, and the backup from which its recovery"
                    + " begins. If no keep-… rule is set, all backups of this time are kept too. Without a window, all WAL since the oldest"
                    + " kept backup is kept. Backups that are older than the window keep only the WAL that they need themselves.",
            "14d");

    static final Setting<Duration> GRACE = new Setting<>(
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

    /** The default: everything is kept. */
    public static final RetentionRules NONE =
            new RetentionRules(null, null, null, null, null, null, null, Duration.ofDays(7));

    /** Returns a repository's own rules with the grace period of these; if it has none, returns these. */
    public RetentionRules replacedBy(RetentionRules own) {
        return own.isPolicy()
                ? new RetentionRules(
                        own.last, own.daily, own.weekly, own.monthly, own.yearly, own.within, own.window, grace)
                : this;
    }

    /** Returns whether any rule says which backups are kept. */
    public boolean choosesBackups() {
        return last != null || daily != null || weekly != null || monthly != null || yearly != null || within != null;
    }

    /** Returns whether anything may be removed at all. */
    public boolean isPolicy() {
        return choosesBackups() || window != null;
    }

    static RetentionRules read(SettingValues values, String cluster) {
        return new RetentionRules(
                values.orNull(LAST, cluster),
                values.orNull(DAILY, cluster),
                values.orNull(WEEKLY, cluster),
                values.orNull(MONTHLY, cluster),
                values.orNull(YEARLY, cluster),
                values.orNull(WITHIN, cluster),
                values.orNull(WINDOW, cluster),
                values.required(GRACE, cluster));
    }

    static RetentionRules readOfRepository(SettingValues values, String name) {
        return new RetentionRules(
                values.orNull(ofRepository(LAST), name),
                values.orNull(ofRepository(DAILY), name),
                values.orNull(ofRepository(WEEKLY), name),
                values.orNull(ofRepository(MONTHLY), name),
                values.orNull(ofRepository(YEARLY), name),
                values.orNull(ofRepository(WITHIN), name),
                values.orNull(ofRepository(WINDOW), name),
                NONE.grace());
    }

    /** Returns the setting of a repository that replaces a rule of a cluster. */
    private static <T> Setting<T> ofRepository(Setting<T> rule) {
        String name = rule.pattern().substring("cluster.*.".length());
        return new Setting<>(
                "repository.*." + name,
                rule.type(),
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
                Disclosure.OPEN,
                documentation,
                example);
    }
}
