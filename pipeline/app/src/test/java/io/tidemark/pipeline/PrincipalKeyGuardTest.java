package io.tidemark.pipeline;

import static io.tidemark.pipeline.RecordedCluster.file;
import static io.tidemark.pipeline.RecordedCluster.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.KeyAccess;
import io.tidemark.crypto.tde.keys.KeyRing;
import io.tidemark.crypto.tde.keys.ProviderFile;
import io.tidemark.kmip.message.attribute.State;
import io.tidemark.kmip.testing.Dialect;
import io.tidemark.kmip.testing.Pki;
import io.tidemark.kmip.testing.ScriptedKmipServer;
import io.tidemark.kmip.testing.ScriptedKms;
import io.tidemark.kmip.testing.ServerTls;
import io.tidemark.pipeline.RecordedCluster.Ended;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A recorded cluster has its principal keys at a scripted KMIP server, which only pg_tde's own files name. */
@Tag("slow")
final class PrincipalKeyGuardTest {
    private static final int REFUSED = 8;

    private final ScriptedKms kms = new ScriptedKms(Dialect.PYKMIP);
    private RecordedCluster cluster;
    private ScriptedKmipServer server;
    private ProviderFile.KmipOptions options;
    private String first;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        cluster = new RecordedCluster(directory);
        cluster.set("cluster.prod.connection=host=" + directory);
        Pki pki = Pki.in(Files.createDirectory(directory.resolve("pki")));
        server = ScriptedKmipServer.start(pki, ServerTls.good(), kms);
        options = new ProviderFile.KmipOptions(
                "localhost",
                server.port(),
                pki.file("client-alice.crt").toString(),
                pki.file("client-alice.key").toString(),
                pki.file("ca.crt").toString());
        try (KeyRing ring = KeyRing.read(file("keyring.per"))) {
            first = kms.keep("alice", "first", ring.named("first").get(0).key().copy(KeyAccess.insecure()));
            kms.keep("alice", "second", ring.named("second").get(0).key().copy(KeyAccess.insecure()));
        }
        at("keys");
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void kmipCommands_useTheProviderOfPgTde() {
        assertThat(ended(0, "kmip query")).contains("localhost:" + server.port());
        assertThat(ended(0, "kmip locate --provider kms")).contains("first", "second");
    }

    @Test
    void keyOfTheServer_isNeitherDestroyedNorRevoked_evenBeforeAnyBackup() {
        configureTheKms();

        assertThat(ended(REFUSED, "kmip destroy --name first --yes"))
                .contains("uses it for", "wal_keys", "--even-if-needed");
        ended(REFUSED, "kmip destroy --dry-run " + first);
        ended(REFUSED, "kmip revoke --name first --reason key-compromise --yes");
        assertThat(kms.state(first)).isEqualTo(State.PRE_ACTIVE);

        assertThat(ended(0, "kmip revoke --name first --reason key-compromise --yes --even-if-needed"))
                .contains("uses it for");
        assertThat(kms.state(first)).isEqualTo(State.COMPROMISED);
    }

    @Test
    void keyOfAKeptBackup_isNotDestroyed_butRevokedWithAWarning() throws IOException {
        configureTheKms();
        backUpAndRotate();

        assertThat(ended(REFUSED, "kmip destroy --name first --yes"))
                .contains("a restore of backup")
                .doesNotContain("uses it for");
        ended(REFUSED, "keys audit first");
        assertThat(ended(0, "kmip revoke --name first --reason key-compromise --yes"))
                .contains("warning", "a restore of backup");
    }

    @Test
    void keyThatNothingNames_isNotDestroyed_whileSomethingCannotBeAsked() {
        configureTheKms();
        String destroy = "kmip destroy --name second --yes";

        assertThat(ended(REFUSED, destroy)).contains("its standbys are not known");
        assertThat(ended(REFUSED, destroy + " --set repository.far.directory=/nowhere"))
                .contains("\"far\" cannot be read");
        cluster.set("cluster.prod.data-directory=/nowhere");
        assertThat(ended(REFUSED, destroy)).contains("is not on this host");
        ended(0, destroy + " --even-if-needed");
    }

    @Test
    void check_warnsOfACompromisedKeyOfTheServer() {
        kms.put(first, State.COMPROMISED);

        assertThat(cluster.run("check", "--dry-run").said()).containsPattern("WARN +pg_tde .*\"first\".*compromised");
    }

    @Test
    void check_warnsOfADestroyedKeyThatAnOlderBackupNeeds() throws IOException {
        backUpAndRotate();
        assertThat(cluster.run("check", "--dry-run").said()).doesNotContainPattern("WARN +old keys");

        kms.put(first, State.DESTROYED);

        assertThat(cluster.run("check", "--dry-run").said()).containsPattern("WARN +old keys .*\"first\"");
    }

    private void backUpAndRotate() throws IOException {
        cluster.backup();
        cluster.later(Duration.ofMinutes(1));
        at("crashed");
        cluster.archive("ABC");
    }

    private void at(String moment) throws IOException {
        write(
                cluster.at(moment).data.resolve("pg_tde/1664_providers"),
                ProviderFile.read(ByteBuffer.allocate(0))
                        .with(new ProviderFile.Provider(-1, "kms", options))
                        .content());
    }

    private void configureTheKms() {
        Stream.of(
                        "hosts.0=localhost:" + server.port(),
                        "certificate=" + options.certPath(),
                        "key=" + options.keyPath(),
                        "trust=" + options.caPath())
                .forEach(setting -> cluster.set("keys.provider.ours.kmip." + setting));
    }

    private String ended(int code, String command) {
        Ended ended = cluster.run(command.split(" ", -1));
        assertThat(ended.code()).as(ended.said()).isEqualTo(code);
        return ended.said();
    }
}
