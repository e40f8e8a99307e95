package io.tidemark.pipeline.maintenance.keyset;

import io.tidemark.crypto.KeyAccess;
import io.tidemark.crypto.SecretBytes;
import io.tidemark.crypto.keyset.RecoveryPrivateKey;
import io.tidemark.crypto.keyset.RecoveryPublicKey;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.keys.RecoveryKeyPlace;
import io.tidemark.pipeline.repository.stage.SmallFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Makes a recovery key: two PEM files in OpenSSL's format. Only the owner may read the private one. Existing files are never
 * overwritten, because they may be the only copy of another recovery key.
 */
public final class RecoveryKeyPair {
    private final SecureRandom random;
    private final Scheduler files;

    public RecoveryKeyPair(SecureRandom random, Scheduler files) {
        this.random = random;
        this.files = files;
    }

    /** The two files. */
    public record Made(Path privateFile, Path publicFile, RecoveryPublicKey publicKey) {}

    /**
     * Generates a key and writes {@code file} and {@code file.pub} durably.
     *
     * @param passphrase encrypts the private half (PBES2); null for no encryption; lent: the caller wipes it
     * @param configured where the configuration expects the public half; null if it gets no copy
     * @throws io.tidemark.pipeline.base.failure.UsageError if the passphrase has characters that are invisible on paper
     */
    public Mono<Made> make(Path file, char @Nullable [] passphrase, @Nullable Path configured) {
        return Mono.fromCallable(() -> {
                    if (passphrase != null) {
                        PaperPassphrase.require(passphrase);
                    }
                    Path publicFile = Path.of(file + ".pub");
                    requireFree(file);
                    requireFree(publicFile);
                    if (configured != null) {
                        requireFree(configured);
                    }
                    try (RecoveryPrivateKey key = RecoveryPrivateKey.generate(random)) {
                        writePrivate(file, key, passphrase);
                        byte[] pem = key.publicKey().toPem().getBytes(StandardCharsets.US_ASCII);
                        write(publicFile, pem, "rw-r--r--");
                        if (configured != null) {
                            configure(configured, pem, file);
                        }
                        return new Made(file, configured == null ? publicFile : configured, key.publicKey());
                    }
                })
                .subscribeOn(files);
    }

    /** The copy is written last and whole, because {@code setup} takes it for the sign that the key was made. It may be the pair's own file. */
    private static void configure(Path configured, byte[] pem, Path privateKey) {
        try {
            RecoveryKeyPlace.record(configured, privateKey);
            if (Files.notExists(configured)) {
                SmallFile.createWhole(configured, pem, "rw-------");
            }
        } catch (IOException failure) {
            throw new StoreFailed(
                    "cannot write " + configured + ": " + SystemWords.of(failure),
                    "copy " + privateKey + ".pub there",
                    failure);
        }
    }

    private void writePrivate(Path file, RecoveryPrivateKey key, char @Nullable [] passphrase) {
        byte[] pem;
        if (passphrase == null) {
            try (SecretBytes plain = key.toPem()) {
                pem = plain.copy(KeyAccess.insecure());
            }
        } else {
            pem = key.toEncryptedPem(passphrase, random).getBytes(StandardCharsets.US_ASCII);
        }
        try {
            write(file, pem, "rw-------");
        } finally {
            Arrays.fill(pem, (byte) 0);
        }
    }

    private static void requireFree(Path file) {
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            throw exists(file, null);
        }
    }

    private static void write(Path file, byte[] content, String mode) {
        try {
            SmallFile.create(file, content, mode);
        } catch (FileAlreadyExistsException there) {
            throw exists(file, there);
        } catch (IOException failure) {
            throw new StoreFailed("cannot write " + file + ": " + failure, failure);
        }
    }

    private static RefusedForSafety exists(Path file, @Nullable Throwable cause) {
        return new RefusedForSafety(
                file + " exists: a recovery key is never overwritten",
                "name another file, or move that one to its safe first",
                cause);
    }
}
