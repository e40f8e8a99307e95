package io.tidemark.pipeline.cli.repository;

import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.DurationOption;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.console.Console.Weight;
import io.tidemark.pipeline.cli.console.Output;
import io.tidemark.pipeline.cli.text.AsOfOption;
import io.tidemark.pipeline.cli.text.ProgressLine;
import io.tidemark.pipeline.maintenance.copy.Share;
import io.tidemark.pipeline.maintenance.verify.VerifyOperation;
import io.tidemark.pipeline.maintenance.verify.VerifyOperation.Verified;
import io.tidemark.pipeline.maintenance.verify.VerifyRequest;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.runtime.report.Printable;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code verify}: reads back everything that restores need. */
@Command(
        name = "verify",
        header = "Reads backups and WAL back, and finds corruption.",
        description =
                "Reads back everything that the kept backups and the WAL after them need, and checks every byte and every WAL"
                        + " record. It says which backups and times are lost, and exits with 4 if anything is damaged. The repository"
                        + " remembers the damage, so that check, info, restore, backup and expire know of it.",
        footer = {
            "tidemark verify",
            "tidemark verify --max-time 30m    begins with the least recently verified objects",
            "tidemark verify --shard 1/4       one of four machines",
            "tidemark verify --repair          replaces damaged objects from another repository"
        })
public final class VerifyCommand implements Verb {
    @Option(names = "--repository", paramLabel = "NAME", description = "Only this repository; may be repeated.")
    List<String> chosen = List.of();

    @Option(
            names = "--backup",
            paramLabel = "LABEL",
            description = "Only this backup, with the WAL that makes it consistent.")
    @Nullable
    String backup;

    @Option(
            names = "--max-time",
            paramLabel = "TIME",
            description = "Stop after about this time, such as 30m or 2h. The next run continues with the rest.")
    @Nullable
    String maxTime;

    @Option(
            names = "--new",
            description = "Only what no verification has read yet, as the service does after each scheduled backup.")
    boolean onlyNew;

    @Option(
            names = "--deep",
            description =
                    "Also compute the digest of every page and the SHA-256 of every object again. This takes about twice as long.")
    boolean deep;

    @Option(
            names = "--quick",
            description =
                    "Only check that nothing is missing and that no stored byte has changed. This does not count as a verification.")
    boolean quick;

    @Option(names = "--shard", paramLabel = "I/N", description = "Only this one of N shares of the packs and the WAL.")
    @Nullable
    String shard;

    @Option(
            names = "--repair",
            description =
                    "Replace damaged objects with good copies from the other repositories. Nothing is overwritten.")
    boolean repair;

    @Mixin
    AsOfOption asOf = new AsOfOption();

    @Option(names = "--json", description = "Print one line of JSON for each repository.")
    boolean json;

    @Override
    public String whatIsLeft() {
        return ": the damage that was found so far is recorded";
    }

    @Override
    public ExitCode run(CommandContext context) {
        if (backup != null && !BackupLabel.isValid(backup)) {
            throw new UsageError("not a backup label: \"" + Printable.of(backup) + "\"", "`tidemark info` lists them");
        }
        if (quick && (deep || maxTime != null)) {
            throw new UsageError(
                    "--quick cannot be used with "
                            + (deep ? "--deep" : "--max-time, because it does not record what it has read"),
                    "leave one of them out");
        }
        VerifyOperation.Options options = new VerifyOperation.Options(
                backup == null ? null : new BackupLabel(backup),
                onlyNew ? VerifyOperation.Options.EVER : null,
                maxTime == null ? null : DurationOption.read("--max-time", maxTime),
                shard == null ? Share.WHOLE : CopyCommand.share(shard),
                repair ? VerifyOperation.Repairing.YES : VerifyOperation.Repairing.NO,
                deep ? VerifyRequest.Digests.ALL : quick ? VerifyRequest.Digests.NONE : VerifyRequest.Digests.SAMPLED);
        List<RepositorySettings> repositories = context.configuration().repositories(asOf.apply(context, chosen));
        if (repair && context.site().asOf().isPresent()) {
            throw new UsageError(
                    "--repair cannot be used with --repository-as-of: an earlier state of a bucket can only be read");
        }
        VerifyOperation operation = new VerifyOperation(context.site(), context.cluster());
        ProgressLine progress = new ProgressLine(
                "verify", context.console(), context.clock(), context.site().cpu());
        List<Verified> all = progress.shownDuring(() -> operation.run(repositories, options, progress));
        RuntimeException fault = VerifyOperation.fault(all);
        boolean isRoutine = fault == null
                && all.stream()
                        .flatMap(one -> one.systems().stream())
                        .allMatch(system -> system.repaired().isEmpty());
        Output out = json
                ? context.console().out()
                : context.console().report(isRoutine ? Weight.GOOD : Weight.NEEDS_A_PERSON);
        all.forEach(
                json
                        ? one -> out.json(VerifyText.json(one))
                        : one -> VerifyText.lines(one).forEach(out::println));
        if (fault != null) {
            throw fault;
        }
        return ExitCode.DONE;
    }
}
