package io.tidemark.pipeline.base.config.declaration;

import io.tidemark.pipeline.base.config.Advice;
import io.tidemark.pipeline.base.config.Concern;
import io.tidemark.pipeline.base.config.NearestWord;
import io.tidemark.pipeline.base.config.declaration.Setting.Disclosure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The settings below {@code cluster.<name>.check} and {@code cluster.<name>.objectives}. */
public final class CheckSettings {
    public static final Setting<String> SILENCE = new Setting<>(
            "cluster.*.check.silence.#",
            new SilencedName(),
            null,
            Disclosure.OPEN,
            "Advice and warnings to leave out, by the name that `check` prints in brackets. Failures and most warnings cannot be silenced.",
            "plain-wal");

    public static final Setting<Duration> MAX_KEY_AGE = new Setting<>(
            "cluster.*.check.max-key-age",
            new SettingType.Time("1d", "3650d"),
            null,
            Disclosure.OPEN,
            "How long pg_tde may use one principal key before `check` advises a rotation. Without it, keys may have any age.",
            "365d");

    public static final Setting<Duration> RPO = new Setting<>(
            "cluster.*.objectives.rpo",
            new SettingType.Time("1s", "365d"),
            null,
            Disclosure.OPEN,
            "How old a commit may be that no required repository has yet. An idle server always meets it.",
            "5m");

    public static final Setting<Duration> RTO = new Setting<>(
            "cluster.*.objectives.rto",
            new SettingType.Time("1s", "365d"),
            null,
            Disclosure.OPEN,
            "How long a restore of the latest state may take, judged by the last rehearsal and the WAL since the newest backup.",
            "2h");

    static final List<Setting<?>> ALL = List.of(SILENCE, MAX_KEY_AGE, RPO, RTO);

    private CheckSettings() {}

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
