package io.tidemark.pipeline.base.config.declaration;

import io.tidemark.pipeline.base.config.BackupDefaults;
import io.tidemark.pipeline.base.config.declaration.Setting.Disclosure;
import java.util.List;

/** The settings that say how a backup reads a server, and finds what has changed. */
final class ReadingSettings {
    static final Setting<BackupDefaults.Reading> READ = new Setting<>(
            "backup.read",
            new Choice<>(List.of(
                    new Choice.Word<>("auto", BackupDefaults.Reading.AUTO),
                    new Choice.Word<>("files", BackupDefaults.Reading.FILES),
                    new Choice.Word<>("connection", BackupDefaults.Reading.CONNECTION))),
            "auto",
            Disclosure.OPEN,
            "Who reads the data of a running server. `files`: Tidemark reads the data directory with several workers, which is faster and"
                    + " puts less load on the server. For this it must run on the server's host as the owner of the files, with a role that may call"
                    + " pg_backup_start. `connection`: the server sends the data. `auto`: `files` if that is possible and backup.max-rate is not set.",
            "auto");

    static final Setting<BackupDefaults.Changes> CHANGES = new Setting<>(
            "backup.changes",
            new Choice<>(List.of(
                    new Choice.Word<>("compare", BackupDefaults.Changes.COMPARE),
                    new Choice.Word<>("summaries", BackupDefaults.Changes.SUMMARIES))),
            "compare",
            Disclosure.OPEN,
            "How an incremental backup finds the pages that have changed. `compare`: it reads each file that was written, and compares all its pages."
                    + " `summaries`: it reads only the blocks that the server's WAL summaries name. That needs PostgreSQL 17 or later with summarize_wal, and a backup"
                    + " that reads the server's files. In any doubt the backup compares, and says why.",
            "summaries");

    static final Setting<Integer> FORMAT = new Setting<>(
            "backup.format",
            new WholeNumber(1, 2, null),
            "1",
            Disclosure.OPEN,
            "The format of new backups. `2` compares pages by a faster MAC, and saves much processor time. Versions of Tidemark that do not know"
                    + " this setting refuse such backups, so update all hosts of the cluster first.",
            "2");

    private ReadingSettings() {}
}
