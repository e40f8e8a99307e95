package io.tidemark.pipeline.maintenance.keyset;

import static io.tidemark.pipeline.keys.Await.one;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.crypto.keyset.RecoveryPrivateKey;
import io.tidemark.crypto.keyset.RecoveryPublicKey;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.keys.RecoveryKeyPlace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.scheduler.Schedulers;

class RecoveryKeyPairTest {
    @TempDir
    private Path directory;

    private final RecoveryKeyPair pair = new RecoveryKeyPair(new SecureRandom(), Schedulers.immediate());

    @Test
    void make_withoutPassphrase_writesBothHalvesThePrivateOneForItsOwnerOnly() throws IOException {
        RecoveryKeyPair.Made made = one(pair.make(directory.resolve("recovery.pem"), null, null));

        String text = Files.readString(made.privateFile());
        assertThat(text).startsWith("-----BEGIN PRIVATE KEY-----");
        assertThat(mode(made.privateFile())).isEqualTo("rw-------");
        assertThat(mode(made.publicFile())).isEqualTo("rw-r--r--");
        try (RecoveryPrivateKey key = RecoveryPrivateKey.parsePem(text, null)) {
            assertThat(key.publicKey()).isEqualTo(made.publicKey());
        }
        assertThat(RecoveryPublicKey.parsePem(Files.readString(made.publicFile())))
                .isEqualTo(made.publicKey());
    }

    @Test
    @Tag("slow")
    void make_withPassphrase_writesAnEncryptedPrivateHalf() throws IOException {
        char[] passphrase = "correct horse".toCharArray();

        RecoveryKeyPair.Made made = one(pair.make(directory.resolve("recovery.pem"), passphrase, null));

        String text = Files.readString(made.privateFile());
        assertThat(text).startsWith("-----BEGIN ENCRYPTED PRIVATE KEY-----");
        try (RecoveryPrivateKey key = RecoveryPrivateKey.parsePem(text, passphrase)) {
            assertThat(key.publicKey()).isEqualTo(made.publicKey());
        }
    }

    /** Nobody could type such a passphrase from paper, so the key would never open. */
    @Test
    void make_withACharacterThatNobodySeesOnPaper_isRefusedBeforeAKeyIsMade() {
        for (String passphrase :
                List.of("a\u00a0horse", "horse ", " horse", "ho\u200brse", "ho\trse", "\uFEFFhorse", "horse\r")) {
            assertThatThrownBy(() -> one(pair.make(directory.resolve("recovery.pem"), passphrase.toCharArray(), null)))
                    .isInstanceOf(UsageError.class)
                    .hasMessageContaining("that is invisible on paper")
                    .hasMessageNotContaining("rse");
        }
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void make_whereEitherHalfExists_overwritesNothing() throws IOException {
        Path file = directory.resolve("recovery.pem");
        Files.writeString(file, "mine");
        assertThatThrownBy(() -> one(pair.make(file, null, null))).isInstanceOf(RefusedForSafety.class);
        assertThat(directory.resolve("recovery.pem.pub")).doesNotExist();

        Path other = directory.resolve("other.pem");
        Files.createSymbolicLink(directory.resolve("other.pem.pub"), directory.resolve("nowhere"));
        assertThatThrownBy(() -> one(pair.make(other, null, null))).isInstanceOf(RefusedForSafety.class);
        assertThat(other).doesNotExist();
        assertThat(Files.readString(file)).isEqualTo("mine");
    }

    private static String mode(Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }

    @Test
    void publicHalfForTheConfiguration_knowsWhereThePrivateOneIs_andReplacesNoKey() {
        Path configured = directory.resolve("configured.pub");
        Path key = directory.resolve("recovery.pem");

        one(pair.make(key, null, configured));

        assertThat(configured).hasSameTextualContentAs(directory.resolve("recovery.pem.pub"));
        assertThat(RecoveryKeyPlace.stillHere(configured)).contains(key);
        assertThatThrownBy(() -> one(pair.make(directory.resolve("second.pem"), null, configured)))
                .isInstanceOf(RefusedForSafety.class);
        assertThat(directory.resolve("second.pem")).doesNotExist();
    }
}
