package io.tidemark.pipeline.base.config.declaration;

import java.time.DateTimeException;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Optional;

/**
 * UTC, or a region of the tz database. Abbreviations such as CET are refused: they do not say in which region's summer time
 * they are meant.
 */
public record ZoneName() implements SettingType<ZoneId> {
    @Override
    public Optional<ZoneId> parse(String text) {
        if (text.equals("UTC")) {
            // Most configurations use UTC. For them, the rules of all regions are not loaded, which would cost time
            // for each WAL segment.
            return Optional.of(ZoneOffset.UTC);
        }
        try {
            return text.indexOf('/') > 0 ? Optional.of(ZoneId.of(text)) : Optional.empty();
        } catch (DateTimeException e) {
            return Optional.empty();
        }
    }

    @Override
    public String expected() {
        return "UTC, or a region such as Europe/Berlin";
    }
}
