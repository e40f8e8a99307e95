package io.tidemark.pipeline.repository.catalog.journal;

import static java.util.Objects.requireNonNullElse;

import io.tidemark.pipeline.repository.catalog.layout.JournalName;
import io.tidemark.pipeline.repository.catalog.text.JsonFields;
import io.tidemark.pipeline.repository.catalog.text.JsonLines;
import io.tidemark.pipeline.repository.catalog.text.UtcTime;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * One event, as a repository keeps it and as {@code --json} prints it.
 *
 * @param until the end of a period that cannot be restored; null for other events, and while such a period lasts
 * @param subject tells the event from others of its kind and second, such as a backup's label
 * @param good whether nothing was wrong
 * @param detail for people
 * @param rtoMillis of a rehearsal that has reached its target; otherwise null
 * @param rpoMillis the same, if that target was the end of the WAL
 */
public record JournalEntry(
        Kind kind,
        Instant at,
        @Nullable Instant until,
        String subject,
        boolean good,
        String detail,
        @Nullable Long rtoMillis,
        @Nullable Long rpoMillis) {

    private static final int FORMAT = 1;

    public enum Kind {
        BACKUP,
        REHEARSAL,
        VERIFICATION,
        REPOSITORY_KEY,
        PRINCIPAL_KEY,
        UNRESTORABLE;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** @param problem null if nothing was wrong */
    public static JournalEntry of(Kind kind, Instant at, String subject, String detail, @Nullable String problem) {
        return new JournalEntry(
                kind,
                at,
                null,
                subject,
                problem == null,
                problem == null ? detail : detail + "; " + problem,
                null,
                null);
    }

    /** No object is replaced, so a backup that is found damaged later gets a second entry. */
    JournalName name() {
        return JournalName.of(at, (kind + "/" + subject + (kind == Kind.BACKUP && !good ? "/bad" : "")).hashCode());
    }

    /** Returns what all entries about one event have in common. */
    public String event() {
        return kind + "/" + at.getEpochSecond() + "/" + subject;
    }

    /** Whether it has happened in a period, or reaches into it. */
    public boolean isIn(Instant from, Instant to) {
        Instant end = kind == Kind.UNRESTORABLE ? requireNonNullElse(until, Instant.MAX) : at;
        return !end.isBefore(from) && !at.isAfter(to);
    }

    byte[] content() {
        return JsonLines.line(out -> {
            out.name("format").value(FORMAT).name("kind").value(kind.toString());
            out.name("at").value(UtcTime.format(at)).name("until").value(until == null ? null : UtcTime.format(until));
            out.name("subject").value(subject).name("result").value(good ? "good" : "bad");
            out.name("detail")
                    .value(detail)
                    .name("rtoMillis")
                    .value(rtoMillis)
                    .name("rpoMillis")
                    .value(rpoMillis);
        });
    }

    /** Ignores fields that a later version has added. */
    static JournalEntry parse(byte[] content) {
        JsonFields json = JsonFields.parse("an entry of the journal", ByteBuffer.wrap(content));
        json.whole("format", FORMAT, FORMAT);
        return new JournalEntry(
                json.word("kind", Kind.class),
                json.time("at"),
                json.isNull("until") ? null : json.time("until"),
                json.text("subject"),
                json.text("result").equals("good"),
                json.text("detail"),
                millis(json, "rtoMillis"),
                millis(json, "rpoMillis"));
    }

    private static @Nullable Long millis(JsonFields json, String name) {
        return json.isNull(name) ? null : json.whole(name, 0, Long.MAX_VALUE);
    }
}
