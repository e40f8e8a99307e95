package io.tidemark.pipeline.repository.catalog.heads;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;

import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.sealed.SmallDocuments;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.text.JsonFields;
import io.tidemark.pipeline.repository.stage.Buffers;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.StoredObject;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A cache below {@code index/} that is replaced as a whole. Its objects are numbered, and the highest number counts.
 *
 * @param path below {@code index/}
 */
public record IndexDocument(SealedObjects objects, String path) {
    private static final int MAX_BYTES = 32 << 20;

    private String prefix() {
        return ObjectNames.index(path).value() + "/";
    }

    private List<ObjectName> names() {
        return awaitList(objects.names(prefix())
                .filter(name -> name.value().substring(prefix().length()).matches("[0-9]{8}"))
                .onErrorComplete(AccessRefused.class));
    }

    /**
     * Returns the content; empty if there is none that can be read.
     *
     * @param parse gets one object of JSON for each line, and may throw {@link IllegalArgumentException}
     */
    public <T> Optional<T> read(Function<Stream<JsonFields>, T> parse) {
        List<ObjectName> names = names();
        try {
            return names.isEmpty()
                    ? Optional.empty()
                    : awaitOptional(Buffers.bytes(
                                            objects.exactly().file(names.get(names.size() - 1), MAX_BYTES, facts -> {}))
                                    .onErrorComplete(
                                            why -> why instanceof AccessRefused || Unreadable.isAboutOneObject(why)))
                            .map(text -> parse.apply(new String(text, StandardCharsets.UTF_8)
                                    .lines()
                                    .map(line -> JsonFields.parse(prefix(), StandardCharsets.UTF_8.encode(line)))));
        } catch (IllegalArgumentException unusable) {
            return Optional.empty();
        }
    }

    /** Stores a new object, and deletes the older ones. Does nothing if the text is too long. Fails with the store's errors. */
    public void replace(byte[] lines, Instant now) {
        List<ObjectName> older = names();
        int last = older.isEmpty()
                ? 0
                : Integer.parseInt(older.get(older.size() - 1).value().substring(prefix().length()));
        ObjectName name = ObjectName.of(prefix() + String.format(Locale.ROOT, "%08d", (last + 1) % 100_000_000));
        if (lines.length <= MAX_BYTES && await(SmallDocuments.put(objects, name, "index", lines, now))) {
            older.forEach(old -> awaitDone(objects.forget(old)));
        }
    }

    /** Returns a text that changes if somebody replaces the object. */
    public static String version(StoredObject object) {
        return object.sizeBytes() + "@" + object.modified();
    }
}
