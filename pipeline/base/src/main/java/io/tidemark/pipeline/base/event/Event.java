package io.tidemark.pipeline.base.event;

import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.hint.ClusterHints;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Something that has happened, with its particulars in the order in which they were added.
 *
 * @param cause the failure that the event reports; the metrics count failures by their kind; null if there is none
 * @param general the event before its commands got {@link ClusterHints}; null if they have none
 */
public record Event(
        EventKind kind,
        List<Field> fields,
        @Nullable Throwable cause,
        @Nullable Event general) {
    public Event(EventKind kind, List<Field> fields, @Nullable Throwable cause) {
        this(kind, fields, cause, null);
    }

    /** A particular of an event. Its value is printed, so it must not be a secret. */
    public record Field(String name, String value) {}

    public Event {
        fields = List.copyOf(fields);
    }

    public static Event of(EventKind kind) {
        return new Event(kind, List.of(), null);
    }

    public Event with(String name, @Nullable Object value) {
        List<Field> more = new ArrayList<>(fields);
        more.add(new Field(name, value instanceof Instant time ? HostTime.exact(time) : String.valueOf(value)));
        return new Event(kind, more, cause);
    }

    /** Adds the message of the failure as the field {@code why}. */
    public Event because(Throwable failure) {
        return new Event(kind, with("why", SystemWords.of(failure)).fields, failure);
    }

    /** Returns the same event, in whose message and reason the commands act on one cluster. */
    public Event with(ClusterHints hints) {
        if (hints.options().isEmpty()) {
            return this;
        }
        return new Event(
                new EventKind(kind.code(), kind.severity(), hints.in(kind.message())),
                fields.stream()
                        .map(field -> field.name().equals("why") ? new Field("why", hints.in(field.value())) : field)
                        .toList(),
                cause,
                withoutHints());
    }

    /** Returns the event without hints. The daemon then adds those of its caller, who may use another configuration file. */
    public Event withoutHints() {
        return general == null ? this : general;
    }

    public Event with(String name, long value) {
        return with(name, (Object) Long.toString(value));
    }
}
