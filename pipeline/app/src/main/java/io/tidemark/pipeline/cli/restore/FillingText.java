package io.tidemark.pipeline.cli.restore;

import io.tidemark.pipeline.cli.text.Amounts;
import io.tidemark.pipeline.daemon.units.Systemctl;
import io.tidemark.pipeline.filling.FillingStatus;
import io.tidemark.pipeline.hint.ShownCommand;
import io.tidemark.pipeline.host.ShellWord;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/** Prints the state of a filling for people. */
final class FillingText {
    private static final String UNIT = "tidemark-filling@";

    private FillingText() {}

    static List<String> lines(FillingStatus status) {
        Path data = status.directory();
        String missing = Amounts.size(status.missingBytes()) + " of " + Amounts.size(status.bytes());
        List<String> lines = new ArrayList<>(
                switch (status.state()) {
                    case FINISHED -> List.of("filled      " + data + " is an ordinary data directory");
                    case ENDING ->
                        List.of(
                                "filled      all pages are here, and the filling is cleaning up",
                                next("--wait", data, "ends it"));
                    case FILLING ->
                        List.of(
                                "filling     " + missing + " are still to come from backup " + status.backup(),
                                next("--wait", data, "backups are refused until then"));
                    case ON_DEMAND ->
                        List.of(
                                "on demand   " + missing + " are only in backup " + status.backup(),
                                next("--discard", data, "when you no longer need the copy"));
                    case STOPPED ->
                        List.of(
                                "stopped     the filling does not run, so the server cannot start"
                                        + (status.backup() == null ? "" : ": " + missing + " are missing"),
                                next("--continue", data, "then start the server"));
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

    private static String next(String option, Path data, String why) {
        return "next        " + ShownCommand.of("filling", option, data).line() + "    # " + why;
    }

    /** Returns how a server that is not filled yet comes through a reboot. */
    static List<String> forReboot(FillingStatus status) {
        if (status.state() != FillingStatus.State.FILLING && status.state() != FillingStatus.State.ON_DEMAND) {
            return List.of();
        }
        return Systemctl.onThisHost().has(UNIT + escaped(status.directory()) + ".service")
                ? List.of(
                        "then        let the next boot mount the files before PostgreSQL starts:",
                        "            sudo systemctl enable "
                                + ShellWord.of(UNIT + escaped(status.directory()) + ".service"))
                : List.of("reboot      before the server can start again, run "
                        + ShownCommand.of("filling", "--continue", status.directory()));
    }

    /** Returns what {@code systemd-escape --path} prints. */
    static String escaped(Path directory) {
        StringBuilder name = new StringBuilder();
        for (byte one : directory.toString().substring(1).getBytes(StandardCharsets.UTF_8)) {
            char character = (char) (one & 0xff);
            if (character == '/') {
                name.append('-');
            } else if (String.valueOf(character).matches(name.isEmpty() ? "[A-Za-z0-9_:]" : "[A-Za-z0-9_:.]")) {
                name.append(character);
            } else {
                name.append("\\x").append(HexFormat.of().toHexDigits(one));
            }
        }
        return name.toString();
    }
}
