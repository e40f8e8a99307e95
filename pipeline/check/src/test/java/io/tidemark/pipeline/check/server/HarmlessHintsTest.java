package io.tidemark.pipeline.check.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.archive.request.ArchiveCommandLine;
import io.tidemark.pipeline.check.probe.Finding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * People follow hints in an emergency, on clusters of which Tidemark knows little. So no hint may name a command that destroys
 * data.
 */
final class HarmlessHintsTest {
    private static final ArchiveCommandLine EXPECTED =
            new ArchiveCommandLine(Path.of("/opt/tidemark/bin/tidemark"), List.of(), null, "prod");

    /** Commands that write into the files of a stopped server without knowing pg_tde, or that delete for good. */
    private static final Pattern DESTROYS = Pattern.compile("pg_checksums|pg_resetwal|pg_rewind|\\brm |DROP ");

    /** Their commands change only a scratch copy, or remove its directory. */
    private static final List<String> ABOUT_SCRATCH_COPIES =
            List.of("RehearseOperation.java", "ScratchPlace.java", "Amcheck.java", "OuterParents.java");

    private static final Pattern LITERAL = Pattern.compile("\"((?:[^\"\\\\\\n]|\\\\.)*)\"");

    @Test
    void onAnEncryptedCluster_noHintNamesAToolThatDestroysPages() {
        Map<String, String> wrong = Map.of(
                "data_checksums", "off",
                "archive_mode", "off",
                "archive_command", "pgbackrest archive-push %p",
                "archive_library", "basic_archive",
                "archive_timeout", "0",
                "wal_level", "minimal",
                "full_page_writes", "off",
                "fsync", "off",
                "max_wal_senders", "0",
                "restore_command", "cp /archive/%f");
        List<UnaryOperator<States>> encrypted = List.of(
                states -> states.with("shared_preload_libraries", "pg_stat_statements, pg_tde"),
                // a role that may not see the loaded libraries still sees this setting
                states -> {
                    states.settings.remove("shared_preload_libraries");
                    return states.with("pg_tde.wal_encrypt", "off");
                });

        for (UnaryOperator<States> with : encrypted) {
            States states = with.apply(States.healthy());
            wrong.forEach(states::with);
            List<String> hints = SettingProbes.all(EXPECTED).entrySet().stream()
                    .flatMap(probe -> probe.getValue().apply(probe.getKey(), states.state()).stream())
                    .map(Finding::hint)
                    .filter(Objects::nonNull)
                    .toList();

            assertThat(hints).hasSizeGreaterThanOrEqualTo(wrong.size());
            assertThat(hints).noneMatch(hint -> DESTROYS.matcher(hint).find());
        }
    }

    /** One allowed text names the tool only for clusters without pg_tde, and others warn of it. Two drop an empty database and a role that the same command has made, and one an option. */
    @Test
    void noTextOfTheProgram_namesADestructiveTool() throws IOException {
        Path root = Path.of(System.getProperty("tidemark.root"));
        for (String module : new String[] {"pipeline", "kmip", "sinks", "crypto"}) {
            try (Stream<Path> files = Files.walk(root.resolve(module))) {
                for (Path file : files.filter(one -> one.toString().endsWith(".java"))
                        .filter(one -> root.relativize(one).toString().contains("/src/main/java/"))
                        .filter(one ->
                                !ABOUT_SCRATCH_COPIES.contains(one.getFileName().toString()))
                        .toList()) {
                    List<String> found = LITERAL.matcher(Files.readString(file))
                            .results()
                            .map(match -> match.group(1))
                            .filter(text -> DESTROYS.matcher(text).find())
                            .toList();

                    assertThat(found)
                            .as("%s", file)
                            .allMatch(text -> text.contains("on each of them pg_checksums --enable")
                                    || text.contains("are unsafe here")
                                    || text.strip().equals("DROP DATABASE tidemark_close_files;")
                                    || text.endsWith("'DROP hostaddr'))")
                                    || (file.endsWith("LoadCommands.java") && text.matches("DROP (OWNED BY|ROLE) ")));
                }
            }
        }
    }
}
