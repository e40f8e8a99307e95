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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A recorded cluster has its principal key at a scripted KMIP server, where it is revoked after the backup. */
@Tag("slow")
final class RevokedKeyTest {
    @TempDir
    private Path directory;

    /** Cosmian still exports a revoked key to Tidemark, but pg_tde asks with Get. PyKMIP answers that too. */
    @ParameterizedTest
    @CsvSource({"COSMIAN, 5", "PYKMIP, 0"})
    void restore_isRefused_ifTheServerWouldNotGetTheKey(Dialect dialect, int code) throws IOException {
        RecordedCluster cluster = new RecordedCluster(directory).at("keys");
        Pki pki = Pki.in(Files.createDirectory(directory.resolve("pki")));
        ScriptedKms kms = new ScriptedKms(dialect);
        try (ScriptedKmipServer server = ScriptedKmipServer.start(pki, ServerTls.good(), kms);
                KeyRing ring = KeyRing.read(file("keyring.per"))) {
            String id =
                    kms.keep("alice", "first", ring.named("first").get(0).key().copy(KeyAccess.insecure()));
            ProviderFile.KmipOptions options = new ProviderFile.KmipOptions(
                    "localhost",
                    server.port(),
                    pki.file("client-alice.crt").toString(),
                    pki.file("client-alice.key").toString(),
                    pki.file("ca.crt").toString());
            write(
                    cluster.data.resolve("pg_tde/1664_providers"),
                    ProviderFile.read(ByteBuffer.allocate(0))
                            .with(new ProviderFile.Provider(-1, "kms", options))
                            .content());
            cluster.backup();
            kms.put(id, State.DEACTIVATED);

            Ended own = cluster.run("restore", "--to=" + directory.resolve("own"));
            Ended named = cluster.run(
                    "restore",
                    "--to=" + directory.resolve("named"),
                    "--principal-key=kms:first",
                    "--set=keys.provider.kms.kmip.hosts.0=localhost:" + server.port(),
                    "--set=keys.provider.kms.kmip.certificate=" + options.certPath(),
                    "--set=keys.provider.kms.kmip.key=" + options.keyPath(),
                    "--set=keys.provider.kms.kmip.trust=" + options.caPath());

            assertThat(own.code()).as(own.said()).isEqualTo(code);
            assertThat(named.code()).as(named.said()).isEqualTo(code);
            if (code != 0) {
                assertThat(own.said()).contains("no longer gives it to pg_tde", "--create-principal-key");
                assertThat(directory.resolve("own")).doesNotExist();
            }
        }
    }
}
