package io.tidemark.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.manual.ManualHost.Layout;
import io.tidemark.it.manual.ManualPages.Code;
import io.tidemark.it.manual.ManualPages.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Runs the commands of docs/start/coming-from.md in their order, on a server that archives with another tool. A script replaces
 * pgBackRest.
 */
@ExtendWith(TestEnvironment.Provided.class)
final class ComingFromPgBackRestTest {
    private static final String PAGE = "docs/start/coming-from.md";
    private static final String CONFIGURATION = "/etc/postgresql/17/main/postgresql.conf";
    private static final Pattern ARCHIVE_COMMAND = Pattern.compile("(?m)^archive_command = .*$");
    private static final Pattern ROOT = Pattern.compile("\\broot: [0-9a-f]{32}\\b");

    /** pgBackRest's configuration. */
    private static final String BEFORE = """
            [global]
            repo1-path=/var/lib/pgbackrest
            repo1-retention-full-type=time
            repo1-retention-full=14
            process-max=2

            [main]
            pg1-path=/var/lib/postgresql/17/main
            """;

    private final TestEnvironment environment;
    /** The output of the first {@code config import}. */
    private String advice = "";

    ComingFromPgBackRestTest(TestEnvironment environment) {
        this.environment = environment;
    }

    @Test
    void stepsOfThePage_replaceTheOtherTool_withoutAFailedSegment() throws IOException {
        List<Code> steps = ManualPages.code(PAGE).stream()
                .filter(code -> code.kind() == Kind.SHELL || code.kind() == Kind.SETTING)
                .toList();
        try (ManualHost host = new ManualHost(environment, Layout.DEBIAN)) {
            serverOfBefore(host);
            for (Code step : steps) {
                if (step.kind() == Kind.SETTING) {
                    configure(host, step);
                } else {
                    follow(host, step);
                }
            }
            assertThat(host.run("tidemark info").output()).containsPattern("rehearsal .*, passed, RTO ");
            assertThat(host.ask("postgres", "SELECT failed_count FROM pg_stat_archiver"))
                    .isEqualTo("0");
        }
    }

    private static void serverOfBefore(ManualHost host) throws IOException {
        host.createCluster();
        host.run("install -d -o postgres /etc/pgbackrest /var/lib/pgbackrest", "as root");
        host.write("/etc/pgbackrest/pgbackrest.conf", BEFORE);
        Path program = host.path("/run").resolveSibling("bin/pgbackrest");
        Files.writeString(
                program,
                host.place(
                        "#!/bin/sh\n[ \"$1 $2\" = '--stanza=main archive-push' ] && cp \"$3\" /var/lib/pgbackrest/\n"));
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwxr-xr-x"));
        host.configure("postgresql.conf", "archive_mode = on");
        host.configure("postgresql.conf", "archive_command = 'pgbackrest --stanza=main archive-push %p'");
        host.run("pg_ctlcluster 17 main restart");
    }

    private void follow(ManualHost host, Code step) throws IOException {
        String text = step.text();
        if (text.equals("tidemark backup")) {
            // so that the backup's own checkpoint is quick
            host.ask("postgres", "CHECKPOINT");
        }
        if (text.equals("tidemark rehearse")) {
            text += " --sql 'SELECT count(*) = 3 FROM orders'";
        }
        boolean first = text.startsWith("tidemark config import") && advice.isEmpty();
        String said = host.run(first ? text + " 2>&1" : text, step.comment())
                .orElseThrow()
                .output();
        if (first) {
            advice = said;
            List<Code> printed = printed(host);
            assertThat(printed).extracting(Code::text).endsWith("tidemark init");
            for (Code command : printed) {
                follow(host, command);
            }
        } else if (text.equals("tidemark init")) {
            Matcher root = ROOT.matcher(said);
            assertThat(root.find()).as(said).isTrue();
            String made = Files.readString(host.path("/etc/tidemark/tidemark.yaml"));
            host.write("/etc/tidemark/tidemark.yaml", made.replace("  main:\n", "  main:\n    " + root.group() + "\n"));
        } else if (text.equals("tidemark check")) {
            String last = host.ask("postgres", "SELECT last_archived_wal FROM pg_stat_archiver");
            assertThat(host.path("/var/lib/pgbackrest/" + last))
                    .as("the old tool gets it too")
                    .exists();
            host.ask("postgres", "CREATE TABLE orders AS SELECT generate_series(1, 3) AS id");
        }
    }

    /** Replaces the archive_command in postgresql.conf, as a user would do in an editor. */
    private void configure(ManualHost host, Code step) throws IOException {
        if (step.comment().endsWith("with pg_tde")) {
            // CommandLintTest checks this one
            return;
        }
        if (step.text().contains("&&")) {
            assertThat(advice.replace(environment.product().launcher().toString(), "tidemark"))
                    .contains(step.text());
        }
        String present = Files.readString(host.path(CONFIGURATION));
        host.write(CONFIGURATION, ARCHIVE_COMMAND.matcher(present).replaceAll(Matcher.quoteReplacement(step.text())));
    }

    /** Returns the commands that {@code config import} printed, with the paths of the page. */
    private List<Code> printed(ManualHost host) {
        String root = host.path("/run").getParent().toString();
        return advice.substring(advice.indexOf("Run these commands"))
                .lines()
                .skip(1)
                .takeWhile(line -> !line.isEmpty())
                .map(line -> ManualPages.line(Kind.SHELL, line.strip().replace(root, ""), PAGE))
                .toList();
    }
}
