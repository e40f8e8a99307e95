package io.tidemark.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.RecordedCluster.Ended;
import io.tidemark.pipeline.cli.console.WrappedLines;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Results must be readable at a glance, so that a problem stands out. The manual shows the same outputs. */
@Tag("slow")
final class ShortOutputTest {

    @TempDir
    Path directory;

    private RecordedCluster cluster;

    @BeforeEach
    void backUp() throws IOException {
        cluster = new RecordedCluster(directory);
        // The recording grows older, and its backups with it.
        cluster.set("cluster.prod.backup.max-age=3650d");
        // Backups are listed by label, and labels of the same second are in random order.
        cluster.later(Duration.ofSeconds(-1));
        cluster.at("before").backup();
        cluster.later(Duration.ZERO);
    }

    @Test
    void backup_printsWhatTheManualShows() throws IOException {
        cluster.at("keys").archive("89");
        assertThat(require("backup", "operate/backup.md", cluster.backup())).hasSizeLessThanOrEqualTo(12);

        Files.move(directory.resolve("repository"), directory.resolve("unmounted"));
        require(
                "backup-failing",
                "operate/backup.md",
                cluster.run("backup", "--from-directory", cluster.data.toString()));
    }

    @Test
    void ordinaryRestore_printsWhatTheManualShows() throws IOException {
        String said = restored();

        assertThat(said.lines()).hasSizeLessThanOrEqualTo(12);
        // The recorded backup is of a stopped directory and has no commit after it, which the manual's example has.
        assertThat(said).contains("note        the backup is of a stopped directory");
        require(
                "restore",
                "reference/restores.md",
                new Ended(
                        0,
                        said.replaceAll("(?m)^note.*\n", "")
                                .replace("none known since the backup", "2026-11-27 02:58:41Z")));
    }

    @Test
    void restore_afterSetup_hasEachNoteOnce_andOnlyThoseThatApply() throws IOException {
        cluster.at("keys").archive("89");
        Files.writeString(cluster.data.resolve("postgresql.conf"), "");
        Files.writeString(cluster.data.resolve("postgresql.auto.conf"), """
                archive_mode = 'on'
                archive_command = 'tidemark archive-push %p'
                primary_slot_name = ''
                primary_conninfo = 'host=a password=hush'
                synchronous_standby_names = 'b'
                """);
        cluster.backup();

        String said = restored();

        assertThat(said.lines()).doesNotHaveDuplicates();
        assertThat(said)
                .containsOnlyOnce("shared_preload_libraries")
                .contains("auto.conf: synchronous_standby_names = 'b'", "auto.conf: primary_conninfo")
                .doesNotContain("archive_mode", "archive_command", "primary_slot_name", "hush");
    }

    @Test
    void verbose_addsTheSettingsAndTheNotesOfEveryCopy() {
        assertThat(restored("--verbose"))
                .contains("archive_mode = 'off'", "archiving is off in the copy", "ALTER SYSTEM RESET");
    }

    @Test
    void info_isShortAndOk_untilWalIsLateOrMissing() throws IOException {
        cluster.at("keys").archive("89");
        cluster.backup();
        cluster.at("crashed").archive("AB");

        assertThat(require("info", "recover/restore.md", cluster.must("info"))).hasSizeLessThanOrEqualTo(12);
        assertThat(cluster.must("info", "--verbose").said())
                .startsWith("prod: OK, recoverable ")
                .contains("keyset ", "timeline ");

        cluster.later(Duration.ofMinutes(185));
        assertThat(cluster.must("info").said())
                .startsWith("prod: WARN, recoverable ")
                .contains("has received no WAL for 3 h", "BACKUP ");
        cluster.later(Duration.ofDays(4000));
        assertThat(cluster.must("info").said()).contains("[backup-old]");

        cluster.later(Duration.ZERO);
        try (Stream<Path> files = Files.walk(directory.resolve("repository"))) {
            for (Path file : files.filter(one -> one.endsWith(RecordedCluster.segment('A')))
                    .toList()) {
                Files.delete(file);
            }
        }
        require("info-failing", "recover/troubleshooting.md", cluster.must("info"));
        require("restore-failing", "recover/troubleshooting.md", restore());
    }

    @Test
    void copy_toANewRepository_printsWhatTheManualShows() throws IOException {
        cluster.at("keys").archive("89");
        cluster.set("repository.paris.directory=" + Files.createDirectory(directory.resolve("paris")));
        cluster.must("init", "--without-recovery-key");

        require("copy", "operate/repositories.md", cluster.must("copy", "--to", "paris"));
    }

    @Test
    void check_withoutAServer_printsWhatTheManualShows() throws IOException {
        cluster.set("cluster.prod.connection=host=" + directory.resolve("run") + " port=5432 user=postgres");

        Ended ended = cluster.run("check");

        // Warnings depend on the host, for example on its free space.
        require(
                "check-failing",
                "recover/on-call.md",
                new Ended(ended.code(), ended.said().replaceAll("(?m)^WARN .*\n( +HINT: .*\n)?", "")));
    }

    @Test
    void longLines_areBrokenOnATerminalOnly_andJsonNever() throws IOException {
        String[] plan = {
            "restore", "--dry-run", "--to", directory.resolve("copy").toString()
        };
        String piped = cluster.must(plan).said();
        String error = cluster.run(
                        "restore", "--to", directory.resolve("copy").toString(), "--time", "2001-01-01 00:00Z")
                .said();
        cluster.onTerminal();

        assertThat(cluster.must(plan).said()).isNotEqualTo(piped).isEqualTo(WrappedLines.of(piped));
        assertThat(cluster.run("restore", "--to", directory.resolve("copy").toString(), "--time", "2001-01-01 00:00Z")
                        .said())
                .isNotEqualTo(error)
                .isEqualTo(WrappedLines.of(error));
        assertThat(cluster.must("info", "--json").said()).hasLineCount(1);
        assertThat(restored("--json").lines()).anyMatch(line -> line.contains("{\"directory\":") && line.endsWith("}"));
    }

    private List<String> require(String name, String page, Ended ended) throws IOException {
        return ExpectedOutput.require(
                name,
                page,
                ended.said()
                        .replaceAll("\\bprod\\b", "main")
                        .replace(directory + "/repository", "/backup/tidemark")
                        .replace(directory + "/run", "/run/postgresql")
                        .replace(directory.toString(), "/srv")
                        .replaceAll("/[\\w./-]+/pg_ctl", "pg_ctl"));
    }

    /** Returns the output of a restore that must succeed. */
    private String restored(String... more) {
        Ended ended = restore(more);
        assertThat(ended.code()).as(ended.said()).isZero();
        return ended.said();
    }

    private Ended restore(String... more) {
        return cluster.run(Stream.concat(
                        Stream.of("restore", "--to", directory.resolve("copy").toString()), Stream.of(more))
                .toArray(String[]::new));
    }
}
