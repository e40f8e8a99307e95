package io.tidemark.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.tools.support.WithoutSecrets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The report for asking for help has what a helper needs, and nothing that a stranger must not see. */
final class ReportTest {
    @TempDir
    Path directory;

    @Test
    void report_hasVersionsSettingsFindingsAndEvents_butNoSecretAndNoRow() throws IOException {
        RecordedCluster cluster = new RecordedCluster(directory);
        cluster.at("before").backup();
        cluster.set("cluster.prod.connection=host=" + directory + " user=postgres");
        cluster.set("cluster.prod.rehearse.sql.client=SELECT count(*) = 1 FROM client WHERE name = 'hush'");
        cluster.set("notify.webhook=file:" + Files.writeString(directory.resolve("url"), "http://127.0.0.1:9/hush"));
        Files.writeString(cluster.data.resolve("current_logfiles"), "stderr server.log\n");
        Files.writeString(cluster.data.resolve("server.log"), """
                2026-12-24 03:00:00 UTC [7] STATEMENT:  INSERT INTO client VALUES ('hush\rtidemark: hush
                \ttidemark: hush')
                tidemark: error: required repository failed repository=local why=the disk is full (TM-ARC-008)
                """);
        Path file = directory.resolve("report.txt");

        cluster.must(
                "report",
                "--to",
                file.toString(),
                "--log",
                directory.resolve("gone.log").toString());

        assertThat(Files.readString(file))
                .containsSubsequence(
                        "== Versions\ntidemark ",
                        "\njava ",
                        "repository.local.directory: " + directory,
                        "FAIL     connection",
                        "== info of prod",
                        "why=the disk is full (TM-ARC-008)",
                        "== daemon status",
                        "the log cannot be read")
                .contains("cluster.prod.rehearse.sql.client: (left out)")
                .doesNotContain("hush");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
    }

    @Test
    void configurationThatCannotBeRead_standsInTheReport_andNoFileIsOverwritten() throws IOException {
        RecordedCluster cluster = new RecordedCluster(directory);
        cluster.set("no.such=setting");
        Path file = directory.resolve("report.txt");

        cluster.must("report", "--to", file.toString());
        String first = Files.readString(file);
        RecordedCluster.Ended again = cluster.run("report", "--to", file.toString());

        assertThat(first).contains("== Versions", "no.such", "== daemon status");
        assertThat(again.code()).as(again.said()).isEqualTo(2);
        assertThat(file).hasContent(first);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "cluster.prod.connection: host=db password='a hush'",
                "cluster.prod.connection: postgresql://me:hush@db/postgres",
                "cluster.prod.connection: host=db sslpassword = hush",
                "FAIL     archive_command  'curl -u me:hush -T %p ftp://far/' archives elsewhere, not with Tidemark",
                "OK       restore_command  fetch -u me:hush %f %p",
                "WARN     restore_command  'fetch -u me:hush %f | cat > %p': PostgreSQL sees only the exit code of the last program",
                "tidemark: AWS_SECRET_ACCESS_KEY=hush is wrong",
                "tidemark: https://hooks.example.com/services/hush has refused",
                "tidemark: https://store.example.com?sv=1&sig=hush has refused",
                "tidemark: no file 00112233445566778899aabbccddeeff",
                "WARN  repository \"local\" failed its last rehearsal: invalid input \"hush\" [rehearsal-failed]",
                "  rehearsal   2026-12-24T03:00:00Z (1 h ago) on db1, FAILED: invalid input \"hush\"",
                "  WARN        the scheduled rehearsal has failed: invalid input \"hush\"",
                "tidemark: error: a scheduled job has found a problem job=rehearse result=failed why=invalid input \"hush\" (TM-SCH-011)"
            })
    void lineWithASecretOrARow_losesIt_andKeepsItsBeginning(String line) {
        assertThat(WithoutSecrets.line(line)).startsWith(line.substring(0, 10)).doesNotContain("hush", "aabbcc");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "cluster.prod.connection: host=db passfile=/etc/tidemark/pgpass",
                "repository.far.s3.secret-key: file:/etc/tidemark/s3.secret",
                "repository.far.s3.endpoint: https://store.example.com:9000",
                "OK       archiver         nothing waits; last archived 00000001000000AB000000CD 16 s ago",
                "  rehearsal   2026-12-24T03:00:00Z (1 h ago) on db1, passed, RTO 40 s",
                "  20261231T025457Z-bf4c04  2026-12-31 02:55:03Z  1         2.9 MiB"
            })
    void ordinaryLine_staysAsItIs(String line) {
        assertThat(WithoutSecrets.line(line)).isEqualTo(line);
    }
}
