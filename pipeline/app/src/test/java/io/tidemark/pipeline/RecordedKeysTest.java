package io.tidemark.pipeline;

import static io.tidemark.pipeline.RecordedCluster.file;
import static io.tidemark.pipeline.RecordedCluster.segment;
import static io.tidemark.pipeline.RecordedCluster.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.KeyAccess;
import io.tidemark.crypto.SecretBytes;
import io.tidemark.crypto.tde.keys.InternalKey;
import io.tidemark.crypto.tde.keys.PrincipalKeyHeader;
import io.tidemark.crypto.tde.keys.RelationKeyFile;
import io.tidemark.pipeline.postgres.PageHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.bouncycastle.crypto.engines.AESEngine;
import org.bouncycastle.crypto.modes.CBCBlockCipher;
import org.bouncycastle.crypto.modes.CBCModeCipher;
import org.bouncycastle.crypto.params.KeyParameter;
import org.bouncycastle.crypto.params.ParametersWithIV;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** New internal keys, {@code --delta}, and what the commands say about keys, on a recorded cluster. */
@Tag("slow")
final class RecordedKeysTest {
    private static final int PAGE = 8192;
    private static final long TABLE = 16_439;
    private static final String TABLE_FILE = "base/5/" + TABLE;

    @TempDir
    private Path directory;

    private RecordedCluster cluster;
    private Path copy;

    @BeforeEach
    void init() throws IOException {
        cluster = new RecordedCluster(directory).at("keys");
        copy = directory.resolve("copy");
    }

    private RecordedCluster.Ended restore(String... more) {
        return cluster.run(Stream.concat(Stream.of("restore", "--to", copy.toString()), Stream.of(more))
                .toArray(String[]::new));
    }

    private void restored(String... more) {
        RecordedCluster.Ended ended = restore(more);
        assertThat(ended.code()).as(ended.said()).isZero();
    }

    private static RelationKeyFile keyFile(Path data) throws IOException {
        return RelationKeyFile.read(ByteBuffer.wrap(Files.readAllBytes(data.resolve("pg_tde/5_keys"))));
    }

    private static InternalKey key(Path data, String ring, long relation) throws IOException {
        RelationKeyFile keys = keyFile(data);
        try (SecretBytes principal =
                RecordedCluster.principalKey(file(ring), keys.header().orElseThrow())) {
            return keys.unwrap(keys.find(1663, relation).orElseThrow(), principal);
        }
    }

    /** Decrypts the main fork of a relation with BouncyCastle, which shares no code with the product's ciphers. */
    private static byte[] decrypted(Path data, long relation, InternalKey key) throws IOException {
        byte[] found = Files.readAllBytes(data.resolve("base/5/" + relation));
        byte[] plain = new byte[found.length];
        for (int block = 0; block < found.length / PAGE; block++) {
            ByteBuffer iv = ByteBuffer.wrap(key.baseIv());
            iv.putInt(12, iv.getInt(12) ^ block);
            CBCModeCipher cipher = CBCBlockCipher.newInstance(AESEngine.newInstance());
            cipher.init(
                    false, new ParametersWithIV(new KeyParameter(key.key().copy(KeyAccess.insecure())), iv.array()));
            cipher.processBlocks(found, block * PAGE, PAGE / 16, plain, block * PAGE);
        }
        return plain;
    }

    /** Each relation of the copy has the origin's pages under another key, and the origin's key opens none of them. */
    private void assertNewKeys(String ring, InternalKey.Cipher cipher) throws IOException {
        assertThat(keyFile(copy).entries())
                .hasSameSizeAs(keyFile(cluster.data).entries())
                .allMatch(entry -> entry.cipher() == cipher);
        for (RelationKeyFile.Entry entry : keyFile(cluster.data).entries()) {
            long relation = entry.relation();
            try (InternalKey old = key(cluster.data, "keyring.per", relation);
                    InternalKey fresh = key(copy, ring, relation)) {
                assertThat(decrypted(copy, relation, fresh)).isEqualTo(decrypted(cluster.data, relation, old));
                byte[] noise = decrypted(copy, relation, old);
                for (int at = 0; at < noise.length; at += PAGE) {
                    assertThat(PageHeader.isSane(noise, at, PAGE)).isFalse();
                }
                if (relation == TABLE) {
                    assertThat(new String(decrypted(copy, relation, fresh), StandardCharsets.ISO_8859_1))
                            .contains("secret row 600");
                }
            }
        }
    }

    @Test
    void newInternalKeys_forAnotherCipher() throws IOException {
        cluster.backup();

        restored("--new-internal-keys", "--cipher", "aes-256");

        assertNewKeys("keyring.per", InternalKey.Cipher.AES_256);
        assertThat(copy.resolve("postgresql.auto.conf")).content().contains("pg_tde.cipher = 'aes_256'");
    }

    /** This is why the destruction of a principal key erases nothing. */
    @Test
    void newInternalKeys_needNoKeyOfTheOrigin_andTheAuditSaysSo() throws IOException {
        cluster.set("cluster.prod.tde.keep-internal-keys=false");
        cluster.backup();
        cluster.loseKeyRing();

        assertThat(cluster.run("keys", "audit", "first").said())
                .contains(
                        "does NOT make backups unreadable", "its rows stay readable", "to make a repository unreadable")
                .doesNotContain("AT RISK");
        assertThat(restore("--principal-key", "other:elsewhere").code()).isEqualTo(5);
        restored("--principal-key", "other:elsewhere", "--new-internal-keys");

        assertNewKeys("other.per", InternalKey.Cipher.AES_128);
    }

    @Test
    void filesThatAreStillEncrypted_getNewKeys_onlyWithTheOldOnes() throws IOException {
        cluster.loseKeyRing();
        cluster.backup();
        assertThat(restore("--principal-key", "other:elsewhere", "--new-internal-keys")
                        .code())
                .isEqualTo(5);
        assertThat(copy).doesNotExist();
        cluster.bringKeyRing();

        restored("--new-internal-keys");

        assertNewKeys("keyring.per", InternalKey.Cipher.AES_128);
    }

    @Test
    void pageThatCannotBeDecrypted_endsTheRestore() throws IOException {
        byte[] table = file("keys/" + TABLE_FILE);
        table[PAGE + 3] ^= 1;
        write(cluster.data.resolve(TABLE_FILE), table);
        cluster.loseKeyRing();
        cluster.backup();
        cluster.bringKeyRing();

        RecordedCluster.Ended ended = restore("--new-internal-keys");

        assertThat(ended.code()).as(ended.said()).isEqualTo(4);
        assertThat(ended.said()).contains("block 1 of '" + TABLE_FILE + "'");
        assertThat(copy.resolve("global/pg_control")).doesNotExist();
    }

    @Test
    void cipher_withoutNewKeys_orUnknown_isAMistake() {
        assertThat(restore("--cipher", "aes-256").said()).contains("add --new-internal-keys");
        assertThat(restore("--new-internal-keys", "--cipher", "des").said()).contains("expected aes-128 or aes-256");
    }

    /** The other node has its own keys. One of its pages is under a third key, as after an interrupted restore. */
    @Test
    void delta_ontoAnotherNode_leavesEachFileUnderOneKey() throws IOException {
        cluster.backup();
        restored("--new-internal-keys");
        byte[] table = Files.readAllBytes(copy.resolve(TABLE_FILE));
        System.arraycopy(file("keys/" + TABLE_FILE), 0, table, 0, PAGE);
        Arrays.fill(table, PAGE, 2 * PAGE, (byte) 7);
        write(copy.resolve(TABLE_FILE), table);
        write(copy.resolve("pg_hba.conf.bak"), new byte[1]);

        restored("--delta");

        for (RelationKeyFile.Entry entry : keyFile(cluster.data).entries()) {
            assertThat(copy.resolve("base/5/" + entry.relation()))
                    .hasBinaryContent(file("keys/base/5/" + entry.relation()));
        }
        assertThat(copy.resolve("pg_tde/5_keys")).hasBinaryContent(file("keys/pg_tde/5_keys"));
        assertThat(copy.resolve("pg_hba.conf.bak")).exists();
    }

    @Test
    void oneDatabase_comesBackEncrypted() throws IOException {
        cluster.backup();

        restored("--database", "postgres");

        assertThat(copy.resolve(TABLE_FILE)).hasBinaryContent(file("keys/" + TABLE_FILE));
    }

    /** Wraps the same internal keys with the principal key "second". */
    private void rotateDatabaseKey() throws IOException {
        PrincipalKeyHeader second = RelationKeyFile.read(ByteBuffer.wrap(file("crashed/pg_tde/5_keys")))
                .header()
                .orElseThrow();
        List<RelationKeyFile.RelationKey> keys = new ArrayList<>();
        for (RelationKeyFile.Entry entry : keyFile(cluster.data).entries()) {
            keys.add(new RelationKeyFile.RelationKey(
                    entry.tablespace(), entry.relation(), key(cluster.data, "keyring.per", entry.relation())));
        }
        try (SecretBytes principal = RecordedCluster.principalKey(file("keyring.per"), second)) {
            write(
                    cluster.data.resolve("pg_tde/5_keys"),
                    RelationKeyFile.of(second, keys, principal, new SecureRandom())
                            .content());
        }
        keys.forEach(one -> one.key().close());
    }

    @Test
    void incrementalBackup_doesNotNeedTheRetiredKeyOfItsParent() throws IOException {
        cluster.set("cluster.prod.tde.keep-internal-keys=false");
        cluster.backup();
        rotateDatabaseKey();
        String incremental = cluster.backup().said();
        assertThat(incremental).contains("incremental");
        String label = incremental.lines().findFirst().orElseThrow().substring("backup ".length());

        assertThat(cluster.run("keys", "audit", "first").said())
                .contains("NEEDED    by backup ")
                .doesNotContain("NEEDED    by backup " + label);
        assertThat(cluster.run("keys", "audit", "second").said()).contains("NEEDED    by backup " + label);
    }

    @Test
    void backup_countsTheUsersTables_notTheirIndexesOrRewrittenCatalogs() {
        assertThat(cluster.backup().said()).contains("not encrypted 1 table on the server: postgres.public.plain");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 132, 1156})
    void damagedProviderFile_endsTheBackupAsDamage(int offset) throws IOException {
        byte[] providers = file("keys/pg_tde/1664_providers");
        providers[offset] ^= 0x40;
        write(cluster.data.resolve("pg_tde/1664_providers"), providers);

        RecordedCluster.Ended backup = cluster.run("backup", "--from-directory", cluster.data.toString());

        assertThat(backup.code()).as(backup.said()).isEqualTo(4);
        assertThat(backup.said()).contains("pg_tde/1664_providers");
    }

    @Test
    void decryptWal_ofAnUnfinishedSegment_doesNotBlameTheKeys() throws IOException {
        cluster.at("crashed");

        RecordedCluster.Ended ended = cluster.run(
                "tde",
                "decrypt-wal",
                cluster.data.resolve("pg_wal/" + segment('D')).toString(),
                "--pg-tde",
                cluster.data.resolve("pg_tde").toString(),
                "--keyring",
                directory.resolve("keyring.per").toString(),
                "--output",
                copy.toString());

        assertThat(ended.code()).isEqualTo(4);
        assertThat(ended.said())
                .contains("is not finished", "--name " + segment('D') + ".partial")
                .doesNotContain("do the keys");
    }
}
