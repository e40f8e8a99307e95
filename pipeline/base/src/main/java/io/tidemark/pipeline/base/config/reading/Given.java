package io.tidemark.pipeline.base.config.reading;

import io.tidemark.pipeline.base.config.SettingOrigin;

/**
 * One value as the user wrote it, before it is checked.
 *
 * @param key with dots, {@code cluster.prod.data-directory}; items of lists have numbers, {@code keys.recipients.0.provider}
 * @param text as written; empty for {@link Form#NOTHING} and {@link Form#EMPTY_GROUP}
 */
record Given(String key, String text, Form form, SettingOrigin origin) {

    /** How the value was written. */
    enum Form {
        VALUE,
        /** {@code null}: has no effect, but the key must exist. */
        NOTHING,
        /** <code>{}</code> or {@code []}: a group without settings, for example a cluster that has only a name. */
        EMPTY_GROUP
    }

    boolean isValue() {
        return form == Form.VALUE;
    }
}
