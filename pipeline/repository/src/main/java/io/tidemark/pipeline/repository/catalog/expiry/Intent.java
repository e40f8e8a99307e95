package io.tidemark.pipeline.repository.catalog.expiry;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.repository.catalog.manifest.BackupKind;
import io.tidemark.pipeline.repository.catalog.text.JsonFields;
import io.tidemark.pipeline.repository.catalog.text.JsonLines;
import io.tidemark.pipeline.repository.catalog.text.UtcTime;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Announces that a backup is running: the content of {@code intent/<n>}. While it runs, the backup renews the announcement by
 * writing another one with the next number.
 *
 * @param number from 1; the intent with the highest number is valid
 * @param parent the backup that an incremental backup builds on
 * @param deadline after this time others may give the backup up; at least an hour after the renewal
 * @param slot the time in the schedule that this backup was started for; null if a person started it
 * @param claim lets a later backup on the same host recognise what this one has left behind; null if others may run beside it,
 *     as beside a copy of a backup
 * @param firstSegment the first WAL segment that a restore of the backup will read; null if it is not known yet, and then no
 *     WAL may be deleted
 * @param uses other backups, besides the parent, whose packs this one may refer to. They must stay while it runs.
 */
public record Intent(
        BackupLabel label,
        int number,
        BackupKind backup,
        @Nullable BackupLabel parent,
        Node node,
        Instant started,
        Instant deadline,
        @Nullable String slot,
        @Nullable String claim,
        @Nullable WalSegmentName firstSegment,
        List<BackupLabel> uses) {
    /** How long after its last intent a backup may still publish its manifest. Afterwards others may declare it abandoned. */
    public static final Duration LIFETIME = Duration.ofHours(6);

    public Intent {
        uses = List.copyOf(uses);
    }

    /** The first intent of a backup, which does not know yet what it needs. */
    public Intent(
            BackupLabel label,
            int number,
            BackupKind backup,
            @Nullable BackupLabel parent,
            Node node,
            Instant started,
            Instant deadline,
            @Nullable String slot) {
        this(label, number, backup, parent, node, started, deadline, slot, null, null, List.of());
    }

    /** Returns the same intent for a backup that must be the only one of its cluster. */
    public Intent claimedBy(String id) {
        return new Intent(label, number, backup, parent, node, started, deadline, slot, id, firstSegment, uses);
    }

    /** Returns the same intent with the first WAL segment that a restore will read. */
    public Intent from(@Nullable WalSegmentName first) {
        return new Intent(label, number, backup, parent, node, started, deadline, slot, claim, first, uses);
    }

    /** Returns the same intent with further backups whose packs must stay. */
    public Intent using(List<BackupLabel> labels) {
        return new Intent(label, number, backup, parent, node, started, deadline, slot, claim, firstSegment, labels);
    }

    /** Returns the next intent, with a later deadline. */
    public Intent renewed(Instant until) {
        return new Intent(label, number + 1, backup, parent, node, started, until, slot, claim, firstSegment, uses);
    }

    /** Returns a line of JSON as UTF-8. */
    public byte[] write() {
        return JsonLines.line(out -> {
            out.name("format").value(1);
            out.name("label").value(label.value());
            out.name("number").value(number);
            out.name("backup").value(backup.toString());
            out.name("parent").value(parent == null ? null : parent.value());
            out.name("node").value(node.toString());
            out.name("started").value(UtcTime.format(started));
            out.name("deadline").value(UtcTime.format(deadline));
            out.name("slot").value(slot);
            if (claim != null) {
                out.name("claim").value(claim);
            }
            if (firstSegment != null) {
                out.name("firstSegment").value(firstSegment.toString());
            }
            if (!uses.isEmpty()) {
                out.name("uses").beginArray();
                for (BackupLabel used : uses) {
                    out.value(used.value());
                }
                out.endArray();
            }
        });
    }

    /** @throws IllegalArgumentException naming the reason */
    public static Intent read(byte[] content) {
        JsonFields fields = JsonFields.parse("file", ByteBuffer.wrap(content));
        fields.whole("format", 1, 1);
        Intent intent = new Intent(
                fields.parsed("label", BackupLabel::new),
                fields.integer("number", 1, 99_999_999),
                fields.word("backup", BackupKind.class),
                fields.isNull("parent") ? null : fields.parsed("parent", BackupLabel::new),
                fields.parsed("node", Node::new),
                fields.time("started"),
                fields.time("deadline"),
                fields.textOrNull("slot"),
                fields.has("claim") ? fields.textOrNull("claim") : null,
                fields.has("firstSegment") ? fields.parsed("firstSegment", WalSegmentName::parse) : null,
                fields.has("uses") ? fields.texts("uses", BackupLabel::new) : List.of());
        fields.requireNothingElse();
        return intent;
    }
}
