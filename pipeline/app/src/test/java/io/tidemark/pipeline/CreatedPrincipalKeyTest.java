package io.tidemark.pipeline;

import static io.tidemark.pipeline.RecordedCluster.file;
import static io.tidemark.pipeline.RecordedCluster.write;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.SecretBytes;
import io.tidemark.crypto.tde.keys.RelationKeyFile;
import io.tidemark.kmip.message.Operation;
import io.tidemark.kmip.message.attribute.State;
import io.tidemark.kmip.testing.Dialect;
import io.tidemark.kmip.testing.Pki;
import io.tidemark.kmip.testing.Reply;
import io.tidemark.kmip.testing.ScriptedKmipServer;
import io.tidemark.kmip.testing.ScriptedKms;
import io.tidemark.kmip.testing.ServerTls;
import io.tidemark.pipeline.RecordedCluster.Ended;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code restore --create-principal-key} on a recorded cluster whose principal keys are lost. */
@Tag("slow")
final class CreatedPrincipalKeyTest {
    private static final int RECORD = 292;

    @TempDir
    private Path directory;

    private RecordedCluster cluster;
    private Path copy;
    private Path ring;

    @BeforeEach
    void init() throws IOException {
        cluster = new RecordedCluster(directory).at("keys");
        copy = directory.resolve("copy");
        ring = directory.resolve("new.ring");
    }

    private void backUpAndLoseTheKeys() throws IOException {
        cluster.backup();
        cluster.loseKeyRing();
    }

    private Ended restore(String... more) {
        return cluster.run(
                Stream.concat(Stream.of("restore", "--to=" + copy, "--principal-key=new:fresh"), Stream.of(more))
                        .toArray(String[]::new));
    }

    private Ended create(Path file, String... more) {
        return restore(Stream.concat(
                        Stream.of("--create-principal-key", "--set=keys.provider.new.file=" + file), Stream.of(more))
                .toArray(String[]::new));
    }

    private static String ended(int code, Ended ended) {
        assertThat(ended.code()).as(ended.said()).isEqualTo(code);
        return ended.said();
    }

    private RelationKeyFile keyFile() throws IOException {
        return RelationKeyFile.read(ByteBuffer.wrap(Files.readAllBytes(copy.resolve("pg_tde/5_keys"))));
    }

    private void assertCopyIsUnder(SecretBytes key, int bytes) throws IOException {
        try (key) {
            assertThat(key.length()).isEqualTo(bytes);
            RelationKeyFile keys = keyFile();
            assertThat(keys.entries())
                    .isNotEmpty()
                    .allSatisfy(entry -> keys.unwrap(entry, key).close());
        }
    }

    private SecretBytes keyInRing() throws IOException {
        return RecordedCluster.principalKey(
                Files.readAllBytes(ring), keyFile().header().orElseThrow());
    }

    @Test
    void newRing_isMadeByTheRunAlone_andItsKeyOnlyOnce() throws IOException {
        backUpAndLoseTheKeys();

        assertThat(ended(0, create(ring, "--dry-run")))
                .contains("\"fresh\" will be created with 128 bits in the key ring " + ring, "Back it up");
        write(copy.resolve("somebody's"), new byte[1]);
        ended(8, create(ring));
        assertThat(ring).doesNotExist();
        Files.delete(copy.resolve("somebody's"));

        assertThat(ended(0, create(ring))).contains("was created in the key ring");
        assertThat(Files.getPosixFilePermissions(ring)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertCopyIsUnder(keyInRing(), 16);

        byte[] first = Files.readAllBytes(ring);
        copy = directory.resolve("second");
        assertThat(ended(0, create(ring))).contains("exists already").doesNotContain("was created");
        assertThat(ring).hasSize(RECORD).hasBinaryContent(first);
        assertCopyIsUnder(keyInRing(), 16);
    }

    @Test
    void recoverySheet_hasACommandThatNeedsOnlyTheRecoveryKey() throws IOException {
        cluster.must(
                "keys",
                "recovery-key",
                "--out",
                directory.resolve("recovery.key").toString());
        cluster.set("keys.recipients.1.recovery=" + directory.resolve("recovery.key.pub"));
        cluster.set("cluster.prod.tde.keep-internal-keys=false");
        cluster.must("keys", "rotate");
        String sheet = cluster.must("init").said();
        backUpAndLoseTheKeys();
        Files.delete(directory.resolve("box.key"));
        Matcher command = Pattern.compile(
                        "(?s)  tidemark (restore .*?recovery.key)\n.*If pg_tde.*(  --principal-key .*?/PATH/keyring)\n")
                .matcher(sheet);
        assertThat(command.find()).as(sheet).isTrue();

        // No server starts on recorded files.
        String words = (command.group(1) + command.group(2))
                .replace("--start", "--set keys.memory=/PATH/state")
                .replace("/PATH/DATA", copy.toString())
                .replace("/PATH/keyring", ring.toString())
                .replace("/PATH", directory.toString());
        ended(0, cluster.runOnNewHost(words.split("[\\s\\\\]+")));

        assertCopyIsUnder(keyInRing(), 16);
    }

    @Test
    void existingRing_keepsItsKeys_andGetsOneForTheCipherOfTheBackup() throws IOException {
        write(cluster.data.resolve("postgresql.auto.conf"), "pg_tde.cipher = 'aes_256'\n".getBytes(US_ASCII));
        backUpAndLoseTheKeys();
        write(ring, file("other.per"));

        ended(0, create(ring));

        assertThat(Files.readAllBytes(ring)).startsWith(file("other.per")).hasSize(file("other.per").length + RECORD);
        assertCopyIsUnder(keyInRing(), 32);
    }

    /** A restore that is killed between the creation of the file and the first write leaves such a ring. */
    @Test
    void emptyRing_getsAKeyForTheCipherThatIsAskedFor() throws IOException {
        backUpAndLoseTheKeys();
        write(ring, new byte[0]);

        ended(0, create(ring, "--new-internal-keys", "--cipher=aes-256"));

        assertCopyIsUnder(keyInRing(), 32);
    }

    @Test
    void mistakes_areRefusedBeforeAnythingIsWritten() throws IOException {
        backUpAndLoseTheKeys();
        Path link = Files.createSymbolicLink(directory.resolve("link"), directory);

        assertThat(ended(2, create(link.resolve("copy/ring")))).contains("is inside " + copy);
        assertThat(ended(2, create(directory.resolve("nowhere/ring")))).contains("mkdir -p");
        assertThat(ended(2, create(directory.resolve("box.key")))).contains("is not a key ring");
        assertThat(ended(2, restore("--set=keys.provider.new.file=" + ring)))
                .contains("--create-principal-key creates");
        assertThat(ended(2, cluster.run("restore", "--to=" + copy, "--create-principal-key")))
                .contains("add --principal-key");
        assertThat(copy).doesNotExist();
        assertThat(ring).doesNotExist();
    }

    @Test
    void kmipServer_getsOneKey_despiteAnOutageAndALostAnswer() throws IOException {
        backUpAndLoseTheKeys();
        Pki pki = Pki.in(Files.createDirectory(directory.resolve("pki")));
        ScriptedKms kms = new ScriptedKms(Dialect.COSMIAN);
        try (ScriptedKmipServer server = ScriptedKmipServer.start(pki, ServerTls.good(), kms)) {
            cluster.set("keys.provider.new.kmip.hosts=localhost:" + server.port());
            cluster.set("keys.provider.new.kmip.certificate=" + pki.file("client-alice.crt"));
            cluster.set("keys.provider.new.kmip.key=" + pki.file("client-alice.key"));
            cluster.set("keys.provider.new.kmip.trust=" + pki.file("ca.crt"));
            assertThat(ended(5, restore())).contains("--create-principal-key creates");

            kms.distort(Operation.LOCATE, reply -> Reply.resetting());
            ended(5, restore("--create-principal-key"));
            kms.calm();
            assertThat(kms.ids()).isEmpty();

            kms.distort(Operation.REGISTER, reply -> Reply.resetting());
            ended(5, restore("--create-principal-key"));
            kms.calm();
            assertThat(copy).doesNotExist();

            assertThat(ended(0, restore("--create-principal-key"))).contains("exists already at the KMIP server");
            assertThat(kms.ids()).hasSize(1);
            String id = kms.named("fresh").get(0);
            assertThat(kms.state(id)).isEqualTo(State.PRE_ACTIVE);
            assertCopyIsUnder(SecretBytes.copyOf(kms.bytes(id)), 16);

            kms.put(id, State.DEACTIVATED);
            copy = directory.resolve("second");
            assertThat(ended(5, restore("--create-principal-key"))).contains("is deactivated");
        }
    }
}
