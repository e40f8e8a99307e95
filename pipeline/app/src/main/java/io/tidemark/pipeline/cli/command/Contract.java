package io.tidemark.pipeline.cli.command;

import java.util.List;
import java.util.Locale;

/** Who reads the exit code of a command, and what that reader understands. {@code docs/reference/exit-codes.md} explains the codes. */
public enum Contract {
    /** A person or a script, who read the table in {@code docs/reference/exit-codes.md}. */
    TABLE(ExitCode.DEADLINE.number()),

    /** PostgreSQL's archiver. It takes 0 for success and tries again after 1 to 125. A higher code restarts the archiver. */
    ARCHIVE_COMMAND(ExitCode.DEADLINE.number()),

    /**
     * PostgreSQL's recovery. It takes 0 for success, 1 for "absent", and stops after a code above 125. It takes 143, SIGTERM,
     * for its own shutdown.
     */
    RESTORE_COMMAND(143),

    /**
     * PostgreSQL's archiver too. The command passes on the exit code of another command, which has its own time limits, or
     * none.
     */
    ARCHIVE_WRAPPER(ExitCode.DEADLINE.number()),

    /** PostgreSQL's recovery too. It asks another command through this one. */
    RESTORE_WRAPPER(143),

    /** Nagios and similar programs: 0 OK, 1 WARNING, 2 CRITICAL, 3 UNKNOWN. */
    NAGIOS(3);

    private final int interrupted;

    Contract(int interrupted) {
        this.interrupted = interrupted;
    }

    /** Returns the contract for a command's name. So a command with wrong arguments ends with the right code too. */
    public static Contract of(String command) {
        return switch (command.toLowerCase(Locale.ROOT)) {
            case "archive-push" -> ARCHIVE_COMMAND;
            case "archive-get" -> RESTORE_COMMAND;
            default -> TABLE;
        };
    }

    /** Returns the contract for a whole command line. */
    public static Contract of(String[] args) {
        String command = CommandWords.command(args);
        if (command.equals("tde")) {
            return ofTde(CommandWords.below(args));
        }
        return command.equals("check") && List.of(args).contains("--nagios") ? NAGIOS : of(command);
    }

    private static Contract ofTde(String command) {
        return switch (command) {
            case "archive-decrypt" -> ARCHIVE_WRAPPER;
            case "restore-encrypt" -> RESTORE_WRAPPER;
            default -> TABLE;
        };
    }

    /** Returns whether PostgreSQL reads the exit code, and takes 0 for a file that was archived or fetched. */
    public boolean isPostgres() {
        return switch (this) {
            case ARCHIVE_COMMAND, RESTORE_COMMAND, ARCHIVE_WRAPPER, RESTORE_WRAPPER -> true;
            case TABLE, NAGIOS -> false;
        };
    }

    /** Returns the exit code of the process. */
    public int number(ExitCode code) {
        return switch (this) {
            case TABLE, ARCHIVE_COMMAND, ARCHIVE_WRAPPER -> code.number();
            case RESTORE_COMMAND, RESTORE_WRAPPER -> forRecovery(code);
            case NAGIOS -> forNagios(code);
        };
    }

    /** After a usage error or a bug nothing was checked, so the state is unknown. */
    private static int forNagios(ExitCode code) {
        return switch (code) {
            case DONE -> 0;
            case WARNING -> 1;
            case CRITICAL -> 2;
            case USAGE,
                    NOT_IN_THIS_VERSION,
                    INTEGRITY,
                    KEYS,
                    STORE,
                    POSTGRES,
                    REFUSED,
                    BUSY,
                    DEADLINE,
                    BUG,
                    ABSENT,
                    DOUBT,
                    ASK_AGAIN -> 3;
        };
    }

    private static int forRecovery(ExitCode code) {
        return switch (code) {
            case DONE, ABSENT, ASK_AGAIN -> code.number();
            case WARNING,
                    CRITICAL,
                    USAGE,
                    NOT_IN_THIS_VERSION,
                    INTEGRITY,
                    KEYS,
                    STORE,
                    POSTGRES,
                    REFUSED,
                    BUSY,
                    DEADLINE,
                    BUG,
                    DOUBT -> ExitCode.DOUBT.number();
        };
    }

    /** Returns the exit code after SIGTERM or SIGINT. */
    public int interrupted() {
        return interrupted;
    }
}
