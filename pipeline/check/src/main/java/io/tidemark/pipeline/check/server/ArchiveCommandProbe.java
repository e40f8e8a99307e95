package io.tidemark.pipeline.check.server;

import static java.util.Objects.requireNonNullElse;

import io.tidemark.pipeline.archive.request.ArchiveCommandLine;
import io.tidemark.pipeline.base.failure.FailureKind;
import io.tidemark.pipeline.base.host.ShellLine;
import io.tidemark.pipeline.base.secret.QuotedSecrets;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.ServerState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Compares {@code archive_command} with the command that fits this configuration, and looks for mistakes in it. */
record ArchiveCommandProbe(ArchiveCommandLine expected) {
    static final String NAME = "archive_command";
    private static final String DEFAULT_CONFIGURATION = "/etc/tidemark/tidemark.yaml";

    List<Finding> findings(ServerState server) {
        String command = server.setting(NAME).orElse("");
        if (command.equals("(disabled)")) {
            return List.of(
                    Finding.skipped(NAME, "the server does not report it while archive_mode is off", expected.sql()));
        }
        if (command.isBlank()) {
            return List.of(failed("empty: nothing is archived, and WAL stays in pg_wal until the disk is full"));
        }
        Optional<Finding> ofOperator = OperatorCommand.finding(NAME, command);
        if (ofOperator.isPresent()) {
            return List.of(ofOperator.get());
        }
        List<String> faults = CommandLint.ofArchive(command);
        if (!faults.isEmpty()) {
            return faults.stream()
                    .map(fault -> failed(quoted(command) + ": " + fault))
                    .toList();
        }
        Called called = Called.of(ShellLine.parse(command).words(), expected.launcher());
        return called == null
                ? List.of(Finding.failed(
                        NAME,
                        FailureKind.USAGE,
                        quoted(command) + " archives elsewhere, not with Tidemark",
                        expected.sql() + " (the current tool then gets no further WAL, and can restore nothing later)"))
                : compared(command, called);
    }

    private Finding failed(String text) {
        return Finding.failed(NAME, FailureKind.USAGE, text, expected.sql());
    }

    private List<Finding> compared(String command, Called called) {
        List<Finding> findings = new ArrayList<>();
        String cluster = called.cluster();
        if (cluster != null && !cluster.equals(expected.cluster())) {
            findings.add(failed(quoted(command) + " archives as cluster \"" + cluster + "\", but this check is for \""
                    + expected.cluster() + "\""));
        }
        String configuration = requireNonNullElse(called.configuration(), DEFAULT_CONFIGURATION);
        String ours = expected.configuration();
        if (ours != null && called.set().isEmpty() && !isSame(Path.of(ours), Path.of(configuration))) {
            findings.add(Finding.warning(
                    NAME, quoted(command) + " reads " + configuration + ", this check read " + ours, expected.sql()));
        }
        if (!isSame(expected.launcher(), Path.of(called.launcher()))) {
            findings.add(Finding.warning(
                    NAME,
                    "it runs " + called.launcher() + ", but this check runs " + expected.launcher(),
                    "run check with the Tidemark that the server runs, or: " + expected.sql()));
        }
        return findings.isEmpty() ? List.of(Finding.ok(NAME, QuotedSecrets.inCommand(command))) : findings;
    }

    /** The server may be on another host. Then its paths mean nothing here, and count as equal. */
    private static boolean isSame(Path here, Path there) {
        try {
            return here.equals(there) || !Files.exists(there) || Files.isSameFile(here, there);
        } catch (IOException unknown) {
            return true;
        }
    }

    private static String quoted(String command) {
        return "'" + QuotedSecrets.inCommand(command) + "'";
    }

    /** A call of {@code tidemark archive-push}, split into its parts. */
    private record Called(
            String launcher,
            @Nullable String configuration,
            @Nullable String cluster,
            List<String> set) {

        static @Nullable Called of(List<String> words, Path launcher) {
            int program = 0;
            String file = String.valueOf(launcher.getFileName());
            while (program < words.size() && !isProgram(words.get(program), file)) {
                program++;
            }
            if (program == words.size() || !words.subList(program, words.size()).contains("archive-push")) {
                return null;
            }
            List<String> rest = words.subList(program + 1, words.size());
            List<String> set = new ArrayList<>();
            for (int i = 0; i + 1 < rest.size(); i++) {
                if (rest.get(i).equals("--set")) {
                    set.add(rest.get(i + 1));
                }
            }
            return new Called(words.get(program), value(rest, "--config"), value(rest, "--cluster"), set);
        }

        private static boolean isProgram(String word, String file) {
            String last = word.substring(word.lastIndexOf('/') + 1);
            return last.equals(file) || last.equals("tidemark");
        }

        private static @Nullable String value(List<String> words, String option) {
            for (int i = 0; i < words.size(); i++) {
                if (words.get(i).equals(option) && i + 1 < words.size()) {
                    return words.get(i + 1);
                }
                if (words.get(i).startsWith(option + "=")) {
                    return words.get(i).substring(option.length() + 1);
                }
            }
            return null;
        }
    }
}
