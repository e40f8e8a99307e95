package io.tidemark.pipeline.keys.tde;

import io.tidemark.crypto.SecretBytes;
import io.tidemark.crypto.tde.keys.KeyFileVersion;
import io.tidemark.crypto.tde.keys.KeyRing;
import io.tidemark.crypto.tde.keys.PrincipalKeyHeader;
import io.tidemark.crypto.tde.keys.ProviderFile;
import io.tidemark.crypto.tde.keys.ProviderFile.FileOptions;
import io.tidemark.crypto.tde.keys.ProviderFile.Provider;
import io.tidemark.crypto.tde.keys.RelationKeyFile;
import io.tidemark.crypto.tde.keys.RelationKeyFile.RelationKey;
import io.tidemark.pipeline.keys.provider.FileKeyProvider;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import reactor.core.scheduler.Schedulers;

/**
 * The key files of a database whose principal key is at a provider of its own. pg_tde numbers such providers from 1 in each
 * database.
 */
public final class DatabaseKeys {
    private static final SecureRandom RANDOM = new SecureRandom();

    private DatabaseKeys() {}

    /**
     * Returns the database's files in {@code pg_tde/}, by name.
     *
     * @param ring key ring of the provider {@code own}
     * @param principal lent
     * @param keys lent
     */
    public static Map<String, byte[]> files(
            long database, Path ring, String name, SecretBytes principal, List<RelationKey> keys) {
        PrincipalKeyHeader header = PrincipalKeyHeader.signed(
                KeyFileVersion.TDE_4, new PrincipalKeyHeader.Info(database, 1, name, Instant.EPOCH), principal, RANDOM);
        ProviderFile providers = ProviderFile.read(ByteBuffer.allocate(0))
                .with(new Provider(1, "own", new FileOptions(ring.toString())));
        return Map.of(
                database + "_keys",
                RelationKeyFile.of(header, keys, principal, RANDOM).content(),
                database + "_providers",
                providers.content());
    }

    /** Writes a key ring with this one key. */
    public static Path ring(Path file, String name, SecretBytes principal) {
        try {
            Files.write(file, KeyRing.record(name, principal));
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
            return file;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the principal keys in the key rings that the providers describe. */
    public static PrincipalKeys asDescribed() {
        return new PrincipalKeys(provider -> new FileKeyProvider(
                provider.name(), Path.of(((FileOptions) provider.options()).path()), Schedulers.immediate()));
    }
}
