package io.tidemark.pipeline.cli.archive;

import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.Contract;
import io.tidemark.pipeline.cli.command.ExitCode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** Gives this process's call to a daemon, such as one that has only just started. It runs the same client as the launcher does. */
public final class HandOver {
    /** The client adds this to the daemon's exit code, unless that is larger. */
    private static final int TOLD = 100;

    private HandOver() {}

    /**
     * Returns the daemon's answer, whose messages the client has printed. Empty if the command must do the work itself. Blocks.
     *
     * @param arguments the whole command line of archive-push or archive-get
     */
    static Optional<ExitCode> through(Path client, List<String> arguments) {
        List<String> command = new ArrayList<>(List.of(client.toString()));
        command.addAll(arguments);
        Process process;
        try {
            process = new ProcessBuilder(command).inheritIO().start();
        } catch (IOException notStarted) {
            return Optional.empty();
        }
        try {
            return answer(Contract.of(arguments.toArray(String[]::new)), process.waitFor());
        } catch (InterruptedException e) {
            // The daemon cancels the work when the client's connection closes.
            process.destroy();
            Thread.currentThread().interrupt();
            return Optional.of(ExitCode.DEADLINE);
        }
    }

    /** Does the same with the client of this installation, for a command that a person has typed. */
    public static Optional<ExitCode> ofOwnCall(CommandContext context, List<String> arguments) {
        return through(client(context), arguments);
    }

    static Path client(CommandContext context) {
        return context.installation().libraries().resolve("tidemark-client");
    }

    /** A client that crashes ends with none of the codes that count here. */
    static Optional<ExitCode> answer(Contract contract, int ofClient) {
        return Arrays.stream(ExitCode.values())
                .filter(code -> isAnswer(contract, code))
                .filter(code -> ofClient == (code.number() > TOLD ? code.number() : TOLD + code.number()))
                .findFirst();
    }

    private static boolean isAnswer(Contract contract, ExitCode code) {
        boolean onlyOfRecovery = code == ExitCode.ABSENT || code == ExitCode.DOUBT || code == ExitCode.ASK_AGAIN;
        return code == ExitCode.DONE
                || (contract == Contract.RESTORE_COMMAND ? onlyOfRecovery : code.isOfTheTable() && !onlyOfRecovery);
    }
}
