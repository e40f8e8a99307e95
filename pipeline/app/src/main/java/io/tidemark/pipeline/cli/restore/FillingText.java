package io.tidemark.pipeline.cli.restore;

import io.tidemark.pipeline.base.hint.ShownCommand;
import io.tidemark.pipeline.cli.text.Amounts;
import io.tidemark.pipeline.repository.filling.DirectoryUsers;
import io.tidemark.pipeline.repository.filling.FillingDirectory;
import io.tidemark.pipeline.repository.filling.FillingStatus;
import io.tidemark.pipeline.setup.units.FillingUnit;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Prints the state of a filling for people. */
final class FillingText {
    private static final int MOST_PROCESSES = 5;

    private FillingText() {}

    /** @param users those that still copy the data directory, or still use its detached mount */
    static List<String> lines(FillingStatus status, List<DirectoryUsers.User> users) {
        if (users.isEmpty()) {
            return lines(status);
        }
        Path data = status.directory();
        boolean isEnding = status.state() == FillingStatus.State.ENDING;
        List<String> lines = new ArrayList<>();
        lines.add(
                isEnding
                        ? "filled      all pages are here, but a copy that began earlier would lack base. The filling stays until it has failed or ended:"
                        : "filled      all pages are in " + data
                                + ", and backups can be taken. But these processes fail if tidemark-fs ends, because they have files open through it:");
        users.stream().limit(MOST_PROCESSES).forEach(user -> lines.add("            " + user));
        if (users.size() > MOST_PROCESSES) {
            lines.add("            and " + (users.size() - MOST_PROCESSES) + " more");
        }
        if (isEnding) {
            lines.add(next(
                    ShownCommand.of("filling", "--wait", data), "or end that copy; backups are refused until then"));
            return lines;
        }
        if (users.stream().anyMatch(DirectoryUsers.User::isIoWorker)) {
            lines.add(next(ShownCommand.of("filling", "--continue", data), "restarts the I/O workers"));
        }
        lines.add(
                "next        let these sessions reconnect, and wait for a checkpoint. Or make all processes close their files now, in psql:");
        lines.add("            CREATE DATABASE tidemark_close_files;");
        lines.add("            DROP DATABASE tidemark_close_files;");
        return lines;
    }

    static List<String> lines(FillingStatus status) {
        Path data = status.directory();
        String missing = Amounts.size(status.missingBytes()) + " of " + Amounts.size(status.bytes());
        List<String> lines = new ArrayList<>(
                switch (status.state()) {
                    case FINISHED -> List.of("filled      " + data + " is an ordinary data directory");
                    case STRAY ->
                        List.of(
                                "stray       " + data + " has all its files. Its " + FillingDirectory.NAME
                                        + " was copied from another data directory, as a rewind does",
                                next(
                                        ShownCommand.of("filling", "--remove-stray", data),
                                        "the server can go on running"));
                    case ENDING ->
                        List.of(
                                "filled      all pages are here, and the filling is cleaning up",
                                next(ShownCommand.of("filling", "--wait", data), "ends it"));
                    case FILLING ->
                        List.of(
                                "filling     " + missing + " are still to come from backup " + status.backup(),
                                next(ShownCommand.of("filling", "--wait", data), "backups are refused until then"),
                                "note        until then, pg_basebackup and pg_rewind are unsafe here: let standbys follow afterwards");
                    case ON_DEMAND ->
                        List.of(
                                "on demand   " + missing + " are only in backup " + status.backup(),
                                next(
                                        ShownCommand.of("filling", "--discard", data),
                                        "when you no longer need the copy"));
                    case STOPPED ->
                        List.of(
                                "stopped     the filling does not run, so the server cannot start"
                                        + (status.backup() == null ? "" : ": " + missing + " are missing"),
                                next(ShownCommand.of("filling", "--continue", data), "then start the server"));
                });
        if (!status.damagedFiles().isEmpty()) {
            lines.add(
                    1,
                    "damaged     no repository can deliver some pages of " + String.join(", ", status.damagedFiles())
                            + ": `tidemark check` names the relations");
        }
        if (status.problem() != null) {
            lines.add(1, "problem     " + status.problem());
        }
        return lines;
    }

    private static String next(ShownCommand command, String why) {
        return "next        " + command.line() + "    # " + why;
    }

    /** Returns how a server that is not filled yet comes through a reboot. */
    static List<String> forReboot(FillingStatus status) {
        if (status.state() != FillingStatus.State.FILLING && status.state() != FillingStatus.State.ON_DEMAND) {
            return List.of();
        }
        List<String> commands = FillingUnit.commands(status.directory());
        if (commands.isEmpty()) {
            return List.of("reboot      before the server can start again, run "
                    + ShownCommand.of("filling", "--continue", status.directory()));
        }
        return Stream.concat(
                        Stream.of("then        let the next boot mount the files before PostgreSQL starts:"),
                        commands.stream().map("            "::concat))
                .toList();
    }
}
