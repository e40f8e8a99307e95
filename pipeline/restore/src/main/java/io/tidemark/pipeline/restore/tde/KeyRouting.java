package io.tidemark.pipeline.restore.tde;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.tde.keys.ProviderFile;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.restore.request.KeyChoice;
import io.tidemark.pipeline.restore.tde.NeededKeys.Found;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Where the restored server gets its principal keys. The plan decides this, and each run follows it. Not secret.
 *
 * @param origins the origin's keys that the server keeps, by the records of their providers
 * @param named the databases for which the user has named a key
 * @param spared databases that nobody wants, and whose own key is not available. Replay still writes into them, so they get another key
 * @param spare the file of the key that they get; null if a key ring in the copy is made for them
 * @param omitted databases that were dropped before the backup, and whose key is not available. Their key files are not restored
 * @param notes what the user should know about all this
 */
record KeyRouting(
        List<Found> origins,
        Map<Long, KeyChoice.Named> named,
        Set<Long> spared,
        @Nullable String spare,
        Set<Long> omitted,
        List<String> notes) {
    /** Returns the origin's keys that the server will ask for, each of them once. */
    List<NeededKey> needed() {
        return NeededKey.merged(
                origins.stream().flatMap(found -> found.keys().stream()).toList());
    }

    /** Returns whether a database gets another principal key than the other ones. */
    boolean hasOwnKey(long database) {
        return named.containsKey(database) || spared.contains(database);
    }

    /** Returns the files with the chosen records of their providers. */
    TdeFiles withProviders(TdeFiles files) {
        TdeFiles changed = files;
        for (Found found : origins) {
            if (found.replacement().isPresent() && found.source().written() == null) {
                long owner = found.source().place().owner();
                changed = changed.with(
                        TdeFiles.providersName(owner),
                        changed.providers(owner)
                                .orElseThrow()
                                .with(found.replacement().orElseThrow())
                                .content());
            }
        }
        return changed;
    }

    /** Returns the records that replay must write instead of the origin's, by their positions. */
    Map<Lsn, ByteBuffer> providersInWal() {
        Map<Lsn, ByteBuffer> records = new HashMap<>();
        for (Found found : origins) {
            Lsn written = found.source().written();
            if (written != null) {
                found.replacement()
                        .ifPresent(provider -> records.put(
                                written,
                                ByteBuffer.wrap(ProviderFile.read(ByteBuffer.allocate(0))
                                        .with(provider)
                                        .content())));
            }
        }
        return records;
    }

    /** Returns whether the WAL must be rewritten for this. */
    boolean changesWal() {
        return !named.isEmpty() || !spared.isEmpty() || !providersInWal().isEmpty();
    }
}
