package io.tidemark.pipeline.repository.catalog.expiry;

import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.text.JsonFields;
import io.tidemark.pipeline.repository.catalog.text.JsonLines;
import io.tidemark.pipeline.repository.catalog.text.UtcTime;
import java.nio.ByteBuffer;
import java.time.Instant;

/**
 * The decision about a backup that was marked for removal: the content of {@code tombstone/<label>.decision}. The first
 * decision that is stored is valid.
 */
public record RemovalDecision(BackupLabel label, int round, Verdict verdict, Instant decided) {

    public enum Verdict {
        /** The backup no longer exists, and everything that only it needs is deleted. */
        REMOVE("remove"),
        /** The backup stays, and its tombstone has no effect any more. */
        UNDO("undo");

        private final String word;

        Verdict(String word) {
            this.word = word;
        }

        @Override
        public String toString() {
            return word;
        }
    }

    /** Returns a line of JSON as UTF-8. */
    public byte[] write() {
        return JsonLines.line(out -> {
            out.name("format").value(1);
            out.name("label").value(label.value());
            out.name("round").value(round);
            out.name("decision").value(verdict.toString());
            out.name("decided").value(UtcTime.format(decided));
        });
    }

    /** @throws IllegalArgumentException naming the reason */
    public static RemovalDecision read(byte[] content) {
        JsonFields fields = JsonFields.parse("file", ByteBuffer.wrap(content));
        fields.whole("format", 1, 1);
        RemovalDecision decision = new RemovalDecision(
                fields.parsed("label", BackupLabel::new),
                fields.integer("round", 1, 99_999_999),
                fields.word("decision", Verdict.class),
                fields.time("decided"));
        fields.requireNothingElse();
        return decision;
    }
}
