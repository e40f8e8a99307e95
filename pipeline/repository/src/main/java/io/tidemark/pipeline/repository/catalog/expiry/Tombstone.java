package io.tidemark.pipeline.repository.catalog.expiry;

import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.text.JsonFields;
import io.tidemark.pipeline.repository.catalog.text.JsonLines;
import io.tidemark.pipeline.repository.catalog.text.UtcTime;
import java.nio.ByteBuffer;
import java.time.Instant;

/**
 * Marks a backup for removal: the content of {@code tombstone/<label>}. All objects of the backup stay until there is a {@link
 * RemovalDecision}.
 *
 * @param round 1 for the first removal, and one more after each removal that was undone
 * @param marked when the tombstone was written
 * @param until nothing of the backup is deleted before this time, so that a running recovery can finish
 * @param reason for people
 */
public record Tombstone(BackupLabel label, int round, Instant marked, Instant until, String reason) {
    /** The reason if a person has named the backup. No {@code keep-…} rule brings such a backup back. */
    public static final String BY_LABEL = "it was expired by its label";

    public boolean isByLabel() {
        return reason.equals(BY_LABEL);
    }

    /** Returns a line of JSON as UTF-8. */
    public byte[] write() {
        return JsonLines.line(out -> {
            out.name("format").value(1);
            out.name("label").value(label.value());
            out.name("round").value(round);
            out.name("marked").value(UtcTime.format(marked));
            out.name("until").value(UtcTime.format(until));
            out.name("reason").value(reason);
        });
    }

    /** @throws IllegalArgumentException naming the reason */
    public static Tombstone read(byte[] content) {
        JsonFields fields = JsonFields.parse("file", ByteBuffer.wrap(content));
        fields.whole("format", 1, 1);
        Tombstone tombstone = new Tombstone(
                fields.parsed("label", BackupLabel::new),
                fields.integer("round", 1, 99_999_999),
                fields.time("marked"),
                fields.time("until"),
                fields.text("reason"));
        fields.requireNothingElse();
        return tombstone;
    }
}
