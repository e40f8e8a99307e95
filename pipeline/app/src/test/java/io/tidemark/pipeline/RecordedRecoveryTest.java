package io.tidemark.pipeline;

import static io.tidemark.pipeline.RecordedCluster.file;
import static io.tidemark.pipeline.RecordedCluster.segment;
import static io.tidemark.pipeline.RecordedCluster.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.demo.scratch.ScratchDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Restores a recorded cluster whose encryption has changed since the backup, or whose last WAL is not archived. */
@Tag("slow")
final class RecordedRecoveryTest {
    /** Where the server has stopped writing in segment D. */
    private static final int WRITTEN = 0x269A8;

    @TempDir
    private Path directory;

    private RecordedCluster cluster;
    private Path data;
    private String copy;

    @BeforeEach
    void init() throws IOException {
        cluster = new RecordedCluster(directory);
        data = cluster.data;
        copy = directory.resolve("copy").toString();
    }

    private String[] replacing(String how, String... more) {
        return Stream.concat(
                        how.equals("--delta")
                                ? Stream.of("restore", how, "--same-cluster", "--to", data.toString())
                                : Stream.of("restore", how),
                        Stream.of(more))
                .toArray(String[]::new);
    }

    /** The backup has keys and plain WAL. Segments A and B are archived, and C and D are not. */
    private void crash() throws IOException {
        cluster.at("keys").backup();
        cluster.at("crashed").archive("AB");
        cluster.leave("C");
    }

    private static String autoConf(Path restored) throws IOException {
        return Files.readString(restored.resolve("postgresql.auto.conf"));
    }

    private byte[] inRestoredWal(char digit, String ring) throws IOException {
        return RecordedCluster.ciphered(
                data, file(ring), segment(digit), Files.readAllBytes(data.resolve("pg_wal/" + segment(digit))));
    }

    private void assertLastWalIsThere() throws IOException {
        assertThat(Arrays.mismatch(inRestoredWal('C', "keyring.per"), file("wal/" + segment('C'))))
                .isEqualTo(-1);
        assertThat(Arrays.mismatch(inRestoredWal('D', "keyring.per"), file("wal/" + segment('D') + ".partial")))
                .isGreaterThanOrEqualTo(WRITTEN);
        byte[] onDisk = Files.readAllBytes(data.resolve("pg_wal/" + segment('D')));
        assertThat(Arrays.copyOfRange(onDisk, WRITTEN, onDisk.length))
                .as("no keystream is given away")
                .containsOnly(0);
        assertThat(Arrays.mismatch(onDisk, file("crashed/pg_wal/" + segment('D'))))
                .as("a new key")
                .isLessThan(16);
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                assertThat(Files.readString(file, StandardCharsets.ISO_8859_1).contains("secret row"))
                        .as("plain rows in %s", file)
                        .isFalse();
            }
        }
    }

    @Test
    void backupFromBeforePgTde_getsTheLibraryAndKeys_andTheLastCommits() throws IOException {
        cluster.at("before").backup();
        cluster.at("keys").archive("89");
        cluster.at("crashed").archive("AB");
        cluster.leave("C");

        cluster.must(replacing("--delta", "--config-of-backup"));

        assertThat(autoConf(data)).contains("shared_preload_libraries = 'pg_tde'", "pg_tde.wal_encrypt = 'on'");
        assertThat(data.resolve("pg_tde/1664_providers")).hasBinaryContent(file("crashed/pg_tde/1664_providers"));
        assertLastWalIsThere();
    }

    @Test
    void libraryAlone_isLoaded_onlyIfTheTargetNeedsIt() throws IOException {
        cluster.at("before").backup();
        write(data.resolve("pg_wal/" + segment('8')), file("wal/" + segment('8')));
        cluster.push(segment('8'));

        assertThat(cluster.must("restore", "--to", copy, "--dry-run").said())
                .contains("shared_preload_libraries = 'pg_tde'");
        assertThat(cluster.must("restore", "--to", copy, "--dry-run", "--immediate")
                        .said())
                .doesNotContain("pg_tde");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--in-place", "--delta"})
    void unarchivedWal_getsANewKey_andEncryptionStaysOn(String how) throws IOException {
        crash();
        // PostgreSQL has recycled an older segment.
        Files.move(data.resolve("pg_wal/" + segment('B')), data.resolve("pg_wal/" + segment('E')));

        assertThat(cluster.must(replacing(how)).said()).contains("principal key \"second\"");

        assertLastWalIsThere();
        assertThat(data.resolve("postgresql.conf"))
                .content()
                .contains("pg_tde.wal_encrypt = on", "pg_tde.enforce_encryption = on");
        assertThat(autoConf(data)).doesNotContain("pg_tde.");
    }

    @Test
    void copyWithoutTheOldDirectory_encryptsItsWalToo() throws IOException {
        crash();

        cluster.must("restore", "--to", copy);

        assertThat(autoConf(Path.of(copy))).contains("pg_tde.wal_encrypt = 'on'");
    }

    @Test
    void deltaThatWasInterrupted_findsTheWalWithItsKeys() throws IOException {
        crash();
        cluster.must(replacing("--delta"));
        // The run has ended when it had removed the old WAL and the old keys.
        Files.delete(data.resolve("global/pg_control"));
        ScratchDirectory.delete(data.resolve("pg_tde"));
        write(
                data.resolve("tidemark.restore"),
                ("{\"label\":\"20261225T000000Z-0a1b2c\",\"directory\":\"" + data
                                + "\",\"started\":\"2026-12-25T00:00:00.000000Z\",\"delta\":true}")
                        .getBytes(StandardCharsets.UTF_8));

        cluster.must(replacing("--delta"));

        assertLastWalIsThere();
    }

    @Test
    void walWhoseKeyIsAway_isRefused_unlessTheUserGivesItUp() throws IOException {
        crash();
        cluster.set("cluster.prod.tde.keep-internal-keys=false");
        try (Stream<Path> kept = Files.walk(directory.resolve("repository"))) {
            kept.filter(path -> path.endsWith("tde-keys")).toList().forEach(ScratchDirectory::delete);
        }
        cluster.loseKeyRing();
        String[] restore = replacing("--in-place", "--principal-key", "other:elsewhere", "--new-internal-keys");

        RecordedCluster.Ended refused = cluster.run(restore);

        assertThat(refused.code()).as(refused.said()).isEqualTo(8);
        assertThat(refused.said()).contains(segment('C'), "keyring.per", "--without-old-wal");
        assertThat(data.resolve("pg_wal/" + segment('D'))).hasBinaryContent(file("crashed/pg_wal/" + segment('D')));
        cluster.must(Stream.concat(Stream.of(restore), Stream.of("--without-old-wal"))
                .toArray(String[]::new));
    }

    /** The pages under the lost key look like the end of the WAL. */
    @Test
    void walThatGoesOnUnderALostKey_isRefused() throws IOException {
        crash();
        byte[] keys = file("crashed/pg_tde/wal_keys");
        write(data.resolve("pg_tde/wal_keys"), Arrays.copyOf(keys, keys.length - 104));

        RecordedCluster.Ended refused = cluster.run(replacing("--in-place"));

        assertThat(refused.code()).as(refused.said()).isEqualTo(4);
        assertThat(refused.said()).contains("a key that is lost", "--lsn 0/D0");
    }

    @Test
    void walDiskThatHasSurvived_isReadWithTheKeysInTheRepository() throws IOException {
        crash();
        Path disk = Files.move(data.resolve("pg_wal"), directory.resolve("disk"));
        ScratchDirectory.delete(data);
        Files.createDirectory(data);

        cluster.must(replacing("--in-place", "--tablespace-map", "pg_wal=" + disk));

        assertLastWalIsThere();
    }

    @Test
    void before_findsTheDropInWalThatIsStillEncrypted_orSaysThatItCannot() throws IOException {
        cluster.set("cluster.prod.tde.keep-internal-keys=false");
        cluster.at("keys").backup();
        cluster.at("crashed").archive("A");
        cluster.loseKeyRing();
        cluster.archive("BC");
        String[] restore = {
            "restore",
            "--to",
            copy,
            "--before",
            "drop table t",
            "--dry-run",
            "--principal-key",
            "other:elsewhere",
            "--new-internal-keys"
        };

        RecordedCluster.Ended away = cluster.run(restore);
        assertThat(away.code()).as(away.said()).isEqualTo(8);
        assertThat(away.said())
                .contains(segment('B') + " may hold the drop", "keyring.per does not exist", "--lsn 0/A");
        assertThat(cluster.must("wal", "find", "--dropped").said())
                .contains("Segment " + segment('B') + " was skipped");

        cluster.bringKeyRing();
        assertThat(cluster.run(restore).said())
                .contains("2 transactions match", "--lsn 0/A", "--lsn 0/B")
                .doesNotContain("may be more");
        assertThat(cluster.must("wal", "inspect", segment('B')).said()).contains("0/B0");
    }

    @Test
    void providerThatARestoreHasAdded_comesFromALaterCapture() throws IOException {
        crash();
        cluster.push(segment('C'));
        cluster.at("rekeyed");
        write(data.resolve("pg_wal/00000002.history"), file("wal/00000002.history"));
        cluster.push("00000002.history");
        for (String segment : List.of("00000002000000000000000D", "00000002000000000000000E")) {
            cluster.leave(segment, "other.per");
            cluster.push(segment);
        }

        String said = cluster.must("restore", "--to", copy).said();

        assertThat(said).contains("principal key \"third\" of other").doesNotContain("CANNOT");
        assertThat(Path.of(copy, "pg_tde/1664_providers")).hasBinaryContent(file("rekeyed/pg_tde/1664_providers"));
    }
}
