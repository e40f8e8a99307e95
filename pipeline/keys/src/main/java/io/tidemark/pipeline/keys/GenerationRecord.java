package io.tidemark.pipeline.keys;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;
import static java.util.Objects.requireNonNull;

import io.tidemark.crypto.keyset.CheckValue;
import io.tidemark.crypto.keyset.Generation;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.RepositoryMarker;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.sealed.SmallDocuments;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.text.JsonFields;
import io.tidemark.pipeline.repository.catalog.text.JsonLines;
import io.tidemark.pipeline.repository.catalog.text.UtcTime;
import io.tidemark.sinks.ObjectName;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * The dates and recipients of a generation of the keyset. It is stored when the generation is pruned, or left behind by a re-encryption.
 *
 * @param cluster the uuid under which the generation was made
 * @param commitment generations with the same one have the same encryption keys
 * @param keys the number of encryption keys; 0 if this host could not decrypt the generation
 * @param removed null while the repository has the generation
 */
public record GenerationRecord(
        String cluster,
        int number,
        Instant created,
        String commitment,
        int keys,
        List<RecipientKey> recipients,
        @Nullable Instant removed) {
    private static final String PREFIX = ObjectNames.KEYS + "record.";

    /**
     * Returns the generations that a repository has or had, the oldest first.
     *
     * @param unreadable is told of each record that is left out
     */
    public static List<GenerationRecord> all(Repository repository, KeysetAccess access, Consumer<String> unreadable) {
        Map<ObjectName, GenerationRecord> all = new LinkedHashMap<>();
        for (ObjectName name : awaitList(repository.objects().names(PREFIX))) {
            awaitOptional(SmallDocuments.read(repository.objects(), name, GenerationRecord::parse)
                            .onErrorResume(
                                    Unreadable::isAboutOneObject,
                                    why -> Mono.fromRunnable(
                                            () -> unreadable.accept(String.valueOf(why.getMessage())))))
                    .ifPresent(one -> all.put(name, one));
        }
        for (GenerationStatus status : awaitList(access.survey(repository.store(), repository.marker()))) {
            if (!status.recipients().isEmpty()) {
                Generation generation =
                        Generation.parse(await(GenerationStore.bytes(repository.store(), status.number())));
                GenerationRecord present = new GenerationRecord(
                        generation.cluster(),
                        status.number(),
                        generation.created(),
                        generation.commitment(),
                        status.keys(),
                        generation.recipients().stream().map(RecipientKey::of).toList(),
                        null);
                all.put(present.name(), present);
            }
        }
        Map<String, Instant> begun = new HashMap<>();
        all.values().forEach(one -> begun.merge(one.cluster, one.created, BinaryOperator.minBy(Instant::compareTo)));
        begun.put(repository.marker().cluster(), Instant.MAX);
        return all.values().stream()
                .sorted(Comparator.comparing((GenerationRecord one) -> requireNonNull(begun.get(one.cluster)))
                        .thenComparingInt(GenerationRecord::number))
                .toList();
    }

    /** Stores the record, unless the repository has one for this generation. */
    public void keep(SealedObjects objects, Instant now) {
        byte[] line = JsonLines.line(out -> {
            out.name("format")
                    .value(1)
                    .name("cluster")
                    .value(cluster)
                    .name("generation")
                    .value(number);
            out.name("created")
                    .value(UtcTime.format(created))
                    .name("commitment")
                    .value(commitment)
                    .name("keys")
                    .value(keys);
            out.name("removed").value(UtcTime.format(removed == null ? now : removed));
            out.name("recipients").beginArray();
            for (RecipientKey key : recipients) {
                out.beginObject().name("kind").value(key.kind()).name("name").value(key.name());
                out.name("provider").value(key.provider()).name("id").value(key.id());
                out.name("check").value(key.check()).endObject();
            }
            out.endArray();
        });
        awaitDone(SmallDocuments.put(objects, name(), "generation", line, now));
    }

    private ObjectName name() {
        return ObjectName.of(String.format(Locale.ROOT, "%s%s.%08d", PREFIX, cluster, number));
    }

    private static GenerationRecord parse(byte[] line) {
        JsonFields fields = JsonFields.parse("record", ByteBuffer.wrap(line));
        fields.whole("format", 1, 1);
        return new GenerationRecord(
                fields.text("cluster", RepositoryMarker.CLUSTER),
                fields.integer("generation", 1, Generation.MAX_NUMBER),
                fields.time("created"),
                fields.text("commitment"),
                fields.integer("keys", 0, Generation.MAX_NUMBER),
                fields.objects("recipients").stream()
                        .map(key -> new RecipientKey(
                                key.text("kind"),
                                key.text("name"),
                                key.textOrNull("provider"),
                                key.textOrNull("id"),
                                key.isNull("check")
                                        ? null
                                        : key.parsed("check", CheckValue::new).hex()))
                        .toList(),
                fields.time("removed"));
    }
}
