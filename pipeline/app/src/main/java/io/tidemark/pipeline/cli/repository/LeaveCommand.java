package io.tidemark.pipeline.cli.repository;

import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.base.hint.ShownCommand;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.console.Output;
import io.tidemark.pipeline.runtime.report.Printable;
import io.tidemark.pipeline.workflow.loss.LeaveOperation;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code leave}. */
@Command(
        name = "leave",
        header = "Marks a repository that the cluster is about to stop using.",
        description =
                "Stores an encrypted notice in a repository, with the addresses of the others. A restore by an old recovery sheet shows it, and asks. It refuses while only this repository restores some moments. Nothing is deleted.",
        footer = {"tidemark leave old --note 'moved to Frankfurt, ticket 4711'"})
public final class LeaveCommand implements Verb {
    @Parameters(paramLabel = "REPOSITORY", description = "Its name in the configuration.")
    String name = "";

    @Option(names = "--note", paramLabel = "TEXT", description = "What the person who restores should know.")
    String note = "";

    @Option(names = "--undo", description = "Remove the notice, because the cluster uses the repository again.")
    boolean undo;

    @Option(
            names = "--accept-loss",
            description = "Go on although no other repository restores some moments of this one.")
    boolean acceptLoss;

    @Override
    public ExitCode run(CommandContext context) {
        LeaveOperation operation = new LeaveOperation(context.site(), context.cluster());
        RepositorySettings repository =
                context.configuration().repositories(List.of(name)).get(0);
        Output out = context.console().out();
        if (undo) {
            operation.comeBack(repository);
            out.println("repository \"" + name + "\" has no notice now");
            return ExitCode.DONE;
        }
        LeaveOperation.Left left = operation.leave(new LeaveOperation.Request(repository, note, acceptLoss));
        out.println(Printable.of("notice      " + left.notice()));
        left.givenUp().forEach(loss -> out.println("given up    " + loss.what()));
        left.otherClusters()
                .forEach(other -> out.println("next        "
                        + ShownCommand.of("leave", name, "--cluster", other).line()
                        + "    # this cluster still uses the repository"));
        if (left.otherClusters().isEmpty()
                && context.configuration().repositories().size() > 1) {
            out.println("next        "
                    + ShownCommand.of("config", "unset", "repository." + name).line() + "    # on each node");
            out.println("then        " + ShownCommand.of("sheet").line());
        }
        return ExitCode.DONE;
    }
}
