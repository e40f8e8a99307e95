package io.tidemark.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.manual.ManualHost.Layout;
import io.tidemark.it.manual.ManualPages.Code;
import io.tidemark.it.manual.ManualPages.Kind;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Follows the manual from the first key to the loss of the machine. It runs the commands of the pages in their order, and
 * causes the accidents that the pages describe. New commands on these pages are run automatically. {@link ManualCommandsTest}
 * checks that the commands of all other pages are covered too.
 */
@ExtendWith(TestEnvironment.Provided.class)
final class ManualTest {
    /** Pages, or single sections of pages, in the order in which a reader needs them. */
    private static final List<String> STORY = List.of(
            "docs/start/archive.md",
            "docs/operate/backup.md",
            "docs/operate/daemon.md: How it is",
            "docs/operate/monitoring.md: With Nagios",
            "docs/operate/keys.md: Look",
            "docs/operate/keys.md: Answer",
            "docs/operate/repositories.md: Add",
            "docs/operate/repositories.md: Tidy",
            "docs/operate/expiry.md: The commands",
            "docs/recover/restore.md: What can be restored",
            "docs/recover/restore.md: In place",
            "docs/recover/copies.md: Make a copy",
            "docs/recover/delta.md",
            "docs/recover/copies.md: Single databases",
            "docs/recover/copies.md: When the copy",
            "docs/recover/disaster-recovery.md: Step by step");

    /** Sections that are the same for both layouts. They are tested with only one of them, to save time. */
    private static final List<String> ONCE = List.of(
            "docs/operate/daemon.md",
            "docs/operate/monitoring.md",
            "docs/operate/keys.md",
            "docs/operate/repositories.md",
            "docs/operate/expiry.md",
            "docs/recover/delta.md",
            "docs/recover/copies.md: Single databases",
            "docs/recover/copies.md: When the copy");

    private static final String ACCIDENT = "2026-11-27 02:59:00+01:00";
    private static final Pattern ROOT = Pattern.compile("\\broot: ([0-9a-f]{32})\\b");

    private final TestEnvironment environment;
    private String configuration = "";
    private String root = "";
    private String moment = "";

    ManualTest(TestEnvironment environment) {
        this.environment = environment;
    }

    static boolean isInTheStory(String place) {
        return STORY.stream().anyMatch(place::startsWith);
    }

    @ParameterizedTest
    @EnumSource
    void commandsOfTheManual_inTheirOrder_doWhatItSays(Layout layout) throws IOException {
        Map<String, String> elsewhere = ManualPages.runElsewhere();
        List<Code> all = STORY.stream()
                .flatMap(place -> ManualPages.code(place.replaceFirst(":.*", "")).stream()
                        .filter(code -> code.place().startsWith(place)))
                .filter(code -> layout == Layout.PLAIN || ONCE.stream().noneMatch(code.place()::startsWith))
                .filter(code -> !elsewhere.containsKey(code.text()))
                .toList();
        Set<String> inBlocks = all.stream()
                .filter(code -> code.kind() == Kind.SHELL)
                .map(Code::text)
                .collect(Collectors.toUnmodifiableSet());
        Set<String> mentioned = new HashSet<>();
        try (ManualHost host = new ManualHost(environment, layout)) {
            host.createCluster();
            for (Code code : all) {
                boolean isNamedOnly = code.kind() == Kind.MENTIONED
                        && (!mentioned.add(code.text())
                                || inBlocks.stream()
                                        .anyMatch(command -> (command + " ").startsWith(code.text() + " ")));
                if (!isNamedOnly) {
                    follow(host, code);
                }
            }
        }
    }

    private void follow(ManualHost host, Code code) throws IOException {
        switch (code.kind()) {
            case SHELL, MENTIONED -> {
                prepare(host, code.text());
                String command = code.text().replace(ACCIDENT, moment).replace("--to NAME", "--to second");
                if (command.contains("LABEL")) {
                    command = command.replace("LABEL", host.oldestBackup());
                }
                host.run(command, code.comment()).ifPresent(outcome -> check(host, code.text(), outcome));
                if (command.startsWith("tidemark keys recovery-key --out /dev/shm/")) {
                    host.run("mkdir /run/safe && mv /dev/shm/recovery.key* /run/safe");
                }
            }
            case SQL -> host.ask("postgres", code.text());
            case YAML -> configure(host, code.text());
            case SETTING -> host.configure(code.comment(), code.text());
        }
    }

    private void configure(ManualHost host, String yaml) throws IOException {
        if (!yaml.contains("cluster:")) {
            // This is only an example of a part of the configuration.
            return;
        }
        if (yaml.contains("recovery-key:") && !host.isNew()) {
            host.replaceMachine();
        }
        // The test uses a directory instead of a bucket.
        configuration = yaml.replaceFirst("root: [0-9a-f]{32}", "root: " + root)
                .replaceFirst("s3: \\{[^}]*}", "directory: /backup/tidemark");
        host.write("/etc/tidemark/tidemark.yaml", configuration);
    }

    private void addToCluster(ManualHost host, String setting) {
        configuration = configuration.replaceFirst("main:\n", "main:\n    " + setting + "\n");
        host.write("/etc/tidemark/tidemark.yaml", configuration);
    }

    /** Prepares what the manual assumes before a command. */
    private void prepare(ManualHost host, String command) {
        if (command.equals("tidemark backup")) {
            for (String database : List.of("shop", "archive")) {
                host.ask("postgres", "CREATE DATABASE " + database);
            }
            host.ask("shop", "CREATE TABLE orders AS SELECT generate_series(1, 3) AS id");
            // so that the backup's own checkpoint is quick
            host.ask("postgres", "CHECKPOINT");
        } else if (command.startsWith("tidemark copy --to NAME")) {
            host.write(
                    "/etc/tidemark/tidemark.yaml",
                    configuration.replaceFirst("repository:\n", "repository:\n  second: { directory: /srv/second }\n"));
            host.run("tidemark init");
        } else if (command.equals("tidemark expire --dry-run")) {
            addToCluster(host, "retention: { keep-daily: 1 }");
        } else if (command.startsWith("tidemark restore --in-place") && command.endsWith("--dry-run")) {
            dropOrders(host);
        } else if (command.startsWith("tidemark restore --to /srv/some")) {
            moment = now(host);
            host.ask("archive", "CREATE TABLE later AS SELECT 1");
            archiveEverything(host);
        }
    }

    private static String now(ManualHost host) {
        return host.ask("shop", "SELECT clock_timestamp() AT TIME ZONE 'UTC'") + "+00";
    }

    private void dropOrders(ManualHost host) {
        moment = now(host);
        host.ask("shop", "DROP TABLE orders");
    }

    private static void archiveEverything(ManualHost host) {
        String segment = host.ask("postgres", "SELECT pg_walfile_name(pg_switch_wal())");
        host.await(
                "postgres", "SELECT last_archived_wal >= '" + segment + "' COLLATE \"C\" FROM pg_stat_archiver", "t");
    }

    /** Checks the result of a command. */
    private void check(ManualHost host, String command, Programs.Outcome outcome) {
        if (command.equals("tidemark init")) {
            Matcher line = ROOT.matcher(outcome.output());
            assertThat(line.find()).as(outcome.said()).isTrue();
            root = line.group(1);
            addToCluster(host, "root: " + root);
        } else if (command.startsWith("tidemark copy --to NAME")) {
            host.write("/etc/tidemark/tidemark.yaml", configuration);
        } else if (command.startsWith("pg_ctlcluster 17 main start")) {
            host.await("shop", "SELECT pg_is_in_recovery()", "f");
            assertThat(host.ask("shop", "SELECT count(*) FROM orders")).isEqualTo("3");
            host.ask("shop", "CREATE TABLE written AS SELECT 1");
            host.ask("shop", "DROP TABLE written");
            if (!host.isNew()) {
                assertThat(host.ask("shop", "SHOW archive_mode")).isEqualTo("on");
                archiveEverything(host);
            }
        } else if (command.startsWith("tidemark setup --adopt")
                && host.ask("shop", "SHOW archive_mode").equals("on")) {
            assertThat(outcome.output()).containsPattern("(?m)^backup ");
            // A switch does nothing in a segment without records.
            host.ask("shop", "CREATE TABLE adopted AS SELECT 1");
            archiveEverything(host);
        } else if (command.startsWith("tidemark setup --adopt")) {
            // Debian's configuration has not come back, so archiving needs a restart.
            assertThat(outcome.output()).contains("restart", "tidemark setup --adopt");
        } else if (command.contains("DROP DATABASE archive")) {
            assertThat(host.run("psql -p 5434 -XAtc 'SELECT count(*) FROM orders' shop")
                            .output()
                            .strip())
                    .isEqualTo("3");
            host.run("pg_ctl stop -D /srv/some");
        } else if (command.startsWith("pg_dump")) {
            assertThat(host.ask("shop", "SELECT count(*) FROM orders")).isEqualTo("3");
        }
    }
}
