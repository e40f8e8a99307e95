package io.tidemark.pipeline.base.config.declaration;

import java.util.Optional;

/** Any text of a form. */
public record Words(String expected, String form) implements SettingType<String> {
    @Override
    public Optional<String> parse(String text) {
        return Optional.of(text).filter(given -> given.matches(form) && given.indexOf('\0') < 0);
    }
}
