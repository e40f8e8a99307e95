package io.tidemark.pipeline.base.config;

import io.tidemark.pipeline.base.config.declaration.Setting;
import io.tidemark.pipeline.base.config.declaration.Setting.Disclosure;
import io.tidemark.pipeline.base.config.declaration.SettingType;
import io.tidemark.pipeline.base.config.declaration.SettingValues;
import io.tidemark.pipeline.base.config.declaration.WholeNumber;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * By what a cluster is judged: {@code cluster.<name>.check} and {@code cluster.<name>.objectives}.
 *
 * @param silenced the names of {@link Advice} and of {@link Concern}s
 * @param maxKeyAge how long pg_tde may use one principal key; null for no limit
 * @param rpo null if none is stated, as is {@code rto}
 * @param extraPercent how much of the time extra backups may take
 */
public record CheckRules(
        Set<String> silenced,
        @Nullable Duration maxKeyAge,
        @Nullable Duration rpo,
        @Nullable Duration rto,
        int extraPercent) {
    static final Setting<String> SILENCE = new Setting<>(
            "cluster.*.check.silence.#",
            new SilencedName(),
            Disclosure.OPEN,
            "Advice and warnings to leave out, by the name that `check` prints in brackets. Failures and most warnings cannot be silenced.",
            "plain-wal");

    static final Setting<Duration> MAX_KEY_AGE = new Setting<>(
            "cluster.*.check.max-key-age",
            new SettingType.Time("1d", "3650d"),
            Disclosure.OPEN,
            "How long pg_tde may use one principal key before `check` advises a rotation. Without it, keys may have any age.",
            "365d");

    static final Setting<Duration> RPO = new Setting<>(
            "cluster.*.objectives.rpo",
            new SettingType.Time("1s", "365d"),
            Disclosure.OPEN,
            "How old a commit may be that no required repository has yet. An idle server always meets it.",
            "5m");

    static final Setting<Duration> RTO = new Setting<>(
            "cluster.*.objectives.rto",
            new SettingType.Time("1s", "365d"),
            Disclosure.OPEN,
            "How long a restore of the latest state may take, judged by the last rehearsal and the WAL since the newest backup."
                    + " The service takes an extra backup before that WAL would break it.",
            "2h");

    static final Setting<Integer> EXTRA_PERCENT = new Setting<>(
            "cluster.*.objectives.extra-backups-percent",
            new WholeNumber(0, 100, null),
            "10",
            Disclosure.OPEN,
            "How much of the time the extra backups for cluster.<name>.objectives.rto may take. With 0, the service takes none.",
            "25");

    static final List<Setting<?>> ALL = List.of(SILENCE, MAX_KEY_AGE, RPO, RTO, EXTRA_PERCENT);

    /** The defaults. */
    public static final CheckRules STANDARD = new CheckRules(Set.of(), null, null, null, 10);

    public CheckRules {
        silenced = Set.copyOf(silenced);
    }

    static CheckRules read(SettingValues values, String cluster) {
        return new CheckRules(
                Set.copyOf(values.listed(SILENCE, cluster)),
                values.orNull(MAX_KEY_AGE, cluster),
                values.orNull(RPO, cluster),
                values.orNull(RTO, cluster),
                values.required(EXTRA_PERCENT, cluster));
    }

    private record SilencedName() implements SettingType<String> {
        @Override
        public Optional<String> parse(String text) {
            return Optional.of(text).filter(names()::contains);
        }

        @Override
        public String expected() {
            return "one of " + String.join(", ", names());
        }

        @Override
        public String advice(String text) {
            return NearestWord.of(text, names())
                    .map(nearest -> "; did you mean " + nearest + "?")
                    .orElse("");
        }

        private static List<String> names() {
            List<String> names = new ArrayList<>();
            for (Advice advice : Advice.values()) {
                names.add(advice.toString());
            }
            for (Concern concern : Concern.values()) {
                if (concern.canBeSilenced()) {
                    names.add(concern.toString());
                }
            }
            return names;
        }
    }
}
