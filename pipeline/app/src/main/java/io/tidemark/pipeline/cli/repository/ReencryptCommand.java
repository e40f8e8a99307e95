package io.tidemark.pipeline.cli.repository;

import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.config.EffectiveConfiguration;
import io.tidemark.pipeline.base.config.reading.ConfigurationReader;
import io.tidemark.pipeline.base.event.Plural;
import io.tidemark.pipeline.base.failure.Busy;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.hint.ClusterHints;
import io.tidemark.pipeline.base.hint.OwnCommand;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.console.Output;
import io.tidemark.pipeline.cli.keys.KeysCommand;
import io.tidemark.pipeline.cli.keys.RecoverySheet;
import io.tidemark.pipeline.cli.text.Amounts;
import io.tidemark.pipeline.cli.text.ProgressLine;
import io.tidemark.pipeline.maintenance.init.Initialise.RecoveryKey;
import io.tidemark.pipeline.maintenance.reencrypt.ReencryptOperation;
import io.tidemark.pipeline.maintenance.reencrypt.ReencryptionReport;
import io.tidemark.pipeline.maintenance.reencrypt.ReencryptionReport.State;
import io.tidemark.pipeline.maintenance.reencrypt.ReencryptionRequest;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.json.Json;
import io.tidemark.pipeline.runtime.Occasion;
import io.tidemark.pipeline.runtime.Site;
import io.tidemark.pipeline.runtime.report.Printable;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The command {@code reencrypt}: copies a repository, or one of its backups, into a new one with other keys. */
@Command(
        name = "reencrypt",
        header = "Copies the whole history, or one backup, into a repository with new keys.",
        description =
                "Copies all backups and WAL into the empty repositories of a second configuration, with a new root and keyset. It"
                        + " only adds a notice to the old repository, at the end, and continues where it stopped. The new one cannot be used before"
                        + " --finish. After that, the command compares both, and says whether the old one may be deleted.",
        footer = {
            "tidemark reencrypt --to-config new.yaml             while production archives",
            "tidemark reencrypt --to-config new.yaml --finish    when archiving is stopped",
            "tidemark reencrypt --to-config tape.yaml --backup 20261224T023000Z-50d1c6"
        })
public final class ReencryptCommand implements Verb {
    private static final int SHOWN = 20;

    @Spec
    CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--to-config",
            paramLabel = "FILE",
            required = true,
            description =
                    "The configuration with the new repositories and keys. --set and TIDEMARK_ variables do not change it.")
    String toConfig = "";

    @Option(
            names = "--finish",
            description = "Copy the rest, and make the new repository usable. Stop all archivers and receivers first.")
    boolean finish;

    @Option(
            names = "--backup",
            paramLabel = "LABEL",
            description = "Export only this backup, with its own WAL and key files.")
    @Nullable
    String backup;

    @Option(
            names = "--from",
            paramLabel = "REPOSITORY",
            description = "The old repository to read. Default: the first required one.")
    @Nullable
    String from;

    @Option(
            names = "--not-stolen",
            paramLabel = "RECIPIENT",
            description = "Allow this recipient of the old repository in the new one; may be repeated.")
    List<String> notStolen = List.of();

    @Option(
            names = "--accept-damage",
            description = "With --finish: give up what cannot be read, and the backups that need it.")
    boolean acceptDamage;

    @Option(names = "--create-keys", description = "Create the new keys that their servers do not have yet.")
    boolean createKeys;

    @Option(
            names = "--without-recovery-key",
            description = "Continue although the new configuration has no recovery key.")
    boolean withoutRecoveryKey;

    @Option(names = "--json", description = "Print one JSON object.")
    boolean json;

    @Override
    public String whatIsLeft() {
        return ": what was re-encrypted stays, and the same command continues with the rest";
    }

    @Override
    public ExitCode run(CommandContext context) {
        ReencryptionRequest request = request();
        Site site = context.site();
        EffectiveConfiguration next =
                ConfigurationReader.read(toConfig, List.of(), Map.of(), context.workingDirectory());
        Site newSite = site.forFile(next, Occasion.COMMAND, site.events());
        try {
            if (createKeys) {
                KeysCommand.createMissingKeys(context.with(newSite));
            }
            ProgressLine progress = new ProgressLine("reencrypt", context.console(), context.clock(), site.cpu());
            ReencryptOperation.Result result = progress.shownDuring(
                    () -> new ReencryptOperation(site, context.cluster(), newSite).run(request, progress));
            ReencryptionReport report = result.report();
            if (json) {
                context.console().out().json(new Result(result, RecoverySheet.json(report.sheet())));
            } else {
                print(context, result, newSite);
            }
            return ended(report);
        } finally {
            newSite.close();
        }
    }

    private ReencryptionRequest request() {
        if (toConfig.isEmpty()) {
            throw new UsageError("--to-config is empty: expected the new configuration file");
        }
        if (acceptDamage && (!finish || backup != null)) {
            throw new UsageError("--accept-damage is only for --finish of the whole history");
        }
        try {
            return new ReencryptionRequest(
                    from,
                    backup == null ? null : new BackupLabel(backup),
                    finish,
                    acceptDamage,
                    notStolen,
                    withoutRecoveryKey ? RecoveryKey.WAIVED : RecoveryKey.REQUIRED);
        } catch (IllegalArgumentException wrong) {
            throw new UsageError("--backup: " + wrong.getMessage(), "`tidemark info` lists the labels", wrong);
        }
    }

    private void print(CommandContext context, ReencryptOperation.Result result, Site newSite) {
        ReencryptionReport report = result.report();
        ReencryptionReport.Export export = report.export();
        Output out = context.console().verbatim().out();
        out.println(
                switch (report.state()) {
                    case UNFINISHED, STILL_WRITTEN -> "NOT FINISHED: the new repository cannot be used yet";
                    case FINISHED, WRITTEN_LATER ->
                        "finished: the new repository can be used; do NOT delete the old one yet";
                    case REPLACED ->
                        "compared: the new repository has all that "
                                + (report.problemCount() > 0 ? "can be read in the old one" : "the old one has")
                                + ", and a full backup of its own";
                    case EXPORTED ->
                        requireNonNull(export).needs().isEmpty()
                                ? "exported: the backup restores from the new repository alone"
                                : "exported: the backup does NOT restore without pg_tde's principal key "
                                        + Printable.of(String.join(", ", export.needs()));
                });
        out.println("  from          " + Printable.of(report.from()));
        out.println("  to            " + Printable.of(report.to()));
        out.println("  this run      " + Plural.of(report.objects(), "object") + ", " + Amounts.size(report.bytes())
                + ", " + Plural.of(report.backups().size(), "backup"));
        report.leftOut().stream().limit(SHOWN).forEach(line -> out.println("  left out      " + Printable.of(line)));
        report.onlyElsewhere().forEach(line -> out.println("  NOT INCLUDED  " + Printable.of(line)));
        report.problems().stream().limit(SHOWN).forEach(line -> out.println("  NOT COPIED    " + Printable.of(line)));
        if (report.problemCount() > SHOWN) {
            out.println("  NOT COPIED    " + (report.problemCount() - SHOWN) + " more; --json lists them");
        }
        result.withoutNotice()
                .forEach(why -> out.println("  NO NOTICE     " + Printable.of(why)
                        + "; an old sheet restores its old data without a warning"));
        if (export != null) {
            out.println();
            RecoverySheet.ofExport(report.sheet(), export, newSite.effective()).forEach(out::println);
        } else if (report.state() == State.FINISHED) {
            out.println();
            RecoverySheet.print(report.sheet(), context.with(newSite));
            RecoverySheet.rootLines(report.sheet()).forEach(out::println);
        }
        if (result.otherClusters().isEmpty() || report.state() == State.UNFINISHED) {
            next(report, newSite.hints(context.cluster().name())).forEach(out::println);
        }
        for (String other : result.otherClusters()) {
            out.println();
            out.println("Cluster " + other
                    + " is NOT RE-ENCRYPTED yet. Keep the old configuration, repository and keys until it is.");
            out.println(
                    (newSite.configuration().clusters().containsKey(other)
                            ? "Run:"
                            : "Add it to the new configuration, and run:"));
            out.println("  " + typed().offer(List.of(new OwnCommand.Option("--cluster", other))));
        }
    }

    private OwnCommand typed() {
        return new OwnCommand(spec.root().commandLine().getParseResult().originalArgs());
    }

    private List<String> next(ReencryptionReport report, ClusterHints ofNew) {

        return switch (report.state()) {
            case UNFINISHED ->
                report.problemCount() > 0
                        ? List.of()
                        : List.of(
                                "",
                                "Next, stop archiving, receivers and services on all nodes. WAL then waits in pg_wal. Then run:",
                                "  " + typed().offer(List.of(new OwnCommand.Option("--finish", null))));
            case FINISHED ->
                List.of(
                        "",
                        "1. Keep a copy of the old configuration. Give all nodes the new one, and let them archive again.",
                        ofNew.in("2. Take a full backup: `tidemark backup --full`"),
                        "3. Run this command again, with that copy as --config. It says whether the old repository may go.");
            case REPLACED ->
                List.of(
                        "",
                        ofNew.in("When `tidemark verify` has passed, you may delete ") + Printable.of(report.from())
                                + ".",
                        report.onlyElsewhere().isEmpty()
                                ? "Then destroy the keys that only the old repository has used, once each cluster that shares them has got this far."
                                : "Keep the repositories that are NOT INCLUDED, and their keys, while you need their history.",
                        "A node that has written nothing cannot be seen here: check that each standby has the new configuration.");
            case STILL_WRITTEN, WRITTEN_LATER, EXPORTED -> List.of();
        };
    }

    private ExitCode ended(ReencryptionReport report) {
        String writer = report.nodes().isEmpty() ? "a receiver or a job" : "node " + String.join(", ", report.nodes());
        if (report.state() == State.STILL_WRITTEN) {
            throw new Busy(
                    writer + " still writes to the old repository",
                    "stop archiving, receivers and services on all nodes, and run this command again");
        }
        if (report.state() == State.WRITTEN_LATER) {
            throw new Busy(
                    "the new repository lacked what " + writer + " has written to the old one; that is copied now",
                    "give all nodes the new configuration, and run this command again");
        }
        if (report.problemCount() > 0) {
            throw new IntegrityFailed(
                    Plural.of(report.problemCount(), "object is", "objects are")
                            + " damaged, or depend on damage; everything else is re-encrypted",
                    acceptDamage
                            ? "the new repository lacks them, as you have accepted"
                            : "if another repository has them, run `tidemark verify --repair`, and then this command again"
                                    + (backup == null ? ". --finish --accept-damage gives them up" : ""));
        }
        return ExitCode.DONE;
    }

    private record Result(@Json.Inline ReencryptOperation.Result result, Record sheet) {}
}
