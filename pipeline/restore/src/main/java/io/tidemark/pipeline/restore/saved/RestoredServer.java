package io.tidemark.pipeline.restore.saved;

import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.file.WholeFile;
import io.tidemark.pipeline.base.host.ShellLine;
import io.tidemark.pipeline.postgres.startup.ServerConfiguration;
import io.tidemark.pipeline.restore.settings.AutoConf;
import io.tidemark.pipeline.restore.settings.RecoverySettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What a restore has left in a data directory. Its {@code restore_command} has the settings that the user typed from the recovery
 * sheet, so {@code setup} need not ask for them again.
 *
 * @param autoConf the text of {@code postgresql.auto.conf}
 */
public record RestoredServer(Path dataDirectory, String autoConf) {
    /** Blocks. */
    public static RestoredServer in(Path dataDirectory) {
        Path file = dataDirectory.resolve("postgresql.auto.conf");
        try {
            return new RestoredServer(dataDirectory, WholeFile.SETTINGS.utf8(file));
        } catch (NoSuchFileException none) {
            return new RestoredServer(dataDirectory, "");
        } catch (IOException e) {
            throw new UsageError("cannot read " + file + ": " + SystemWords.of(e), e);
        }
    }

    /** Returns the clusters that a server's {@code archive_command} names; none if it takes the default, or runs another tool. Blocks. */
    public static List<String> archivesAs(Path dataDirectory) throws IOException {
        List<String> words = ShellLine.parse(
                        ServerConfiguration.ofLastStart(dataDirectory).getOrDefault("archive_command", ""))
                .words()
                .stream()
                .flatMap(word -> word.startsWith("--cluster=") ? Stream.of(word.split("=", 2)) : Stream.of(word))
                .toList();
        return valuesIn(words, "--cluster");
    }

    /** Whether the server is a copy that still keeps out of its origin's archive. */
    public boolean isCopy() {
        return RecoverySettings.keepsFromArchiving(autoConf);
    }

    /** Whether the server is a standby, or has not ended its recovery. Blocks. */
    public boolean isInRecovery() {
        return Files.exists(dataDirectory.resolve("recovery.signal"))
                || Files.exists(dataDirectory.resolve("standby.signal"));
    }

    /** Fails unless the server is a primary that has taken its origin's place. Blocks. */
    public void requireSuccessor() {
        if (isCopy()) {
            throw new RefusedForSafety(
                    "the server in " + dataDirectory + " is a copy, and a copy never takes over the schedules,"
                            + " the expiry or the notifications of its origin",
                    "after a drill, just remove it. If the origin is lost for good, let the copy take its place first:"
                            + " docs/recover/copies.md");
        }
        if (isInRecovery()) {
            throw new RefusedForSafety(
                    "the server in " + dataDirectory + " is a standby, or still in recovery",
                    "run the command again when it has been promoted");
        }
    }

    /** Returns the cluster that was restored. */
    public Optional<String> cluster() {
        return values("--cluster").stream().findFirst();
    }

    /** Returns the values of the restore's {@code --set} by their keys. */
    public Map<String, String> settings() {
        return byKey(values("--set"));
    }

    /** Splits assignments as {@code --set} takes them. Leaves out one without a key, which the reader of the configuration reports. */
    public static Map<String, String> byKey(List<String> assignments) {
        Map<String, String> settings = new LinkedHashMap<>();
        assignments.stream()
                .map(assignment -> assignment.split("=", 2))
                .filter(parts -> parts.length == 2)
                .forEach(parts -> settings.put(parts[0], parts[1]));
        return settings;
    }

    private List<String> values(String option) {
        String command = AutoConf.line("restore_command", List.of(autoConf))
                .map(AutoConf::value)
                .orElse("");
        List<String> words = ShellLine.parse(command.replace("%%", "%")).words();
        return words.contains("archive-get") ? valuesIn(words, option) : List.of();
    }

    private static List<String> valuesIn(List<String> words, String option) {
        return IntStream.range(1, words.size())
                .filter(at -> words.get(at - 1).equals(option))
                .mapToObj(words::get)
                .toList();
    }

    /** Returns the names of the settings that a restore has left for its recovery. A standby that is copied from this server would get them. */
    public List<String> recoverySettings() {
        return cluster().isEmpty()
                ? List.of()
                : autoConf.lines()
                        .map(AutoConf::name)
                        .filter(
                                name -> name.matches(
                                        "restore_command|archive_cleanup_command|recovery_(target[a-z_]*|end_command|min_apply_delay)"))
                        .distinct()
                        .toList();
    }
}
