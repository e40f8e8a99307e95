package io.tidemark.pipeline.base.config;

import java.time.Duration;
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
}
