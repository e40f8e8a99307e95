package io.tidemark.it.recover;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads the frozen repository that has backups of format 2, streamed WAL and pg_tde's keys. Its README.md says how it was made. */
final class FrozenEncryptedTest {
    private static final Path HOME = Frozen.HOME.resolveSibling("frozen-2");
    private static final String ROOT = "7e21e1e3481d83e912f0903318f25fec";
    private static final String WAL = "7724351766856793479/wal/00000001/0000000100000000/";
    private static final String STREAMED = "00000001000000000000000C";

    @TempDir
    private Path directory;

    /** Commands write records into a repository, so they get a copy. */
    @BeforeEach
    void copy() throws IOException {
        assertThat(Python.run(List.of(
                                "cp",
                                "-R",
                                HOME + "/repository",
                                HOME + "/keyring.per",
                                Frozen.KEY.toString(),
                                directory.toString()))
                        .code())
                .isZero();
        Files.writeString(directory.resolve("tidemark.yaml"), """
            cluster:
              frozen: { root: %2$s, data-directory: %1$s/data, tde: { providers: { ring: ring } } }
            repository:
              local: { directory: %1$s/repository }
            keys:
              memory: %1$s/state
              provider: { box: { file: %1$s/box.key }, ring: { file: %1$s/keyring.per } }
              recipients: [ { provider: box } ]
            """.formatted(directory, ROOT));
        for (String file : List.of("box.key", "keyring.per", "tidemark.yaml")) {
            Files.setPosixFilePermissions(directory.resolve(file), PosixFilePermissions.fromString("rw-------"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"20261228T135002Z-b66112", "20261228T135007Z-5400bd"})
    void backup_comesBackAsTheServerHadEncryptedIt(String label) throws IOException {
        tidemark("restore", "--to", directory + "/data", "--as-copy", "--backup", label);

        assertThat(digests(label))
                .hasSize(3)
                .allSatisfy((file, digest) ->
                        assertThat(digest("data/" + file)).as(file).isEqualTo(digest));
    }

    @Test
    void archivedAndStreamedWal_isFetchedEncrypted_andIsTheServersOwn() throws IOException {
        tidemark("restore", "--to", directory + "/data", "--as-copy");

        assertThat(digests("wal")).containsKey(STREAMED).allSatisfy((segment, digest) -> {
            String fetched = "data/pg_wal/" + segment;

            tidemark("archive-get", segment, directory + "/" + fetched);
            assertThat(digest(fetched)).isNotEqualTo(digest);
            tidemark(
                    "tde",
                    "decrypt-wal",
                    directory + "/" + fetched,
                    "--name",
                    segment.equals(STREAMED) ? segment + ".partial" : segment,
                    "--output",
                    directory + "/" + segment,
                    "--pg-tde",
                    directory + "/data/pg_tde",
                    "--keyring",
                    directory + "/keyring.per");
            assertThat(digest(segment)).as(segment).isEqualTo(digest);
        });
    }

    @Test
    void verify_findsNoDamage() {
        tidemark("verify");
    }

    @Test
    void recoverPy_readsArchivedAndStreamedWal_withTheRecoveryKey() throws IOException {
        Python python = Python.forRecover();

        assertThat(digests("wal")).containsKey(STREAMED).allSatisfy((segment, digest) -> {
            Python.Outcome read = python.recover(
                    HOME.resolve("repository/frozen"),
                    WAL + segment,
                    "--recovery-key",
                    Frozen.RECOVERY_KEY,
                    "--root",
                    ROOT);
            assertThat(read.code()).as(read.err()).isZero();
            assertThat(TestRoot.sha256(read.bytes())).as(segment).isEqualTo(digest);
        });
    }

    private String digest(String file) {
        return TestRoot.sha256(TestRoot.read(directory.resolve(file)));
    }

    private static Map<String, String> digests(String name) throws IOException {
        return Files.readAllLines(HOME.resolve(name + ".sha256")).stream()
                .map(line -> line.split(" +", 2))
                .collect(Collectors.toMap(words -> words[1], words -> words[0]));
    }

    @Test
    void keyFilesOfTheFullBackup_comeBackFromTheirSpares() throws IOException {
        Path root = directory.resolve("repository/frozen");
        assertThat(Python.run(List.of("cp", "-R", HOME + "/spare", root.toString()))
                        .code())
                .isZero();
        Path spares = root.resolve("spare/backup/20261228T135002Z-b66112");
        List<Path> originals;
        try (Stream<Path> all = Files.walk(spares)) {
            originals = all.filter(Files::isRegularFile)
                    .map(spare -> root.resolve(spares.relativize(spare)))
                    .toList();
        }
        for (Path original : originals) {
            Files.delete(original);
        }

        tidemark("init", "--without-recovery-key");

        assertThat(originals).isNotEmpty().allMatch(Files::exists);
        tidemark("verify");
    }

    @Test
    void claim_isListedWithItsHost_untilItIsReleased() {
        String holds = directory + "/repository/frozen/7724351766856793479/hold";
        assertThat(Python.run(List.of("cp", "-R", HOME + "/claim", holds)).code())
                .isZero();

        tidemark("verify");
        assertThat(tidemark("filling", "--claims"))
                .contains(
                        "56a0e6d4e8bf on backup 20261228T135002Z-b66112 in local, for db1:/srv/copy since 2027-01-03");
        tidemark("filling", "--release", "56a0e6d4e8bf");
        assertThat(Path.of(holds)).isEmptyDirectory();
    }

    private String tidemark(String... words) {
        List<String> command = new ArrayList<>(List.of(
                "env",
                "TIDEMARK_DAEMON__START=never",
                "TIDEMARK_KEYS__MEMORY=" + directory + "/state",
                Python.ROOT + "/deploy/bin/tidemark",
                "--config",
                directory + "/tidemark.yaml"));
        command.addAll(List.of(words));
        Python.Outcome outcome = Python.run(command);
        assertThat(outcome.code()).as(outcome.err()).isZero();
        return new String(outcome.bytes(), StandardCharsets.UTF_8);
    }
}
