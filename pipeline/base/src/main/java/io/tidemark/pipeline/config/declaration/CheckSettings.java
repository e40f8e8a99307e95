package io.tidemark.pipeline.config.declaration;

import io.tidemark.pipeline.config.Advice;
import io.tidemark.pipeline.config.NearestWord;
import io.tidemark.pipeline.config.declaration.Setting.Disclosure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The settings below {@code cluster.<name>.check}. */
public final class CheckSettings {
    public static final Setting<Advice> SILENCE = new Setting<>(
            "cluster.*.check.silence.#",
            new AdviceName(),
            null,
            Disclosure.OPEN,
            "Advice that `check` leaves out, by the name that it prints in brackets. Warnings and failures cannot be silenced.",
            "plain-wal");

    public static final Setting<Duration> MAX_KEY_AGE = new Setting<>(
            "cluster.*.check.max-key-age",
            new SettingType.Time("1d", "3650d"),
            null,
            Disclosure.OPEN,
            "How long pg_tde may use one principal key before `check` advises a rotation. Without it, keys may have any age.",
            "365d");

    static final List<Setting<?>> ALL = List.of(SILENCE, MAX_KEY_AGE);

    private CheckSettings() {}

    private record AdviceName() implements SettingType<Advice> {
        @Override
        public Optional<Advice> parse(String text) {
            int index = names().indexOf(text);
            return index < 0 ? Optional.empty() : Optional.of(Advice.values()[index]);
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
            return names;
        }
    }
}
