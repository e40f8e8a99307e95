package io.tidemark.pipeline.repository.catalog.damage;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.sinks.ObjectMissing;
import io.tidemark.sinks.ObjectName;
import java.time.Instant;
import java.util.List;
import java.util.Locale;

/**
 * An object that cannot be used.
 *
 * @param why for people
 * @param forms how many objects of this name there were, second objects included. If there are more now, somebody has stored the file again
 * @param spared backups that name the pack, and are known to need nothing of its corrupt parts
 * @param segments the WAL that is missing, or that needs this capture. Empty for other objects
 */
public record Damage(
        CatalogName object,
        Kind kind,
        String why,
        Instant found,
        int forms,
        List<BackupLabel> spared,
        List<LogSpan> segments) {
    public Damage {
        spared = List.copyOf(spared);
        segments = List.copyOf(segments);
    }

    public enum Kind {
        /** The object fails authentication, or does not hold what a backup expects in it. */
        CORRUPT,
        MISSING,
        /** The segment was archived with a record at which replay ends. */
        BAD_RECORD,
        /** The records of the segment do not continue in its neighbour. */
        BROKEN_CHAIN,
        /** The backup of this manifest lacks a part of its cluster. No record says so, because the backup itself shows it. */
        INCOMPLETE;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    public static Damage of(CatalogName object, Kind kind, String why, Instant found) {
        return new Damage(object, kind, why, found, kind == Kind.MISSING ? 0 : 1, List.of(), List.of());
    }

    /** @param failure one for which {@code SealedObjects.isDamage} holds */
    public static Damage of(CatalogName object, Throwable failure, Instant found) {
        return failure instanceof ObjectMissing
                ? missing(object, found)
                : of(object, Kind.CORRUPT, String.valueOf(failure.getMessage()), found);
    }

    public static Damage missing(CatalogName object, Instant found) {
        return of(object, Kind.MISSING, object.objectName() + " is missing", found);
    }

    public ObjectName name() {
        return object.objectName();
    }

    public Damage withForms(int count) {
        return new Damage(object, kind, why, found, count, spared, segments);
    }

    public Damage sparing(List<BackupLabel> labels) {
        return new Damage(object, kind, why, found, forms, labels, segments);
    }

    public Damage withSegments(List<LogSpan> spans) {
        return new Damage(object, kind, why, found, forms, spared, spans);
    }

    /** Returns the WAL that this damage concerns. */
    public List<LogSpan> wal() {
        WalSegmentName own = object instanceof CatalogName.Rival rival
                ? WalFileName.parse(rival.file()).flatMap(WalFileName::segment).orElse(null)
                : object.walSegment();
        return own == null || !segments.isEmpty() ? segments : List.of(new LogSpan(own, own));
    }

    /** Whether a record of the other damage says all that this one knows. */
    public boolean isToldBy(Damage other) {
        return kind == other.kind
                && forms == other.forms
                && spared.equals(other.spared)
                && segments.equals(other.segments);
    }
}
