package io.tidemark.pipeline.config.declaration;

import io.tidemark.pipeline.config.declaration.Setting.Disclosure;

/** Declares {@code cluster.<name>.backup.exclude}, by which a restore also judges the paths in a manifest. */
public final class ScheduleSettings {
    public static final Setting<String> EXCLUDE = new Setting<>(
            "cluster.*.backup.exclude.#",
            new ExcludedPath(),
            Disclosure.OPEN,
            "A file or a directory that backups leave out, relative to the data directory. A directory is restored empty. Paths that PostgreSQL or pg_tde needs are refused.",
            "log");

    private ScheduleSettings() {}
}
