package io.tidemark.pipeline.base.config;

import io.tidemark.pipeline.base.config.declaration.SettingType;
import java.util.Optional;

/** The five time fields of a line in a crontab. */
record CronText() implements SettingType<CronExpression> {
    @Override
    public Optional<CronExpression> parse(String text) {
        return CronExpression.parse(text);
    }

    @Override
    public String expected() {
        return "a cron expression of five fields, minute, hour, day, month and day of the week, such as 30 2 * * *";
    }
}
