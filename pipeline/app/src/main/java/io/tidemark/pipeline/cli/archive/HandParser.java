package io.tidemark.pipeline.cli.archive;

import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.cli.command.CommandWords;
import io.tidemark.pipeline.cli.command.Invocation;
import io.tidemark.pipeline.cli.console.GlobalOptions;
import io.tidemark.pipeline.cli.console.GlobalOptions.Verbosity;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the arguments of archive-push and archive-get without picocli. PostgreSQL starts these commands for each segment, and
 * to load picocli alone takes longer than to archive a segment. {@code HandParserTest} checks that picocli reads the same
 * command lines in the same way.
 */
public final class HandParser {
    private final String command;
    private final List<String> set = new ArrayList<>();
    private final List<String> positional = new ArrayList<>();
    private final List<String> repositories = new ArrayList<>();
    private @Nullable String config;
    private @Nullable String cluster;
    private @Nullable String through;
    private @Nullable String branch;
    private @Nullable String streamed;
    private @Nullable String afterTimeline;
    private boolean standby;
    private @Nullable String asOf;
    private Verbosity verbosity = Verbosity.NORMAL;

    private HandParser(String command) {
        this.command = command;
    }

    public static Invocation archivePush(String[] args) {
        HandParser parser = new HandParser("archive-push");
        parser.read(args);
        if (!parser.repositories.isEmpty()
                || parser.through != null
                || parser.branch != null
                || parser.streamed != null
                || parser.afterTimeline != null) {
            throw new UsageError(
                    "archive-push has no --repository, --through, --streamed, --after-timeline and --branch: it writes to every repository");
        }
        if (parser.standby) {
            throw new UsageError(
                    "archive-push has no --standby",
                    "it belongs in restore_command: tidemark archive-get --standby %f %p");
        }
        if (parser.asOf != null) {
            throw new UsageError(
                    "archive-push has no --repository-as-of: an earlier state of a bucket can only be read");
        }
        parser.requireWords(2, "tidemark archive-push %p");
        ArchivePushCommand command = new ArchivePushCommand();
        command.path = parser.positional.get(1);
        command.commandLine = List.of(args);
        return new Invocation(command, parser.options());
    }

    public static Invocation archiveGet(String[] args) {
        HandParser parser = new HandParser("archive-get");
        parser.read(args);
        ArchiveGetCommand command = new ArchiveGetCommand();
        // %r may be all zeros, which is the name of no segment.
        if (parser.positional.size() == 4 && parser.positional.get(3).matches("[0-9A-F]{24}")) {
            command.restartPoint = parser.positional.remove(3);
        }
        parser.requireWords(3, "tidemark archive-get %f %p, and on a standby with %r after them");
        command.file = parser.positional.get(1);
        command.path = parser.positional.get(2);
        command.commandLine = List.of(args);
        command.repositories = List.copyOf(parser.repositories);
        command.through = parser.through;
        command.branch = parser.branch;
        command.streamed = parser.streamed;
        command.afterTimeline = parser.afterTimeline;
        command.standby = parser.standby;
        command.asOf = parser.asOf;
        return new Invocation(command, parser.options());
    }

    private GlobalOptions options() {
        return new GlobalOptions(config, set, cluster, verbosity);
    }

    private void requireWords(int count, String synopsis) {
        if (positional.size() != count) {
            throw new UsageError(
                    command + " takes " + (count - 1) + (count == 2 ? " argument" : " arguments") + ", not "
                            + (positional.size() - 1),
                    "write it as: " + synopsis);
        }
    }

    private void read(String[] args) {
        for (int i = 0; i < args.length; i++) {
            String argument = args[i];
            if (!argument.startsWith("-")) {
                positional.add(argument);
                continue;
            }
            int equals = argument.indexOf('=');
            String name = equals < 0 ? argument : argument.substring(0, equals);
            if (!CommandWords.takesValue(name)) {
                flag(argument, name);
            } else if (equals >= 0) {
                option(name, argument.substring(equals + 1));
            } else if (i + 1 < args.length) {
                i++;
                option(name, args[i]);
            } else {
                throw new UsageError(name + " needs a value");
            }
        }
    }

    /** An unknown option is named without its value, which may be a secret in the wrong place. */
    private void flag(String argument, String name) {
        switch (argument) {
            case "--quiet" -> verbosity = Verbosity.QUIET;
            case "--standby" -> standby = true;

            default -> throw new UsageError("unknown option " + name, "tidemark " + command + " --help");
        }
    }

    private void option(String name, String value) {
        switch (name) {
            case "--config" -> config = value;
            case "--set" -> set.add(value);
            case "--cluster" -> cluster = value;
            case "--repository" -> repositories.add(value);
            case "--repository-as-of" -> asOf = value;
            case "--through" -> through = value;
            case "--branch" -> branch = value;
            case "--streamed" -> streamed = value;
            case "--after-timeline" -> afterTimeline = value;
            default -> throw new IllegalStateException("takesValue and option disagree about " + name);
        }
    }
}
