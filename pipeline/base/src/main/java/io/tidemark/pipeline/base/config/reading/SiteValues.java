package io.tidemark.pipeline.base.config.reading;

import io.tidemark.pipeline.base.config.NotifyRules;
import io.tidemark.pipeline.base.config.ProxySettings;
import io.tidemark.pipeline.base.config.SecretReference;
import io.tidemark.pipeline.base.config.declaration.SiteSettings;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Builds the records for {@code proxy.*} and {@code notify.*}. */
record SiteValues(GivenValues values) {
    /** Returns null if no proxy is configured. */
    @Nullable
    ProxySettings proxy() {
        URI url = values.orNull(SiteSettings.PROXY_URL);
        String user = values.orNull(SiteSettings.PROXY_USER);
        SecretReference password = values.orNull(SiteSettings.PROXY_PASSWORD);
        List<String> exceptions = new ArrayList<>();
        String list = SiteSettings.PROXY_EXCEPT.key("");
        for (String key : values.keys()) {
            if (key.startsWith(list)) {
                values.value(SiteSettings.PROXY_EXCEPT, key.substring(list.length()))
                        .ifPresent(exceptions::add);
            }
        }
        if ((user == null) != (password == null)) {
            values.missing(user == null ? SiteSettings.PROXY_USER.key() : SiteSettings.PROXY_PASSWORD.key(), "proxy");
        }
        if (url == null && (user != null || password != null || !exceptions.isEmpty())) {
            values.missing(SiteSettings.PROXY_URL.key(), "proxy");
        }
        return url == null ? null : new ProxySettings(url, user, password, exceptions);
    }

    NotifyRules notifications() {
        return new NotifyRules(
                values.orNull(SiteSettings.WEBHOOK),
                values.orNull(SiteSettings.PROGRAM),
                values.orNull(SiteSettings.HEARTBEAT),
                values.orNull(SiteSettings.TRUST),
                values.required(SiteSettings.PATIENCE));
    }
}
