package io.tidemark.sinks.sftp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.StoreUnavailable;
import io.tidemark.sinks.testing.sftp.OpenSsh;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.security.Security;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which servers are trusted, and which keys can log in. */
@Tag("slow")
final class SftpLoginTest {

    @TempDir
    Path directory;

    private OpenSsh server;

    @BeforeEach
    void start() throws IOException {
        server = new OpenSsh(directory);
    }

    @AfterEach
    void stop() throws IOException {
        if (server != null) {
            server.close();
        }
    }

    private void logIn(@Nullable Path knownHosts, @Nullable String fingerprint, SshKey key) {
        SftpSettings settings = new SftpSettings(
                "127.0.0.1", server.port(), OpenSsh.user(), directory.toString(), knownHosts, fingerprint);
        try (SftpConnection connection = new SftpConnection(settings, key, new SecureRandom())) {
            assertThat(connection.exists("none").block()).isFalse();
        }
    }

    @Test
    void login_installsNoProvider_andSetsNoProperty() {
        withKey(server.key(), null);

        assertThat(Security.getProvider("BC")).isNull();
        assertThat(System.getProperties().stringPropertyNames()).noneMatch(name -> name.contains("sshd"));
    }

    private void withFingerprint(String fingerprint) {
        logIn(null, fingerprint, new KeyInFile(server.key(), null));
    }

    private void withKnownHosts(String text) throws IOException {
        logIn(Files.writeString(directory.resolve("hosts"), text), null, new KeyInFile(server.key(), null));
    }

    private void withKey(Path key, @Nullable String passphrase) {
        logIn(server.knownHosts(), null, new KeyInFile(key, passphrase));
    }

    private String line(String key) throws IOException {
        return "[127.0.0.1]:" + server.port() + " " + Files.readString(directory.resolve(key + ".pub"));
    }

    @Test
    void fingerprint_ofAnyKeyOfTheHost_isAccepted() throws IOException {
        withFingerprint(server.fingerprint("host"));
        withFingerprint(server.fingerprint("host-ecdsa"));
    }

    @Test
    void knownHosts_withAnyKeyOfTheHost_isAccepted_alsoHashed() throws IOException {
        withKnownHosts("# a comment\nnot a key\n\n" + line("host-ecdsa"));
        OpenSsh.run("ssh-keygen", "-Hf", server.knownHosts().toString());
        withKnownHosts(Files.readString(server.knownHosts()));

        assertThat(server.connections()).isEqualTo(2);
    }

    @Test
    void hostThatIsNotTheConfiguredOne_isRefusedBeforeTheLogin() throws IOException {
        String real = server.fingerprint("host");

        assertThatThrownBy(() -> withFingerprint(server.fingerprint("key")))
                .isInstanceOf(AccessRefused.class)
                .hasMessageContainingAll("does not have the configured fingerprint", real);
        Map<String, String> files = Map.of(
                "",
                "is not in",
                line("host").replace("[127.0.0.1]:" + server.port(), "127.0.0.1"),
                "is not in",
                line("host").replace("127.0.0.1", "127.0.0.2"),
                "is not in",
                "@cert-authority " + line("host"),
                "is not in",
                line("key"),
                "differs from",
                line("host") + "@revoked * " + Files.readString(directory.resolve("host.pub")),
                "is revoked");
        files.forEach((text, why) -> assertThatThrownBy(() -> withKnownHosts(text))
                .as(text)
                .isInstanceOf(AccessRefused.class)
                .hasMessageContainingAll(why, real));
        assertThatThrownBy(() -> logIn(directory.resolve("none"), null, new KeyInFile(server.key(), null)))
                .isInstanceOf(AccessRefused.class)
                .hasMessageContaining("no such file");

        assertThat(directory.resolve("sshd.log")).content().doesNotContain("Accepted");
    }

    @Test
    void keys_ofEachUsualKind_logIn() throws IOException {
        withKey(server.newKey("rsa", "-t", "rsa", "-b", "2048", "-N", ""), null);
        withKey(server.newKey("pem", "-t", "rsa", "-b", "2048", "-m", "PEM", "-N", ""), null);
        withKey(server.newKey("ecdsa", "-t", "ecdsa", "-N", ""), null);
    }

    @Test
    void keyWithAPassphrase_needsIt() throws IOException {
        Path key = server.newKey("locked", "-t", "ed25519", "-a", "1", "-N", "open sesame");

        withKey(key, "open sesame");
        assertThatThrownBy(() -> withKey(key, null))
                .isInstanceOf(AccessRefused.class)
                .hasMessageContaining("is missing");
        assertThatThrownBy(() -> withKey(key, "other"))
                .isInstanceOf(AccessRefused.class)
                .hasMessageContaining("is wrong");
    }

    @Test
    void keyThatCannotLogIn_isRefused_andAServerThatIsAwayIsUnavailable() throws IOException {
        assertThatThrownBy(() -> withKey(directory.resolve("host"), null))
                .isInstanceOf(AccessRefused.class)
                .hasMessageContaining("authorized_keys");
        assertThatThrownBy(() -> withKey(directory.resolve("key.pub"), null))
                .isInstanceOf(AccessRefused.class)
                .hasMessageContaining("not a private key");
        server.close();
        assertThatThrownBy(() -> withKey(server.key(), null))
                .isInstanceOf(StoreUnavailable.class)
                .hasMessageContaining("Connection refused");
    }
}
