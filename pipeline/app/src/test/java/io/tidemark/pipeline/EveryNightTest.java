package io.tidemark.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.tidemark.pipeline.ProgramUnderTest.Ended;
import io.tidemark.pipeline.backup.source.FakeCluster;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The output of commands that cron runs every night, here on a stopped data directory. */
@Tag("slow")
final class EveryNightTest {
    @TempDir
    Path directory;

    private Path data = Path.of("");
    private ProgramUnderTest tidemark = new ProgramUnderTest(data, Map.of());

    @BeforeEach
    void initialise() throws Exception {
        data = FakeCluster.at(directory.resolve("data"), 11).root();
        Path key = Files.write(directory.resolve("box.key"), new byte[32]);
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
        tidemark = new ProgramUnderTest(
                directory,
                Map.of(
                        "TIDEMARK_KEYS__MEMORY", directory.resolve("state").toString(),
                        "TIDEMARK_CLUSTER__PROD__DATA_DIRECTORY", data.toString(),
                        "TIDEMARK_CLUSTER__PROD__RETENTION__KEEP_LAST", "1",
                        "TIDEMARK_REPOSITORY__LOCAL__DIRECTORY", repository("local"),
                        "TIDEMARK_REPOSITORY__SECOND__DIRECTORY", repository("second"),
                        "TIDEMARK_KEYS__PROVIDER__BOX__FILE", key.toString(),
                        "TIDEMARK_KEYS__RECIPIENTS__0__PROVIDER", "box"));
        // A restore looks for the directory in which the running Tidemark is installed.
        Files.createFile(Files.createDirectory(directory.resolve("lib")).resolve("tidemark.jar"));
        assertThat(tidemark.run("init", "--without-recovery-key").code()).isZero();
    }

    private String repository(String name) throws IOException {
        return Files.createDirectory(directory.resolve(name)).toString();
    }

    @Test
    void withQuiet_aSuccessPrintsNothing_andRequestedOutputStillComes() throws Exception {
        // A restore warns if it cannot read the catalogs of connections and collations.
        try (Stream<Path> maps = Files.find(data, 3, (file, any) -> file.endsWith("pg_filenode.map"))) {
            for (Path map : maps.toList()) {
                for (String catalog : List.of("1262", "2328", "2608", "2610", "3350", "3456", "6100")) {
                    Files.write(map.resolveSibling(catalog), new byte[0], StandardOpenOption.CREATE);
                }
            }
        }
        for (String command : new String[] {
            "backup --from-directory " + data,
            "expire",
            "copy --to second",
            "restore --immediate --to " + directory.resolve("copy")
        }) {
            assertThat(tidemark.runInOwnProcess((command + " --quiet").split(" ")))
                    .as(command)
                    .isEqualTo(new Ended(0, "", ""));
        }
        for (String answer : new String[] {"info", "backup --json --from-directory " + data}) {
            Ended ended = tidemark.run((answer + " --quiet").split(" "));
            assertThat(ended.out()).as(answer).isNotBlank();
            assertThat(ended.err()).as(answer).isEmpty();
        }
    }

    @Test
    void repository_withRulesOfItsOwn_keepsWhatTheseSay() throws Exception {
        String own = " --set repository.second.retention.keep-last=2";
        for (int i = 0; i < 3; i++) {
            assertThat(tidemark.run(("backup --from-directory " + data + own).split(" "))
                            .code())
                    .isZero();
        }

        assertThat(kept("--repository local" + own)).isEqualTo(1);
        assertThat(kept("--repository second" + own)).isEqualTo(2);
        assertThat(kept("--repository second")).isEqualTo(1);
        assertThat(kept("--repository local --set repository.local.retention.window=30d"))
                .isEqualTo(3);
    }

    /** Counts the backups that a rule keeps. The others stay too, because no WAL is archived here. */
    private long kept(String options) throws Exception {
        Ended ended = tidemark.run(("expire --dry-run --json " + options).split(" "));
        assertThat(ended.code()).as(ended.err()).isZero();
        return JsonParser.parseString(ended.out()).getAsJsonObject().getAsJsonArray("backups").asList().stream()
                .filter(backup -> !backup.toString().contains("no newer backup has all"))
                .count();
    }

    @Test
    void withQuiet_aBackupOfDamagedPagesTellsAll_onStandardError() throws Exception {
        Path table = data.resolve("base/5/16432");
        byte[] content = Files.readAllBytes(table);
        content[3 * 8192 + 4000] ^= 1;
        Files.write(table, content);

        Ended ended = tidemark.run("backup", "--quiet", "--from-directory", data.toString());

        assertThat(ended.code()).isEqualTo(4);
        assertThat(ended.out()).isEmpty();
        assertThat(ended.err())
                .contains("BAD BLOCKS    base/5/16432: 3", "is stored, but 1 block in 1 file is damaged");
    }

    /** A running backup holds this lock. The operating system releases it if the backup is killed. */
    @Test
    void backup_whileAnotherOneRuns_isRefused_andNamesThatProcess() throws Exception {
        String[] backup = {"backup", "--full", "--from-directory", data.toString()};
        assertThat(tidemark.run(backup).code()).isZero();
        Path lock;
        try (Stream<Path> state = Files.list(directory.resolve("state"))) {
            lock = state.filter(file -> file.toString().endsWith(".lock"))
                    .findFirst()
                    .orElseThrow();
        }
        try (FileChannel running = FileChannel.open(lock, StandardOpenOption.WRITE)) {
            assertThat(running.lock().isValid()).isTrue();

            Ended refused = tidemark.runInOwnProcess(backup);

            assertThat(refused.code()).as(refused.err()).isEqualTo(9);
            assertThat(refused.err())
                    .containsPattern(
                            "another backup of this cluster is running on this host: process [0-9]+, since 20");
        }
    }
}
