package io.tidemark.pipeline.base.config;

import io.tidemark.pipeline.base.config.declaration.Choice;
import io.tidemark.pipeline.base.config.declaration.SettingType;
import java.util.Optional;

/** An address to listen on, or {@code off}. */
record MetricsAddressText() implements SettingType<MetricsAddress> {
    @Override
    public Optional<MetricsAddress> parse(String text) {
        return MetricsAddress.parse(plain(text));
    }

    @Override
    public String plain(String text) {
        return Choice.isNo(text) ? "off" : text;
    }

    @Override
    public String expected() {
        return "off, or a numeric address with a port, such as 127.0.0.1:9797 or [::1]:9797";
    }
}
