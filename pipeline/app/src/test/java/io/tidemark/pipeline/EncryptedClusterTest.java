package io.tidemark.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.SecretBytes;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.crypto.tde.TdeSet;
import io.tidemark.crypto.tde.keys.KeyRing;
import io.tidemark.crypto.tde.keys.WalKeyFile;
import io.tidemark.crypto.tde.wal.WalCipher;
import io.tidemark.crypto.tde.wal.WalRangeTable;
import io.tidemark.pipeline.ProgramUnderTest.Ended;
import io.tidemark.pipeline.keys.provider.KeyFiles;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A whole cluster with pg_tde 2.2, handled only by commands: its WAL is archived, it is backed up, it is restored with its own
 * principal key and with another one, and its WAL is fetched into the copy.
 */
@Tag("slow")
final class EncryptedClusterTest {
    private static final WalSegmentSize SIZE = WalSegmentSize.MIN;
    private static final String FIRST = "00000001000000000000000F";
    private static final String SECOND = "000000010000000000000010";

    /** Files that a restore writes itself. {@code pg_wal} is compared separately. */
    private static final Set<String> OWN =
            Set.of("postgresql.auto.conf", "recovery.signal", "tidemark.replay", "pg_tde/wal_keys");

    @TempDir
    private Path directory;

    private Path data;

    @BeforeEach
    void server() throws Exception {
        data = directory.resolve("data");
        unpack(TdeSet.unpacked(fixture("base.tar.zst")));
        stop();
        write("keyring.per", TdeSet.read(fixture("keyring.per")));
        write("pg_wal/" + FIRST, TdeSet.unpacked(fixture("wal-raw/" + FIRST + ".zst")));
        Files.createDirectory(directory.resolve("repository"));
        // In an installation, a restore writes down the path of the launcher.
        Files.createDirectory(directory.resolve("lib"));
        new KeyFiles(directory.resolve("box.key")).write(new byte[32]);
        run(data, "init", "--without-recovery-key");
        run(data, "backup", "--from-directory", data.toString());
        push(List.of(FIRST, SECOND));
        rewind();
    }

    private void push(List<String> segments) throws Exception {
        // This segment was written under a range that began after the copy was made.
        for (String keys : List.of("wal_keys", "5_keys", "1663_keys")) {
            write("pg_tde/" + keys, TdeSet.read(fixture("pg_tde-at-end/" + keys)));
        }
        for (String segment : segments) {
            write("pg_wal/" + segment, TdeSet.unpacked(fixture("wal-raw/" + segment + ".zst")));
            run(data, "archive-push", "pg_wal/" + segment);
        }
    }

    /** Restores the state of the backup. */
    private void rewind() throws IOException {
        unpack(TdeSet.unpacked(fixture("base.tar.zst")));
        stop();
        write("keyring.per", TdeSet.read(fixture("keyring.per")));
    }

    @Test
    void cluster_comesBackByteForByte_underItsOwnPrincipalKey() throws Exception {
        Path restored = directory.resolve("restored");

        String said = run(data, "restore", "--to", restored.toString());

        assertThat(said).contains("replayed WAL encrypted", "fxcluster-server");
        assertSame(restored, OWN);
        assertWal(restored, restored.resolve("keyring.per"), "fxcluster-server");
    }

    /** In an emergency, nobody converts the segments first. */
    @Test
    void cluster_comesBackOverWalThatWasArchivedWithoutTheKey() throws Exception {
        Path restored = directory.resolve("restored");
        Files.delete(stored(SECOND));
        Files.delete(data.resolve("keyring.per"));
        push(List.of(SECOND));
        assertThat(stored(SECOND).toString()).contains(SECOND + ".tde.");
        rewind();

        String said = run(data, "restore", "--to", restored.toString(), "--verbose");

        assertThat(said).contains("through segment " + SECOND, "stored under pg_tde's encryption: 1, " + SECOND);
        assertWal(restored, restored.resolve("keyring.per"), "fxcluster-server");
    }

    private Path stored(String segment) throws IOException {
        try (Stream<Path> files = Files.walk(directory.resolve("repository"))) {
            List<Path> found = files.filter(
                            file -> file.getFileName().toString().startsWith(segment))
                    .toList();
            assertThat(found).hasSize(1);
            return found.get(0);
        }
    }

    @Test
    void cluster_comesBackUnderAnotherKey_whenItsOwnIsGone() throws Exception {
        Path restored = directory.resolve("restored");
        Path ring = directory.resolve("other.per");
        byte[] key = new byte[32];
        new Random(9).nextBytes(key);
        try (SecretBytes secret = SecretBytes.copyOf(key)) {
            Files.write(ring, KeyRing.record("clone", secret));
        }
        Files.setPosixFilePermissions(ring, PosixFilePermissions.fromString("rw-------"));
        Files.delete(data.resolve("keyring.per"));

        String said = run(data, "restore", "--to", restored.toString(), "--principal-key", "ring:clone");

        assertThat(said).contains("\"clone\" of ring");
        write("keyring.per", Files.readAllBytes(restored.resolve("keyring.per")));
        Set<String> own = new TreeSet<>(OWN);
        own.addAll(Set.of("pg_tde/5_keys", "pg_tde/1663_keys", "pg_tde/1664_providers", "pg_tde/tidemark.json"));
        assertSame(restored, own);
        assertWal(restored, ring, "clone");
    }

    /** Compares each file of the copy with the origin's, except for new files. */
    private void assertSame(Path restored, Set<String> own) throws IOException {
        int compared = 0;
        try (Stream<Path> files = Files.walk(restored)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                String name = restored.relativize(file).toString();
                if (!own.contains(name) && !name.startsWith("pg_wal/")) {
                    assertThat(file).as(name).hasBinaryContent(Files.readAllBytes(data.resolve(name)));
                    compared++;
                }
            }
        }
        assertThat(compared).isGreaterThan(300);
        assertThat(restored.resolve("base/5/16432")).exists();
        own.forEach(name -> assertThat(restored.resolve(name)).exists());
    }

    /**
     * Compares the WAL, decrypted through the copy's own range, with the origin's: both the WAL in the backup and the WAL that
     * is fetched.
     */
    private void assertWal(Path restored, Path ring, String key) throws Exception {
        WalKeyFile keys = WalKeyFile.read(ByteBuffer.wrap(Files.readAllBytes(restored.resolve("pg_tde/wal_keys"))));
        assertThat(keys.entries()).hasSize(1);
        assertThat(keys.entries().get(0).start()).contains(new WalLocation(TimelineId.FIRST, Lsn.parse("0/F00000")));
        try (KeyRing read = KeyRing.read(Files.readAllBytes(ring));
                SecretBytes principal = read.named(key).get(0).key().duplicate();
                WalRangeTable table = WalRangeTable.open(keys, principal);
                WalCipher cipher = new WalCipher(table, SIZE)) {
            byte[] inBackup = opened(cipher, FIRST, restored.resolve("pg_wal/" + FIRST));
            int same = Arrays.mismatch(inBackup, TdeSet.unpacked(fixture("wal-plain/" + FIRST + ".zst")));
            assertThat(same == -1 || same > 0x80 + 114).isTrue();
            // The command finds the server by the working directory of its process.
            Ended got = new ProgramUnderTest(directory, Map.of())
                    .runInOwnProcess(restored, settings(), "archive-get", SECOND, "pg_wal/RECOVERYXLOG");
            assertThat(got.code()).as(got.said()).isZero();
            Path fetched = restored.resolve("pg_wal/RECOVERYXLOG");
            assertThat(Files.readAllBytes(fetched))
                    .isNotEqualTo(TdeSet.unpacked(fixture("wal-raw/" + SECOND + ".zst")));
            byte[] plain = TdeSet.unpacked(fixture("wal-plain/" + SECOND + ".zst"));
            byte[] opened = opened(cipher, SECOND, fetched);
            // Behind the end of the log there is noise. For another key, rotations are taken out of the WAL.
            assertThat(Arrays.copyOf(opened, 1 << 13)).isEqualTo(Arrays.copyOf(plain, 1 << 13));
        }
    }

    private static byte[] opened(WalCipher cipher, String segment, Path file) throws IOException {
        byte[] wal = Files.readAllBytes(file);
        WalSegmentName name = WalSegmentName.parse(segment);
        cipher.decrypt(new WalLocation(name.timeline(), name.start(SIZE)), ByteBuffer.wrap(wal));
        return wal;
    }

    private static Path fixture(String name) {
        return TdeSet.whole().resolve("cluster").resolve(name);
    }

    private void unpack(byte[] tar) throws IOException {
        Files.createDirectories(data);
        Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwx------"));
        try (TarArchiveInputStream in = new TarArchiveInputStream(new ByteArrayInputStream(tar))) {
            for (TarArchiveEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
                Path path = data.resolve(entry.getName()).normalize();
                if (entry.isDirectory()) {
                    Files.createDirectories(path);
                } else {
                    write(data.relativize(path).toString(), in.readAllBytes());
                }
            }
        }
    }

    private void write(String name, byte[] content) throws IOException {
        Path file = data.resolve(name);
        Files.createDirectories(file.getParent());
        Files.write(file, content);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    }

    /** Gives the directory the control file of a server that was shut down at the checkpoint of its base backup. */
    private void stop() throws IOException {
        Files.deleteIfExists(data.resolve("backup_label"));
        Files.deleteIfExists(data.resolve("tablespace_map"));
        ByteBuffer control = ByteBuffer.wrap(Files.readAllBytes(data.resolve("global/pg_control")))
                .order(ByteOrder.LITTLE_ENDIAN);
        control.putInt(16, 1);
        CRC32C crc = new CRC32C();
        crc.update(control.duplicate().position(0).limit(288));
        control.putInt(288, (int) crc.getValue());
        write("global/pg_control", control.array());
    }

    private List<String> settings() {
        return List.of(
                "cluster.prod.data-directory=" + data,
                "repository.local.directory=" + directory.resolve("repository"),
                "daemon.start=never",
                "keys.memory=" + directory.resolve("memory"),
                "keys.provider.box.file=" + directory.resolve("box.key"),
                "keys.provider.ring.file=" + directory.resolve("other.per"),
                "keys.recipients.0.provider=box");
    }

    private String run(Path where, String... words) {
        Ended ended = new ProgramUnderTest(directory, Map.of()).runIn(where, settings(), words);
        assertThat(ended.code())
                .as("%s%n%s", String.join(" ", words), ended.said())
                .isZero();
        return ended.said();
    }
}
