package io.tidemark.pipeline;

import static io.tidemark.pipeline.RecordedCluster.file;
import static io.tidemark.pipeline.RecordedCluster.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.SecretBytes;
import io.tidemark.crypto.tde.keys.KeyFileVersion;
import io.tidemark.crypto.tde.keys.KeyRing;
import io.tidemark.crypto.tde.keys.PrincipalKeyHeader;
import io.tidemark.crypto.tde.keys.RelationKeyFile;
import io.tidemark.pipeline.demo.scratch.ScratchDirectory;
import io.tidemark.pipeline.keys.tde.DatabaseKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A recorded cluster gets a second database with a principal key of its own. pg_tde keeps its key file after DROP DATABASE. */
@Tag("slow")
final class DroppedDatabaseTest {
    private static final long TENANT = 16_500;
    private static final String KEY = "tenant";

    @TempDir
    private Path directory;

    private RecordedCluster cluster;

    @BeforeEach
    void createDatabase() throws IOException {
        cluster = new RecordedCluster(directory).at("keys");
        // No server listens there.
        cluster.set("cluster.prod.connection=host=" + directory);
        try (SecretBytes key = SecretBytes.copyOf(new byte[16])) {
            SecureRandom random = new SecureRandom();
            PrincipalKeyHeader header = PrincipalKeyHeader.signed(
                    KeyFileVersion.TDE_4, new PrincipalKeyHeader.Info(TENANT, -1, KEY, Instant.EPOCH), key, random);
            write(
                    cluster.data.resolve("pg_tde/" + TENANT + "_keys"),
                    RelationKeyFile.of(header, List.of(), key, random).content());
            Files.write(directory.resolve("keyring.per"), KeyRing.record(KEY, key), StandardOpenOption.APPEND);
        }
        write(cluster.data.resolve("base/" + TENANT + "/PG_VERSION"), file("keys/PG_VERSION"));
    }

    private void dropDatabase() throws IOException {
        ScratchDirectory.delete(cluster.data.resolve("base/" + TENANT));
    }

    private void destroyKey() throws IOException {
        cluster.bringKeyRing();
    }

    private String backup() {
        return cluster.backup().said().lines().findFirst().orElseThrow().substring("backup ".length());
    }

    private RecordedCluster.Ended keys() {
        return cluster.run("tde", "keys", cluster.data.resolve("pg_tde").toString());
    }

    @Test
    void audit_afterTheDrop_namesOnlyTheOlderBackup() throws IOException {
        String before = backup();
        assertThat(cluster.run("keys", "audit", KEY).said()).contains("IN USE");

        dropDatabase();
        cluster.archive("A");

        assertThat(refusedAudit())
                .contains("restore   backup " + before, "left over by node", TENANT + "_keys")
                .doesNotContain("IN USE");

        String after = backup();

        assertThat(refusedAudit()).contains("restore   backup " + before).doesNotContain(after);
        assertThat(cluster.run("keys", "audit", "first").said()).contains("IN USE", before, after);
    }

    /** A restore of the older backup still asks for the key. */
    private String refusedAudit() {
        RecordedCluster.Ended audit = cluster.run("keys", "audit", KEY);
        assertThat(audit.code()).as(audit.said()).isEqualTo(8);
        return audit.said();
    }

    @Test
    void withoutTheKey_noCommandComplains() throws IOException {
        dropDatabase();
        destroyKey();

        assertThat(cluster.backup().said()).doesNotContain("KEYS MISSING", KEY);
        assertThat(cluster.run("check", "--dry-run").said())
                .contains("every principal key can be fetched", "dropped databases")
                .doesNotContainPattern("(FAIL|WARN) +pg_tde");
        assertThat(keys().code()).as(keys().said()).isZero();
        assertThat(keys().said()).contains("dropped database " + TENANT);
        assertThat(cluster.must("keys", "audit").said()).doesNotContain("NEEDS", "without all internal keys");
        Path moved = Files.copy(directory.resolve("keyring.per"), directory.resolve("moved.per"));
        cluster.must("tde", "change-provider", cluster.data.toString(), "ring", "path=" + moved);
    }

    /** pg_tde lets the user delete a global provider that only dropped databases name. */
    @Test
    void lostAndDamagedFilesOfTheDatabase_areNoDamage() throws IOException {
        try (SecretBytes key = SecretBytes.copyOf(new byte[16])) {
            Map<String, byte[]> own = DatabaseKeys.files(TENANT + 1, directory.resolve("gone"), "own", key, List.of());
            write(cluster.data.resolve("pg_tde/16501_keys"), own.get("16501_keys"));
        }
        write(cluster.data.resolve("pg_tde/16502_keys"), new byte[100]);

        assertThat(cluster.backup().said()).doesNotContain("KEYS MISSING", "KEYS DAMAGED");
        assertThat(keys().code()).as(keys().said()).isZero();
    }

    @Test
    void databaseInATablespace_stillNeedsItsKey_alsoWhileTheTablespaceIsNotMounted() throws IOException {
        dropDatabase();
        destroyKey();
        Path space = directory.resolve("space");
        Files.createSymbolicLink(
                Files.createDirectories(cluster.data.resolve("pg_tblspc")).resolve("16400"), space);
        assertThat(keys().code()).as("the link leads nowhere").isEqualTo(5);

        Files.createDirectory(space);
        assertThat(keys().code()).as("the mount point is empty").isEqualTo(5);

        Path database = Files.createDirectories(space.resolve("PG_17_202406281/" + TENANT));
        assertThat(keys().code()).as("the database is there").isEqualTo(5);
        assertThat(cluster.run("check", "--dry-run").said()).contains("needs principal key \"" + KEY + "\"");

        Files.delete(database);
        assertThat(keys().code()).isZero();
    }

    @Test
    void copyOfTheKeyFilesAlone_saysNothingAboutDatabases() throws IOException {
        destroyKey();
        ScratchDirectory.delete(cluster.data.resolve("base"));

        assertThat(keys().code()).isEqualTo(5);
    }
}
