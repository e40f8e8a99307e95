package io.tidemark.pipeline.catalog.heads;

import static io.tidemark.pipeline.control.Await.awaitDone;
import static io.tidemark.pipeline.control.Await.awaitList;
import static io.tidemark.pipeline.control.Await.awaitOptional;

import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.catalog.layout.ObjectNames;
import io.tidemark.pipeline.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.catalog.sealed.SmallDocuments;
import io.tidemark.pipeline.catalog.sealed.Unreadable;
import io.tidemark.pipeline.catalog.text.JsonFields;
import io.tidemark.pipeline.catalog.text.JsonLines;
import io.tidemark.pipeline.catalog.text.UtcTime;
import io.tidemark.sinks.ObjectName;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

/**
 * Says that a cluster no longer writes to a repository, so that an old recovery sheet does not restore old data in silence. It is for people:
 * no command goes to a place that it names.
 *
 * @param places the repositories that stay
 */
public record LeavingNotice(Instant time, List<String> places, String note) {
    private static final String PREFIX = ObjectNames.KEYS + "notice.";

    /** Returns the sentence of the newest notice; empty if the repository has none. A notice that cannot be read counts too. */
    public static Optional<String> in(Repository repository) {
        return awaitOptional(repository
                .objects()
                .names(PREFIX)
                .takeLast(1)
                .next()
                .flatMap(name -> SmallDocuments.read(repository.objects(), name, LeavingNotice::parse)
                        .map(notice -> notice.sentence(repository))
                        .onErrorReturn(
                                Unreadable::isAboutOneObject,
                                repository + " has a notice that the cluster has left it, but " + name
                                        + " cannot be read")));
    }

    private String sentence(Repository repository) {
        return "the cluster has left " + repository + " at " + time.truncatedTo(ChronoUnit.SECONDS)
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
