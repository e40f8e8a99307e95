package io.tidemark.pipeline.keys;

import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.repository.catalog.RepositoryMarker;
import io.tidemark.pipeline.repository.catalog.SmallObject;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.text.JsonFields;
import io.tidemark.pipeline.repository.catalog.text.JsonLines;
import io.tidemark.sinks.ObjectMissing;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * The object {@code keys/origin}, with which a re-encryption begins a repository. Such a repository has no marker until it is complete, so no
 * version of Tidemark opens it before.
 *
 * @param source the uuid of the repository that is re-encrypted
 * @param sourceId the id of that repository. Its siblings have the same uuid, but other decisions about expiry
 * @param backup the only backup, for an export; null for the whole history
 * @param cluster the new uuid
 */
public record RepositoryOrigin(
        String source, String sourceId, @Nullable BackupLabel backup, String cluster) {
    private static final ObjectName NAME = ObjectName.of(ObjectNames.KEYS + "origin");

    /** With this object, {@code init} may put a lost marker back. */
    private static final ObjectName DONE = ObjectName.of(ObjectNames.KEYS + "origin.done");

    private static final int MAX_BYTES = 4096;

    /** Emits nothing if no re-encryption has begun the repository. */
    public static Mono<RepositoryOrigin> read(ObjectStore store) {
        return SmallObject.read(store, NAME, MAX_BYTES)
                .map(text -> {
                    JsonFields fields = JsonFields.parse(NAME.value(), text);
                    fields.whole("format", 1, 1);
                    return new RepositoryOrigin(
                            fields.text("source"),
                            fields.text("sourceId"),
                            fields.isNull("backup") ? null : fields.parsed("backup", BackupLabel::new),
                            fields.text("cluster", RepositoryMarker.CLUSTER));
                })
                .onErrorComplete(ObjectMissing.class)
                .onErrorMap(
                        IllegalArgumentException.class,
                        wrong -> new IntegrityFailed(store.location() + ": " + wrong.getMessage(), wrong));
    }

    /** Stores this origin, and emits the one that counts: another run may have been first. */
    public Mono<RepositoryOrigin> put(ObjectStore store) {
        return GenerationStore.put(store, NAME, json(), MAX_BYTES).then(read(store));
    }

    /** Declares the repository complete, and stores its marker. */
    public Mono<Void> finish(ObjectStore store, RepositoryMarker marker) {
        return GenerationStore.put(store, DONE, json(), MAX_BYTES)
                .then(GenerationStore.put(store, ObjectNames.MARKER, marker.toJson(), RepositoryMarker.MAX_BYTES))
                .then();
    }

    public static Mono<Boolean> isFinished(ObjectStore store) {
        return store.stat(DONE).hasElement();
    }

    /** Fails if a re-encryption has begun this repository and has not finished it. Otherwise emits nothing. */
    public static <T> Mono<T> refuseUnfinished(ObjectStore store) {
        return store.stat(NAME)
                .flatMap(begun -> isFinished(store))
                .flatMap(isFinished -> isFinished
                        ? Mono.empty()
                        : Mono.error(new StoreFailed(
                                "the repository in " + store.location()
                                        + " cannot be used yet: its re-encryption is not finished",
                                "use the old configuration until the command reencrypt has ended with --finish")));
    }

    private byte[] json() {
        return JsonLines.line(out -> {
            out.name("format").value(1);
            out.name("source").value(source);
            out.name("sourceId").value(sourceId);
            out.name("backup").value(backup == null ? null : backup.value());
            out.name("cluster").value(cluster);
        });
    }
}
