package io.tidemark.pipeline.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The configuration and the repositories of a site change after its first day. */
@Tag("slow")
final class ChangedSiteTest {
    private ReleasedRepository site;
    private Path file;

    @BeforeEach
    void install(@TempDir Path directory) throws IOException {
        site = new ReleasedRepository(directory, "1568e9f");
        file = directory.resolve("tidemark.yaml");
    }

    @Test
    void move_leavesANotice_andMakesTheSheetAFinding() throws IOException {
        Files.copy(file, file.resolveSibling("old.yaml"));
        site.run(8, "leave main");
        site.run(0, "init --set repository.second.directory=second");
        site.run(0, "config set repository.second.directory=second");
        assertThat(site.run(8, "leave main").err())
                .contains("only repository \"main\"", "(backup 20261226T073239Z-903c61)");
        site.run(0, "copy --to second");
        assertThat(site.run(0, "leave main --note ticket-4711").out()).contains("unset", "repository.main");
        site.run(0, "restore --to copy --dry-run");
        site.run(0, "config unset repository.main");

        assertThat(check()).contains("[sheet-old]", "it still names repository");
        assertThat(site.run(0, "sheet").out()).contains("second/shop").doesNotContain("main/shop");
        assertThat(check()).doesNotContain("[sheet-old]");
        assertThat(site.runWith("old.yaml", 8, "restore --to copy --yes").err())
                .contains("second/shop", "ticket-4711", "--despite-notice");
        assertThat(file.resolveSibling("copy")).doesNotExist();
        assertThat(site.runWith("old.yaml", 0, "restore --to copy --dry-run --despite-notice")
                        .err())
                .contains("has left");

        Files.write(site.object("main", "keys/notice"), new byte[100]);
        assertThat(site.runWith("old.yaml", 8, "restore --to copy").err()).contains("cannot be read");
        site.runWith("old.yaml", 0, "leave main --undo");
        site.runWith("old.yaml", 0, "restore --to copy --dry-run");
    }

    @Test
    void newRecoveryKey_makesTheSheetAFinding() {
        site.run(0, "sheet");
        site.run(0, "keys recovery-key --out safe.key");
        site.run(0, "config set keys.recipients.1.recovery=safe.key.pub");
        site.run(0, "keys recipients --apply");

        assertThat(check()).contains("[sheet-old]", "it lacks recovery key");
    }

    @Test
    void pause_hasAnEnd_andCanBeEndedSooner() throws IOException {
        Path pause = file.resolveSibling("memory/pause-of-shop");
        site.run(0, "info");
        site.run(2, "daemon pause forever");

        site.run(0, "daemon pause 4h");
        assertThat(Files.getLastModifiedTime(pause).toInstant()).isEqualTo("2026-12-26T16:00:00Z");
        site.run(0, "daemon pause off");
        assertThat(Files.getLastModifiedTime(pause).toInstant()).isBefore("2026-12-26T12:00:00Z");
    }

    private String check() {
        return site.commands
                .run(
                        "check",
                        "--dry-run",
                        "--config=tidemark.yaml",
                        "--set=cluster.shop.connection=host=" + file.getParent())
                .out();
    }

    @Test
    void packsOfAnExpiredBackup_areNoBackupAfterACopy() {
        String second = site.addSecond() + " --repository second";

        assertThat(site.run(0, "info" + second).out()).doesNotContain("interrupted");
        site.run(0, "verify" + second);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "cluster.shop.retention.window=30d",
                "cluster.shop.check.silence=wal-old,rto-missed",
                "repository.main.required=true",
                "daemon.start=never",
                "keys.recipients.0.key=a#b:'c"
            })
    void setting_isSaved_andRemovedAgain(String assignment) throws IOException {
        Files.writeString(file, "# ours\n" + Files.readString(file));
        String before = site.run(0, "config show").out();
        String tried = site.run(0, "config show --set " + assignment).out();

        site.run(0, "config set " + assignment);
        site.run(0, "config set " + assignment.replace('=', ' '));
        assertThat(site.run(0, "config show").out().lines())
                .containsExactlyInAnyOrderElementsOf(tried.lines().toList());

        site.run(0, "config unset " + assignment.replaceFirst("=.*", ""));
        assertThat(site.run(0, "config show").out()).isEqualTo(before);
        assertThat(file).content().startsWith("# ours\n");
    }

    @ParameterizedTest
    @CsvSource({
        "2, set cluster.shop.retention.window=soon",
        "2, set cluster.shop.retention.windw=3d",
        "2, set cluster.main.retention.window=3d",
        "2, set daemon.start",
        "2, unset keys.provider.box",
        "2, unset repository.mian",
        "8, unset repository.main",
        "0, set daemon.start=never --dry-run"
    })
    void mistake_changesNothing(int code, String words) throws IOException {
        String before = Files.readString(file);

        assertThat(site.run(code, "config " + words).err()).doesNotContain("--set");

        assertThat(file).hasContent(before);
    }
}
