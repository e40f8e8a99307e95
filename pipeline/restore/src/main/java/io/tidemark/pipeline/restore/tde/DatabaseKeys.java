package io.tidemark.pipeline.restore.tde;

import io.tidemark.crypto.tde.keys.PrincipalKeyHeader;
import io.tidemark.crypto.tde.keys.ProviderFile.Provider;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.keys.tde.replay.KeyChange;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Says which principal key each database had on the origin at the target. The restored server cannot tell, because it may have got
 * other keys. Not secret. Pure.
 */
public final class DatabaseKeys {
    private final TdeFiles inBackup;
    private final LaterKeyFiles later;

    DatabaseKeys(TdeFiles inBackup, LaterKeyFiles later) {
        this.inBackup = inBackup.within(TdeFiles.Scope.WAL);
        this.later = later;
    }

    /** @param provider null if no record of it can be read */
    public record OwnKey(String name, @Nullable Provider provider) {}

    private record Reference(int provider, String name) {}

    /** Returns empty if the database has no key, or the default key. pg_tde too tells that by the provider and the name. */
    public Optional<OwnKey> own(long database) {
        Optional<Reference> byDefault = key(PrincipalKeyHeader.Info.DEFAULT);
        return key(database)
                .filter(key -> !byDefault.equals(Optional.of(key)))
                .map(key -> new OwnKey(
                        key.name(),
                        provider(key.provider() < 0 ? PrincipalKeyHeader.Info.SERVER : database, key.provider())
                                .orElse(null)));
    }

    private Optional<Reference> key(long database) {
        Optional<Reference> key = Optional.ofNullable(inBackup.headers().get(TdeFiles.relationKeysName(database)))
                .map(header ->
                        new Reference(header.info().provider(), header.info().name()));
        for (KeyChange change : later.replay().changes()) {
            if (change.database() == database) {
                key = switch (change.what()) {
                    case ADD_KEY, ROTATE_KEY -> Optional.of(new Reference(change.provider(), change.name()));
                    case DELETE_KEY, INSTALL_EXTENSION -> Optional.empty();
                    case WRITE_PROVIDER, DELETE_PROVIDER, UNKNOWN -> key;
                };
            }
        }
        return key;
    }

    private Optional<Provider> provider(long owner, int id) {
        return later.replay().changes().stream()
                .filter(change -> change.what() == KeyChange.What.WRITE_PROVIDER
                        && change.database() == owner
                        && change.provider() == id)
                .reduce((earlier, last) -> last)
                .flatMap(later::providerOf)
                .or(() -> inBackup.providers(owner).flatMap(file -> file.provider(id)));
    }
}
