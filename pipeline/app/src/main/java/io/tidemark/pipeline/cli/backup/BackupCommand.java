package io.tidemark.pipeline.cli.backup;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.backup.BackupOperation;
import io.tidemark.pipeline.backup.request.BackupParts;
import io.tidemark.pipeline.backup.request.BackupPlan;
import io.tidemark.pipeline.backup.source.OnlineBackup;
import io.tidemark.pipeline.base.config.BackupDefaults;
import io.tidemark.pipeline.base.config.declaration.Setting;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.hint.ShownCommand;
import io.tidemark.pipeline.base.host.TemporaryDirectory;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.console.Console.Weight;
import io.tidemark.pipeline.cli.console.Output;
import io.tidemark.pipeline.cli.repository.ExpireText;
import io.tidemark.pipeline.cli.text.ProgressLine;
import io.tidemark.pipeline.maintenance.expire.ExpireOperation;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.heads.BackupNote;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.manifest.BackupKind;
import io.tidemark.pipeline.repository.json.Json;
import io.tidemark.pipeline.runtime.cluster.OpenedRepositories;
import io.tidemark.pipeline.runtime.report.Printable;
import io.tidemark.sinks.decorator.Meter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "backup",
        header = "Takes a base backup, which is incremental and restores alone.",
        description =
                "Takes a base backup of the running server into every repository, or of a stopped data directory.",
        footer = {
            "tidemark backup                   backs up the server in cluster.<name>.connection",
            "tidemark backup --checkpoint fast --max-rate 50MiB",
            "tidemark backup --from-directory /var/lib/postgresql/17/main    a stopped server",
            "tidemark backup --dry-run         shows the plan, and checks the privileges",
        })
public final class BackupCommand implements Verb {
    @Option(
            names = "--from-directory",
            paramLabel = "DIR",
            description =
                    "Back up this data directory instead of a running server. Its server must stay stopped until the backup ends.")
    @Nullable
    Path directory;

    @Option(names = "--full", description = "Store everything again instead of building on an earlier backup.")
    boolean full;

    @Option(
            names = "--extra",
            description =
                    "Take a backup that only shortens a recovery: it counts for no rule of retention, and expires after a day.")
    boolean extra;

    @Option(
            names = "--checkpoint",
            paramLabel = "spread|fast",
            description = "How the server writes the checkpoint from which the backup begins (backup.checkpoint).")
    @Nullable
    String checkpoint;

    @Option(
            names = "--max-rate",
            paramLabel = "RATE",
            description = "How much the server may send in a second, such as 50MiB (backup.max-rate).")
    @Nullable
    String maxRate;

    @Option(
            names = "--read",
            paramLabel = "auto|files|connection",
            description = "Whether Tidemark reads the server's files or the server sends them (backup.read).")
    @Nullable
    String read;

    @Option(
            names = "--timeline",
            paramLabel = "N",
            description = "Back up this timeline, even if the repository holds a later one that branched off from it.")
    @Nullable
    String timeline;

    @Option(
            names = "--hold",
            description =
                    "Keep this backup regardless of the retention policy, until `tidemark expire --release LABEL`.")
    boolean hold;

    @Option(
            names = "--note",
            paramLabel = "TEXT",
            description = "One line of up to 200 characters that `tidemark info` and the page show with this backup.")
    @Nullable
    String note;

    @Option(
            names = "--force",
            description =
                    "Begin even if another host is marked as taking a backup of this cluster. Only for a host that is gone.")
    boolean force;

    @Option(
            names = "--despite-notice",
            description = "Back up although the cluster has left all required repositories.")
    boolean despiteNotice;

    @Option(names = "--json", description = "Print one JSON object.")
    boolean json;

    @Option(names = "--dry-run", description = "Show what would be backed up, and write nothing.")
    boolean dryRun;

    private BackupOperation.Afterwards afterwards = BackupOperation.Afterwards.EXPIRE;

    /** Returns a command with the usual options, after whose backup nothing expires. */
    public static BackupCommand keepingAll() {
        BackupCommand command = new BackupCommand();
        command.afterwards = BackupOperation.Afterwards.KEEP_ALL;
        return command;
    }

    @Override
    public String whatIsLeft() {
        return ": there is no new backup. What was stored stays in the repositories, and the next `tidemark backup` continues with it";
    }

    @Override
    public ExitCode run(CommandContext context) {
        requireFitting();
        Path source = directory == null ? null : context.workingDirectory().resolve(directory);
        try (OpenedRepositories opened = OpenedRepositories.open(
                context.site(), context.cluster(), (repository, why) -> leftOut(context, repository, why))) {

            BackupOperation backup = new BackupOperation(
                    context.site(),
                    context.cluster(),
                    opened.all(),
                    TemporaryDirectory.forLargeFiles(),
                    new BackupOperation.Options(
                            full ? BackupKind.FULL : extra ? BackupKind.EXTRA : BackupKind.INCREMENTAL,
                            null,
                            force ? BackupParts.Rivals.IGNORED : BackupParts.Rivals.RESPECTED,
                            note == null ? "" : note,
                            afterwards,
                            despiteNotice));
            OnlineBackup.Request request = asked(context.configuration().backup());
            List<String> names = opened.all().stream().map(Repository::name).toList();
            if (!dryRun) {
                ProgressLine progress = new ProgressLine(
                        "backup",
                        context.console(),
                        context.clock(),
                        context.site().cpu());
                finish(
                        context,
                        opened.all(),
                        progress.shownDuring(
                                () -> source == null ? backup.run(request, progress) : backup.run(source, progress)));
            } else if (source == null) {
                OnlineBackup.Plan plan = backup.plan(request);
                report(
                        context,
                        BackupJson.of(plan, names),
                        BackupReport.withExcluded(BackupReport.text(plan, names), context.cluster()),
                        context.console().text());
            } else {
                BackupPlan plan = backup.plan(source);
                report(
                        context,
                        BackupJson.of(plan, names),
                        BackupReport.withExcluded(BackupReport.text(plan, names), context.cluster()),
                        context.console().text());
            }
            return ExitCode.DONE;
        }
    }

    private static void leftOut(CommandContext context, String repository, Throwable why) {
        context.console()
                .err()
                .println("WARNING: repository \"" + repository + "\" is left out: "
                        + Printable.of(String.valueOf(why.getMessage())));
    }

    private static void requireNote(String text) {
        int length = text.codePointCount(0, text.length());
        if (text.isBlank() || length > BackupNote.MOST_CHARACTERS) {
            throw new UsageError("--note " + (text.isBlank() ? "is empty" : "has " + length + " characters")
                    + ", expected 1 to " + BackupNote.MOST_CHARACTERS);
        }
        if (!Printable.of(text).equals(text)) {
            throw new UsageError(
                    "--note has a line break or another control character", "write it as one line of text");
        }
        // Java puts this character in place of bytes that it cannot decode.
        if (text.indexOf(0xfffd) >= 0) {
            throw new UsageError(
                    "--note is not text in the encoding of this locale", "set LC_ALL=C.UTF-8, or use only ASCII");
        }
    }

    private void requireFitting() {
        if (full && extra) {
            throw new UsageError("--extra cannot be used with --full: an extra backup is always incremental");
        }
        if (note != null) {
            requireNote(note);
        }
        if (directory != null && (checkpoint != null || maxRate != null || timeline != null || read != null)) {
            throw new UsageError(
                    "--checkpoint, --max-rate, --read and --timeline are for a running server, and have no effect with --from-directory");
        }
    }

    private void finish(CommandContext context, List<Repository> opened, BackupOperation.Finished finished) {
        BackupLabel label = finished.result().header().label();
        if (hold) {
            try {
                opened.forEach(
                        repository -> new ExpireOperation(context.site(), context.cluster()).hold(repository, label));
            } catch (RuntimeException why) {
                throw new StoreFailed(
                        "backup " + label + " is stored, but could not be held: " + why.getMessage(),
                        "try again: " + ShownCommand.of("expire", "--hold", label),
                        why);
            }
        }
        List<String> text = BackupReport.withExcluded(BackupReport.text(finished.result()), context.cluster());
        text.addAll(ExpireText.lines(finished.expiry()));
        TidemarkException fault = finished.fault();
        boolean good = fault == null
                && finished.result().dropped().isEmpty()
                && finished.expiry().stream().noneMatch(ExpireText::needsAPerson);
        report(
                context,
                new Result(
                        BackupJson.of(finished.result()),
                        hold,
                        ExpireText.json(finished.expiry()),
                        context.site().requests()),
                text,
                context.console().report(good ? Weight.GOOD : Weight.NEEDS_A_PERSON));
        if (fault != null) {
            throw fault;
        }
    }

    private record Result(
            @Json.Inline BackupJson.Taken backup,
            boolean held,
            List<Record> expiry,
            Map<String, Map<String, Meter.Traffic>> requests) {}

    private static TimelineId timeline(String text) {
        if (!text.matches("[1-9][0-9]{0,9}") || Long.parseLong(text) > 0xFFFFFFFFL) {
            throw new UsageError("--timeline '" + text + "', expected a number, as in pg_controldata's output");
        }
        return TimelineId.of(Long.parseLong(text));
    }

    private OnlineBackup.Request asked(BackupDefaults configured) {
        Long rate = configured.maxRateBytes();
        if (maxRate != null) {
            rate = option("--max-rate", BackupDefaults.MAX_RATE, maxRate);
        }
        BackupDefaults asked = new BackupDefaults(
                checkpoint == null
                        ? configured.checkpoint()
                        : option("--checkpoint", BackupDefaults.CHECKPOINT, checkpoint),
                rate,
                configured.archiveTimeout(),
                read == null ? configured.reading() : option("--read", BackupDefaults.READ, read),
                configured.changes(),
                configured.format());
        return BackupOperation.request(asked, timeline == null ? null : timeline(timeline));
    }

    private void report(CommandContext context, Record result, List<String> text, Output lines) {
        if (json) {
            context.console().out().json(result);
        } else {
            text.forEach(lines::println);
        }
    }

    private static <T> T option(String option, Setting<T> setting, String text) {
        return setting.type()
                .parse(text)
                .orElseThrow(() -> new UsageError(
                        option + " '" + text + "', expected " + setting.type().expected()));
    }
}
