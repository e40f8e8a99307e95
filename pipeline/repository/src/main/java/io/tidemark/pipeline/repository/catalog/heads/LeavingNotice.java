package io.tidemark.pipeline.repository.catalog.heads;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitList;

import io.tidemark.pipeline.base.event.HostTime;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.sealed.SmallDocuments;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.text.JsonFields;
import io.tidemark.pipeline.repository.catalog.text.JsonLines;
import io.tidemark.pipeline.repository.catalog.text.UtcTime;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.StoredObject;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import reactor.core.publisher.Mono;

/**
 * Says that a cluster no longer writes to a repository, so that an old recovery sheet does not restore old data in silence. It is for people:
 * no command goes to a place that it names.
 *
 * @param places the repositories that stay
 */
public record LeavingNotice(Instant time, List<String> places, String note) {
    public static final String PREFIX = ObjectNames.KEYS + "notice.";

    /** Emits the sentence of the newest notice; nothing if the repository has none. A notice that cannot be read counts too. */
    public static Mono<String> in(Repository repository) {
        return newest(repository.store())
                .flatMap(name -> SmallDocuments.read(repository.objects(), name, LeavingNotice::parse)
                        .map(notice -> notice.sentence(repository))
                        .onErrorReturn(Unreadable::isAboutOneObject, unread(repository.toString(), name)));
    }

    /** Does the same by the name alone, which needs no key. */
    public static Mono<String> in(String repository, ObjectStore store) {
        return newest(store).map(name -> unread("repository \"" + repository + "\"", name));
    }

    /**
     * Emits the first notice if each of some repositories has one. Then none of them has the cluster's last commits. Restores, promotions and
     * backups all decide by this.
     */
    public static Mono<String> ofAll(List<Mono<String>> each) {
        return Mono.zip(each, notices -> (String) notices[0]);
    }

    private static Mono<ObjectName> newest(ObjectStore store) {
        return store.list(PREFIX).map(StoredObject::name).takeLast(1).next();
    }

    private static String unread(String repository, ObjectName name) {
        return repository + " has a notice that the cluster has left it, but " + name + " cannot be read";
    }

    private String sentence(Repository repository) {
        return "the cluster has left " + repository + " at " + HostTime.seconds(time)
                + (places.isEmpty() ? "" : ", and later data is in " + String.join(" and ", places))
                + (note.isEmpty() ? "" : ": " + note);
    }

    public void store(SealedObjects objects) {
        byte[] line = JsonLines.line(out -> {
            out.name("format")
                    .value(1)
                    .name("time")
                    .value(UtcTime.format(time))
                    .name("note")
                    .value(note);
            out.name("places").beginArray();
            for (String place : places) {
                out.value(place);
            }
            out.endArray();
        });
        awaitDone(SmallDocuments.put(objects, ObjectName.of(PREFIX + time.toEpochMilli()), "notice", line, time));
    }

    public static void removeAll(SealedObjects objects) {
        awaitList(objects.names(PREFIX))
                .forEach(name -> awaitDone(objects.store().delete(name)));
    }

    private static LeavingNotice parse(byte[] line) {
        JsonFields fields = JsonFields.parse("notice", ByteBuffer.wrap(line));
        fields.whole("format", 1, 1);
        return new LeavingNotice(fields.time("time"), fields.texts("places", place -> place), fields.text("note"));
    }
}
