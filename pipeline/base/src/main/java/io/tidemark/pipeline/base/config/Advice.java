package io.tidemark.pipeline.base.config;

import java.util.Locale;

/** The kinds of advice that {@code check} gives. Advice changes no exit code, and a user can silence it by its name. */
public enum Advice {
    PLAIN_WAL(Shown.ALWAYS),
    KEYS_IN_DATA_DIRECTORY(Shown.ALWAYS),
    OLD_PRINCIPAL_KEY(Shown.ALWAYS),
    UNTESTED_VERSION(Shown.ALWAYS),
    PLAIN_TABLES(Shown.ALWAYS),
    REPOSITORY_KEY_ON_HOST(Shown.ALWAYS),
    KEY_SERVER_CHANGED(Shown.ALWAYS),
    DROPPED_DATABASE(Shown.VERBOSE),
    ENFORCE_ENCRYPTION(Shown.VERBOSE),
    SWAP(Shown.VERBOSE),
    TEMPORARY_FILES(Shown.VERBOSE),
    REWIND(Shown.VERBOSE);

    private enum Shown {
        ALWAYS,
        VERBOSE
    }

    private final Shown shown;

    Advice(Shown shown) {
        this.shown = shown;
    }

    /** Returns whether the text report shows it only with {@code --verbose}. */
    public boolean isVerbose() {
        return shown == Shown.VERBOSE;
    }

    /** Returns the name in reports and in the configuration. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
