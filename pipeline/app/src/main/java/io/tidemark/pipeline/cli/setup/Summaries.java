package io.tidemark.pipeline.cli.setup;

import io.tidemark.pipeline.base.config.BackupDefaults;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.hint.ShownCommand;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.setup.ArchiveSettings;
import io.tidemark.pipeline.setup.LocalServer;
import java.util.Map;

/** How {@code setup} offers and sets up incremental backups that read only the blocks in PostgreSQL's WAL summaries. */
final class Summaries {
    /** The offer is a further answer to the last question. A new question would take the answers that a script types ahead. */
    static final String ANSWER = "summaries";

    private static final String KEY = BackupDefaults.CHANGES.key();

    private Summaries() {}

    /** Returns whether the configuration says nothing about summaries. */
    static boolean isUndecided(CommandContext context) {
        return context.effective().lines().stream()
                .noneMatch(line -> line.key().equals(KEY) && line.origin().isGiven());
    }

    /** @param how tells the user how to accept */
    static void offer(CommandContext context, String how) {
        SetupSteps.line(context, "offer", how + ", and incremental backups read only the pages that have changed.");
        SetupSteps.line(context, "", "They then do not notice if other pages are damaged on the server's disk.");
    }

    /** Returns the server's settings to change for archiving and for summaries. Fails unless backups can use the summaries. */
    static Map<String, String> changes(
            CommandContext context, LocalServer server, ArchiveSettings settings, String archiveCommand) {
        settings.againstSummaries(server).ifPresent(why -> {
            throw new UsageError("--summaries: " + why, "leave out --summaries; you can add it in a later run");
        });
        if (context.configuration().backup().changes() != BackupDefaults.Changes.SUMMARIES) {
            throw new UsageError(
                    "--summaries needs " + KEY + ": summaries, and setup leaves this setting as it is",
                    "run " + ShownCommand.of("config", "set", "backup.changes=summaries")
                            + " first, or leave out --summaries");
        }
        Map<String, String> changes = settings.changes(archiveCommand);
        changes.putAll(settings.changesForSummaries());
        return changes;
    }
}
