package io.tidemark.pipeline.keys;

import io.tidemark.crypto.MalformedKey;
import io.tidemark.crypto.keyset.RecoveryPrivateKey;
import io.tidemark.crypto.keyset.RecoveryPublicKey;
import io.tidemark.kmip.text.PemText;
import io.tidemark.kmip.text.UnusableFile;
import io.tidemark.pipeline.base.config.PrivateFile;
import io.tidemark.pipeline.base.config.SecretReference;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.file.WholeFile;
import io.tidemark.pipeline.base.secret.KeyLikeText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** Reads the PEM files of recovery keys. It is a class of its own so that archiving does not load classes for PEM. */
public final class RecoveryKeyFile {
    private static final int MAX_BYTES = 16_384;

    private RecoveryKeyFile() {}

    public static Mono<RecoveryPublicKey> publicKey(Path file, Scheduler files) {
        return Mono.fromCallable(() -> {
                    String text;
                    try (InputStream in = Files.newInputStream(file)) {
                        text = tidy(file, in.readNBytes(MAX_BYTES));
                    } catch (NoSuchFileException absent) {
                        throw new KeysFailed("recovery key " + KeyLikeText.shown(file) + " does not exist", absent);
                    } catch (IOException failure) {
                        throw new KeysFailed("recovery key " + file + " cannot be read: " + failure, failure);
                    }
                    if (text.contains("PRIVATE KEY")) {
                        throw new UsageError(
                                file + " holds a private key: the recovery recipient must be the public key",
                                "openssl pkey -in " + file + " -pubout; and keep the private key in a safe");
                    }
                    return parsed(file, () -> RecoveryPublicKey.parsePem(text));
                })
                .subscribeOn(files);
    }

    /** Reads the file for each subscription, and decrypts it if necessary. The subscriber closes the key. */
    static Mono<RecoveryPrivateKey> privateKey(
            Path file, @Nullable SecretReference passphrase, Map<String, String> environment, Scheduler files) {
        return Mono.fromCallable(() -> {
                    byte[] content = readPrivate(file);
                    try {
                        String pem = tidy(file, content);
                        return passphrase == null || !pem.contains("ENCRYPTED")
                                ? parsed(file, () -> RecoveryPrivateKey.parsePem(pem, null))
                                : opened(file, pem, passphrase, environment);
                    } finally {
                        Arrays.fill(content, (byte) 0);
                    }
                })
                .subscribeOn(files)
                .doOnDiscard(RecoveryPrivateKey.class, RecoveryPrivateKey::close);
    }

    /** The public half lies beside the key and is open to others, and closing it would not help. */
    private static byte[] readPrivate(Path file) throws IOException {
        try {
            return PrivateFile.read("recovery key", file, MAX_BYTES);
        } catch (UsageError refused) {
            if (Files.isRegularFile(file)
                    && Files.isReadable(file)
                    && Files.size(file) <= MAX_BYTES
                    && WholeFile.SMALL.text(file).contains("BEGIN PUBLIC KEY")) {
                throw new UsageError(
                        file + " is the public half of a recovery key, which decrypts nothing",
                        "name the private key from the safe, whose file has no .pub",
                        refused);
            }
            throw refused;
        }
    }

    private static RecoveryPrivateKey opened(
            Path file, String pem, SecretReference passphrase, Map<String, String> environment) {
        try (PassphraseReadings readings = PassphraseReadings.of(passphrase, environment)) {
            return parsed(file, () -> readings.first(secret -> RecoveryPrivateKey.parsePem(pem, secret)));
        }
    }

    /** Returns the keys of the file without anything that an editor has added. */
    private static String tidy(Path file, byte[] content) {
        try {
            return PemText.blocks(content).stream().map(PemText.Block::tidy).collect(Collectors.joining());
        } catch (UnusableFile unusable) {
            throw new KeysFailed("recovery key " + file + ": " + unusable.getMessage(), unusable.hint(), unusable);
        }
    }

    private static <T> T parsed(Path file, Supplier<T> parse) {
        try {
            return parse.get();
        } catch (MalformedKey malformed) {
            throw new KeysFailed("recovery key " + file + ": " + malformed.getMessage(), malformed);
        }
    }
}
