package io.tidemark.pipeline.tools.tde;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.tde.keys.WalKeyFile;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.repository.json.Json;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The content of a {@code pg_tde} directory, without the keys themselves.
 *
 * @param files the files with keys
 * @param ranges all ranges of WAL in the order of their file, including invalid ones and those without a start
 * @param damage faults in the files, whether their principal keys could be fetched or not
 */
public record KeyReport(
        List<KeyFile> files,
        List<Range> ranges,
        @Json.Hidden List<Provider> providers,
        List<TidemarkException> damage) {
    /** Returns whether every principal key that the server needs was fetched and is the right one. */
    public boolean allOpened() {
        return files.stream().allMatch(file -> file.principalKey().problem() == null);
    }

    /**
     * A file with wrapped keys.
     *
     * @param scope {@code server}, {@code default}, {@code database 5}
     * @param dropped whether its database no longer exists. Then its principal key is not fetched
     */
    public record KeyFile(
            String file,
            String version,
            String scope,
            Principal principalKey,
            List<Relation> relations,
            boolean dropped) {}

    /**
     * The principal key that wraps the keys of a file.
     *
     * @param provider the provider's name in pg_tde
     * @param type {@code file}, {@code vault-v2}, {@code kmip}
     * @param checkValue null if the key was not fetched
     * @param problem why the key could not be fetched; null if it was, or is not needed
     */
    public record Principal(
            String name,
            String provider,
            String type,
            String created,
            @Nullable String checkValue,
            @Nullable String problem) {}

    /** @param fingerprint of the wrapped key; it is the same in all copies of the entry */
    public record Relation(long tablespace, long relation, String cipher, String fingerprint) {}

    /** @param start null if no WAL has been written in this range yet */
    public record Range(
            WalKeyFile.Kind type,
            String cipher,
            @Nullable Long timeline,
            @Nullable Lsn start,
            String fingerprint) {}

    /**
     * @param scope {@code global}, {@code database 5}
     * @param keys names of the keys that key files use, each once
     */
    public record Provider(
            int id, String name, String scope, String type, Map<String, String> options, List<String> keys) {}
}
