package io.tidemark.pipeline.check.server;

import io.tidemark.pipeline.base.host.ShellLine;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Finds mistakes in an {@code archive_command} or {@code restore_command} of any tool, including the wrong commands that
 * well-known guides recommend. PostgreSQL trusts the exit code of the whole line, and replaces {@code %p}, {@code %f}, {@code
 * %r} and {@code %%} in it.
 */
final class CommandLint {
    private static final Set<String> NOTHING = Set.of("true", "/bin/true", "/usr/bin/true", ":", "exit", "cd", "echo");

    private CommandLint() {}

    /** Returns the mistakes in an {@code archive_command}, as texts. */
    static List<String> ofArchive(String command) {
        List<String> faults = new ArrayList<>();
        ShellLine line = ShellLine.parse(command);
        if (command.contains("pg_tde_archive_decrypt") && line.operators().contains("|")) {
            faults.add(
                    "the pipe does not work: pg_tde_archive_decrypt takes three arguments (%f, %p and the command as one"
                            + " word) and fails without them; PostgreSQL sees only the exit code of the last program,"
                            + " which does not read its standard input and archives the file still encrypted");
        } else {
            status(line, faults);
        }
        if (!line.words().isEmpty() && NOTHING.contains(line.words().get(0))) {
            faults.add("it archives nothing but reports success, so PostgreSQL deletes the WAL");
        }
        placeholders(command, "%p", faults);
        if (takesFile(line)) {
            faults.add("archive-push takes %p alone, not %f");
        }
        if (isWrapped(command, "pg_tde_archive_decrypt", "archive-push")) {
            faults.add(
                    "archive-push decrypts pg_tde's WAL itself: the wrapper gives it a file that is already decrypted,"
                            + " which archive-push refuses");
        }
        return faults;
    }

    /** Returns the mistakes in a {@code restore_command}, as texts. */
    static List<String> ofRestore(String command) {
        List<String> faults = new ArrayList<>();
        ShellLine line = ShellLine.parse(command);
        if (line.operators().contains("|")) {
            faults.add(
                    "PostgreSQL sees only the exit code of the last program in a pipe: a file that the first one could"
                            + " not fetch counts as fetched");
        } else {
            status(line, faults);
        }
        if (command.contains("pgbackrest")
                && command.contains("archive-get")
                && !command.contains("pg_tde_restore_encrypt")) {
            faults.add(
                    "pgbackrest writes plain WAL: if pg_tde encrypts the cluster's WAL, it needs pg_tde_restore_encrypt;"
                            + " tidemark archive-get encrypts the WAL itself");
        }
        if (isWrapped(command, "pg_tde_restore_encrypt", "archive-get")) {
            faults.add(
                    "archive-get encrypts the WAL for pg_tde itself: the wrapper would encrypt it a second time, which"
                            + " makes it plain again");
        }
        placeholders(command, "%f", faults);
        placeholders(command, "%p", faults);
        int file = line.words().indexOf("%f");
        int path = line.words().indexOf("%p");
        if (line.words().contains("archive-get") && file > path && path >= 0) {
            faults.add("archive-get takes %f first, then %p");
        }
        return faults;
    }

    /** Returns whether a tool of pg_tde is called around a command of Tidemark. */
    private static boolean isWrapped(String line, String wrapper, String verb) {
        return ShellLine.parse(line).commands().stream()
                .map(command -> String.join(" ", command))
                .anyMatch(
                        command -> command.contains(wrapper) && command.contains("tidemark") && command.contains(verb));
    }

    /** Checks that the exit code of the line is that of the command that does the work. */
    private static void status(ShellLine line, List<String> faults) {
        Set<String> operators = line.operators();
        if (operators.contains("|")) {
            faults.add(
                    "PostgreSQL sees only the exit code of the last program in a pipe, not that an earlier one failed");
        }
        if (operators.contains("||")) {
            faults.add("the command after || hides that the first one failed");
        }
        if (operators.contains(";") || operators.contains("newline")) {
            faults.add("PostgreSQL sees only the exit code of the last command, not that an earlier one failed");
        }
        if (operators.contains("&")) {
            faults.add("& does not wait for the command: PostgreSQL goes on before the file is archived");
        }
    }

    private static void placeholders(String command, String wanted, List<String> faults) {
        String replaced = command.replace("%%", "");
        if (command.contains("%" + wanted) && !replaced.contains(wanted)) {
            faults.add("%" + wanted + " means a percent sign and a letter to PostgreSQL: write " + wanted);
        } else if (!replaced.contains(wanted)) {
            faults.add(wanted + " is missing: without it the command does not know which file to process");
        }
    }

    private static boolean takesFile(ShellLine line) {
        return line.commands().stream()
                .anyMatch(words -> words.contains("archive-push")
                        && words.contains("%f")
                        && words.stream().noneMatch(word -> word.contains("pg_tde_")));
    }
}
