package io.tidemark.pipeline.repository.catalog.layout;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.sinks.ObjectName;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The parsed name of an object. {@link #objectName()} puts it together again. docs/FORMAT.md lists the names. A {@code digest}
 * has sixteen lower-case hex digits, the {@code offset} of a backup history file eight upper-case hex digits.
 */
public sealed interface CatalogName {
    Kind kind();

    /** Returns the object's name below the cluster's root. */
    public ObjectName objectName();

    /** Returns the name that this object should have had, if it lies beside a foreign object; otherwise this name. */
    default CatalogName original() {
        return this;
    }

    /**
     * Returns the WAL segment that the object contains, or that a backup history file belongs to; null for all other objects.
     */
    default @Nullable WalSegmentName walSegment() {
        CatalogName file = original();
        if (file instanceof Segment whole) {
            return whole.segment();
        }
        if (file instanceof AsFound found) {
            return found.segment();
        }
        if (file instanceof Partial partial) {
            return partial.segment();
        }
        return file instanceof BackupHistory history ? history.segment() : null;
    }

    /** Returns whether the object counts as its segment, so that the archive has no gap there. */
    default boolean isArchivedSegment() {
        return original() instanceof Segment || original() instanceof AsFound;
    }

    /** Returns whether the object may hold a {@code .partial} file. If pg_tde still encrypts it, only its metadata tells. */
    default boolean mayBePartial() {
        return original() instanceof Partial || original() instanceof AsFound;
    }

    /** One constant for each row of the table of names in docs/FORMAT.md. */
    enum Kind {
        MARKER,
        GENERATION,
        SEGMENT,
        PARTIAL,
        AS_FOUND,
        BACKUP_HISTORY,
        HISTORY,
        AGAIN,
        RIVAL,
        STREAM_PIECE,
        CAPTURE,
        CAPTURE_KEYS,
        INTENT,
        PACK,
        MANIFEST,
        TOMBSTONE,
        TOMBSTONE_DECISION,
        HOLD,
        HOLD_CHANGE,
        CLAIM,
        TIMELINE_MARK,
        EXPIRED_WAL,
        REHEARSAL,
        JOURNAL,
        DAMAGE,
        VERIFIED,
        PUBLISHED,
        INDEX
    }

    record Marker() implements CatalogName {
        @Override
        public Kind kind() {
            return Kind.MARKER;
        }

        @Override
        public ObjectName objectName() {
            return ObjectNames.MARKER;
        }
    }

    /** {@code keys/<generation>.json}, with numbers from 1 to 99,999,999. */
    record KeysetGeneration(int number) implements CatalogName {
        public KeysetGeneration {
            Forms.requireNumber("generation", number, 1);
        }

        @Override
        public Kind kind() {
            return Kind.GENERATION;
        }

        @Override
        public ObjectName objectName() {
            return ObjectName.of("keys/" + Forms.eightDigits(number) + ".json");
        }
    }

    record Segment(SystemIdentifier system, WalSegmentName segment) implements CatalogName {
        @Override
        public Kind kind() {
            return Kind.SEGMENT;
        }

        @Override
        public ObjectName objectName() {
            return ObjectName.of(Forms.segment(system, segment));
        }
    }

    /** {@code <segment>.partial.<digest>}. */
    record Partial(SystemIdentifier system, WalSegmentName segment, String digest) implements CatalogName {
        public Partial {
            Forms.requireDigest(digest);
        }

        @Override
        public Kind kind() {
            return Kind.PARTIAL;
        }

        @Override
        public ObjectName objectName() {
            return ObjectName.of(Forms.segment(system, segment) + ".partial." + digest);
        }
    }

    /** {@code <segment>.tde.<node>.<digest>}: a segment that is still encrypted by pg_tde. */
    record AsFound(SystemIdentifier system, WalSegmentName segment, Node node, String digest) implements CatalogName {
        public AsFound {
            Forms.requireDigest(digest);
        }

        @Override
        public Kind kind() {
            return Kind.AS_FOUND;
        }

        @Override
        public ObjectName objectName() {
            return ObjectName.of(Forms.segment(system, segment) + ".tde." + node + "." + digest);
        }
    }

    /** {@code <segment>.<offset>.backup}, where {@code offset} is the backup's start in the segment. */
    record BackupHistory(SystemIdentifier system, WalSegmentName segment, int offset) implements CatalogName {
        @Override
        public Kind kind() {
            return Kind.BACKUP_HISTORY;
        }

        @Override
        public ObjectName objectName() {
            return ObjectName.of(Forms.segment(system, segment) + String.format(Locale.ROOT, ".%08X.backup", offset));
        }
    }

    /** {@code <timeline>.history}. */
    record History(SystemIdentifier system, TimelineId timeline) implements CatalogName {
        @Override
        public Kind kind() {
            return Kind.HISTORY;
        }

        @Override
        public ObjectName objectName() {
            return ObjectName.of(system + "/wal/" + timeline + ".history");
        }
    }

    /** {@code <name>.again.<digest>}: the file that should have the name {@code <name>}, which a foreign object has taken. */
    record Again(CatalogName original, String digest) implements CatalogName {
        public Again {
            Forms.requireDigest(digest);
            if (!Forms.mayComeAgain(original.kind())) {
                throw new IllegalArgumentException("no .again. object of " + original.objectName());
            }
        }

        @Override
        public Kind kind() {
            return Kind.AGAIN;
        }

        @Override
        public ObjectName objectName() {
            return ObjectName.of(original.objectName().value() + ".again." + digest);
        }
    }

    /** A file that came with other content than the stored file of its name. {@code file} is the name from PostgreSQL. */
    record Rival(SystemIdentifier system, TimelineId timeline, String file, String digest) implements CatalogName {
        public Rival {
            Forms.requireDigest(digest);
            if (!Forms.isOffered(file) || !file.startsWith(timeline.toString())) {
                throw new IllegalArgumentException("not a file of timeline " + timeline + ": '" + file + "'");
            }
        }

        @Override
        public Kind kind() {
            return Kind.RIVAL;
        }

        @Override
        public ObjectName objectName() {
            return ObjectName.of(system + "/rival/" + timeline + "/" + file + "." + digest);
        }
    }

    /** A capture: a copy of one node's {@code pg_tde/} directory. */
    record Capture(SystemIdentifier system, Node node, CaptureName capture) implements CatalogName {
        @Override
        public Kind kind() {
            return Kind.CAPTURE;
        }

        @Override
        public ObjectName objectName() {
            return ObjectName.of(ObjectNames.capturePrefix(system) + node + "/" + capture);
        }

        /** Returns the name of this capture's internal keys. That object need not exist. */
        public CaptureKeys keys() {
            return new CaptureKeys(system, node, capture);
        }
    }

    /** The internal keys of a capture, not wrapped by a principal key. */
    record CaptureKeys(SystemIdentifier system, Node node, CaptureName capture) implements CatalogName {
        @Override
        public Kind kind() {
            return Kind.CAPTURE_KEYS;
        }

        @Override
        public ObjectName objectName() {
            return ObjectName.of(ObjectNames.captureKeysPrefix(system) + node + "/" + capture);
        }

        /** Returns the name of the capture that these keys belong to. */
        public Capture files() {
            return new Capture(system, node, capture);
        }
    }

    /** The announcement that a backup is running. The one with the highest number is valid. */
    record Intent(SystemIdentifier system, BackupLabel label, int number) implements CatalogName {
        public Intent {
            Forms.requireNumber("intent", number, 0);
        }

        @Override
        public Kind kind() {
            return Kind.INTENT;
        }

        @Override
        public ObjectName objectName() {
            return ObjectName.of(Forms.backup(system, label) + "intent/" + Forms.eightDigits(number));
        }
    }

    /** A pack, which contains chunks of a backup's files: {@code pack/<nn>/<nnnnnnnn>}. */
    record Pack(SystemIdentifier system, BackupLabel label, int number) implements CatalogName {
        public Pack {
            Forms.requireNumber("pack", number, 0);
        }

        @Override
        public Kind kind() {
            return Kind.PACK;
        }

        @Override
        public ObjectName objectName() {
            String digits = Forms.eightDigits(number);
            return ObjectName.of(Forms.backup(system, label) + "pack/" + digits.substring(6) + "/" + digits);
        }
    }

    /** The manifest, which is written last: a backup exists if its manifest exists. */
    record Manifest(SystemIdentifier system, BackupLabel label) implements CatalogName {
        @Override
        public Kind kind() {
            return Kind.MANIFEST;
        }

        @Override
        public ObjectName objectName() {
            return ObjectName.of(Forms.backup(system, label) + "manifest");
        }
    }

    /**
     * The mark of a backup that is being removed.
     *
     * @param round 1 for the first removal, and one more after each removal that was undone
     */
    record Tombstone(SystemIdentifier system, BackupLabel label, int round) implements CatalogName {
        public Tombstone {
            Forms.requireNumber("tombstone", round, 1);
        }

        @Override
        public Kind kind() {
            return Kind.TOMBSTONE;
        }

        @Override
        public ObjectName objectName() {
            return ObjectName.of(system + "/tombstone/" + Forms.round(label, round));
        }
    }

    /** The decision whether a marked backup is removed or stays. */
    record TombstoneDecision(SystemIdentifier system, BackupLabel label, int round) implements CatalogName {
        public TombstoneDecision {
            Forms.requireNumber("tombstone", round, 1);
        }

        @Override
        public Kind kind() {
            return Kind.TOMBSTONE_DECISION;
        }

        @Override
        public ObjectName objectName() {
            return ObjectName.of(system + "/tombstone/" + Forms.round(label, round) + ".decision");
        }
    }

    /** The mark of a backup that stays until a person releases it. */
    record Hold(SystemIdentifier system, BackupLabel label) implements CatalogName {
        @Override
        public Kind kind() {
            return Kind.HOLD;
        }

        @Override
        public ObjectName objectName() {
            return ObjectName.of(system + "/hold/" + label);
        }
    }

    /** The names that have files of their own: {@link StreamPiece}, {@link TimelineMark}, {@link HoldChange}, {@link ClaimName} and {@link ProofName}. */
    non-sealed interface Decision extends CatalogName {}

    /** The list of expired WAL. The one with the highest number is valid. */
    record ExpiredWal(SystemIdentifier system, int number) implements CatalogName {
        public ExpiredWal {
            Forms.requireNumber("list of expired WAL", number, 1);
        }

        @Override
        public Kind kind() {
            return Kind.EXPIRED_WAL;
        }

        @Override
        public ObjectName objectName() {
            return ObjectName.of(system + "/expired/" + Forms.eightDigits(number));
        }
    }

    /** A cache below {@code index/}. Its content proves nothing, and it may be deleted. */
    record Index(String path) implements CatalogName {
        private static final Pattern PARTS = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._/-]*");

        public Index {
            if (!PARTS.matcher(path).matches()) {
                throw new IllegalArgumentException("not the name of an index object: '" + path + "'");
            }
        }

        @Override
        public Kind kind() {
            return Kind.INDEX;
        }

        @Override
        public ObjectName objectName() {
            return ObjectName.of("index/" + path);
        }
    }
}
