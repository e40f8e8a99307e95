package io.tidemark.pipeline.keys;

import static io.tidemark.pipeline.keys.Await.one;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.crypto.keyset.RecoveryPrivateKey;
import io.tidemark.pipeline.base.config.SecretReference;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.UsageError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.scheduler.Schedulers;

/**
 * A recovery key opens with the passphrase that a person types from paper, even if an earlier version has encrypted the key
 * with additional invisible characters.
 */
@Tag("slow")
final class RecoveryPassphraseTest {
    private static final String TYPED = "korrekt pferd bätterie";
    private static final String BOM = "\uFEFF";

    @TempDir
    Path directory;

    private Path secret(String name, byte[] content) throws IOException {
        Path file = Files.write(directory.resolve(name), content);
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    }

    /** Earlier versions used the whole file without its last newline. */
    private Path sealed(String passphrase) throws IOException {
        try (RecoveryPrivateKey key = RecoveryPrivateKey.generate(new SecureRandom())) {
            return secret(
                    "recovery.pem",
                    key.toEncryptedPem(passphrase.toCharArray(), new SecureRandom())
                            .getBytes(UTF_8));
        }
    }

    private void opens(Path key, SecretReference passphrase) {
        one(RecoveryKeyFile.privateKey(key, passphrase, Map.of("PAPER", TYPED), Schedulers.immediate()))
                .close();
    }

    @Test
    void passphraseFile_asAnyEditorSavesIt_opensTheKeyOfTheTypedPassphrase() throws Exception {
        Path key = sealed(TYPED);
        for (String saved : List.of(TYPED, TYPED + "\n", TYPED + "\r\n", BOM + TYPED, TYPED + "\n\n", "\n" + TYPED)) {
            opens(key, new SecretReference.OfFile(secret("passphrase", saved.getBytes(UTF_8))));
        }
        opens(key, new SecretReference.OfFile(secret("passphrase", (BOM + TYPED + "\r\n").getBytes(UTF_16LE))));
    }

    @Test
    void keyThatWasSealedWithInvisibleCharacters_opensWithItsOldFileAndFromPaper() throws Exception {
        for (String old : List.of(TYPED + "\r", BOM + TYPED, BOM + TYPED + "\r", TYPED + "\n", TYPED + " ")) {
            Path key = sealed(old);

            opens(key, new SecretReference.OfFile(secret("passphrase", (old + "\n").getBytes(UTF_8))));
            opens(key, new SecretReference.OfEnvironment("PAPER"));
        }
        Path key = sealed("two\nlines");
        opens(key, new SecretReference.OfFile(secret("passphrase", "two\nlines\n".getBytes(UTF_8))));
    }

    @Test
    void keyFile_withByteOrderMarkAndWindowsLineEnds_isRead() throws Exception {
        Path key = sealed(TYPED);
        Files.writeString(key, BOM + Files.readString(key).replace("\n", "\r\n"));

        opens(key, new SecretReference.OfEnvironment("PAPER"));
    }

    @Test
    void wrongPassphrase_isReportedWithoutQuotingIt() throws Exception {
        Path key = sealed("another");
        SecretReference passphrase = new SecretReference.OfFile(secret("passphrase", (TYPED + "\n").getBytes(UTF_8)));

        assertThatThrownBy(() -> opens(key, passphrase))
                .isInstanceOf(KeysFailed.class)
                .hasMessageContaining("cannot be decrypted with this passphrase")
                .satisfies(e -> assertThat(e.getMessage()).doesNotContain("pferd"));
    }

    @Test
    void publicHalf_inPlaceOfThePrivateKey_isCalledThat() throws Exception {
        try (RecoveryPrivateKey key = RecoveryPrivateKey.generate(new SecureRandom())) {
            Path half = Files.writeString(
                    directory.resolve("recovery.key.pub"), key.publicKey().toPem());
            Files.setPosixFilePermissions(half, PosixFilePermissions.fromString("rw-r--r--"));

            assertThatThrownBy(() -> opens(half, null))
                    .isInstanceOf(UsageError.class)
                    .hasMessageContaining("is the public half");
        }
    }
}
