package io.tidemark.pipeline.repository.catalog.layout;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.sinks.ObjectName;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Makes and parses the names of all objects in a repository, relative to the cluster's root. docs/FORMAT.md lists them. {@link
 * #parse} accepts exactly the spelling that the other methods produce.
 */
public final class ObjectNames {
    public static final ObjectName MARKER = ObjectName.of("tidemark.json");

    /** Prefix of all keyset generations. */
    public static final String KEYS = "keys/";

    /** The prefix of the spare copies of the keyset. */
    public static final String SPARES = "spare/";

    private ObjectNames() {}

    /** Parses a name. Returns empty for a name that Tidemark never writes. */
    public static Optional<CatalogName> parse(ObjectName name) {
        return NameParser.parse(name.value());
    }

    /** Returns the WAL segment that an object belongs to, as {@link CatalogName#walSegment} says; null for other objects. */
    public static @Nullable WalSegmentName walSegment(ObjectName name) {
        return parse(name).map(CatalogName::walSegment).orElse(null);
    }

    /**
     * Returns the segment that an object stands for in an archive: decrypted or still encrypted by pg_tde, also as a second object.
     * Returns null for all other objects, {@code .partial} and backup history files among them.
     */
    public static @Nullable WalSegmentName archivedSegment(ObjectName name) {
        return parse(name)
                .filter(CatalogName::isArchivedSegment)
                .map(CatalogName::walSegment)
                .orElse(null);
    }

    /** Returns whether an object is deleted or replaced within minutes or days: a piece of streamed WAL, a part of the index, a spare of the keyset, or a list of verified objects. */
    public static boolean isShortLived(ObjectName name) {
        String text = name.value();
        int belowSystem = text.indexOf('/') + 1;
        return text.startsWith("index/")
                || text.startsWith(SPARES)
                || text.startsWith("stream/", belowSystem)
                || text.startsWith("verified/", belowSystem);
    }

    public static ObjectName generation(int number) {
        return new CatalogName.KeysetGeneration(number).objectName();
    }

    public static ObjectName segment(SystemIdentifier system, WalSegmentName segment) {
        return new CatalogName.Segment(system, segment).objectName();
    }

    /** @param digest keyed digest of the bytes found, sixteen hex digits (docs/FORMAT.md) */
    public static ObjectName partial(SystemIdentifier system, WalSegmentName segment, String digest) {
        return new CatalogName.Partial(system, segment, digest).objectName();
    }

    /** Returns the name of a segment that is still encrypted by pg_tde. */
    public static ObjectName asFound(SystemIdentifier system, WalSegmentName segment, Node node, String digest) {
        return new CatalogName.AsFound(system, segment, node, digest).objectName();
    }

    /** @param offset where the backup starts in the segment */
    public static ObjectName backupHistory(SystemIdentifier system, WalSegmentName segment, int offset) {
        return new CatalogName.BackupHistory(system, segment, offset).objectName();
    }

    public static ObjectName history(SystemIdentifier system, TimelineId timeline) {
        return new CatalogName.History(system, timeline).objectName();
    }

    /**
     * Returns the name for a file whose own name is taken by a foreign object.
     *
     * @throws IllegalArgumentException if objects such as {@code original} have no second object
     */
    public static ObjectName again(ObjectName original, String digest) {
        CatalogName parsed = parse(original)
                .orElseThrow(() -> new IllegalArgumentException("not the name of an object: '" + original + "'"));
        return new CatalogName.Again(parsed, digest).objectName();
    }

    /**
     * Returns the name for a file that came with other content than the stored file of its name.
     *
     * @param file the name from PostgreSQL: a segment, .partial, .backup or .history
     */
    public static ObjectName rival(SystemIdentifier system, TimelineId timeline, String file, String digest) {
        return new CatalogName.Rival(system, timeline, file, digest).objectName();
    }

    /** @param end the position after the last byte */
    public static ObjectName streamPiece(SystemIdentifier system, TimelineId timeline, Lsn start, Lsn end) {
        return new StreamPiece(system, timeline, start, end).objectName();
    }

    public static ObjectName capture(SystemIdentifier system, Node node, CaptureName capture) {
        return new CatalogName.Capture(system, node, capture).objectName();
    }

    public static ObjectName captureKeys(SystemIdentifier system, Node node, CaptureName capture) {
        return new CatalogName.CaptureKeys(system, node, capture).objectName();
    }

    public static ObjectName intent(SystemIdentifier system, BackupLabel label, int number) {
        return new CatalogName.Intent(system, label, number).objectName();
    }

    public static ObjectName pack(SystemIdentifier system, BackupLabel label, int number) {
        return new CatalogName.Pack(system, label, number).objectName();
    }

    public static ObjectName manifest(SystemIdentifier system, BackupLabel label) {
        return new CatalogName.Manifest(system, label).objectName();
    }

    /** @param round 1 for the first removal, and one more after each removal that was undone */
    public static ObjectName tombstone(SystemIdentifier system, BackupLabel label, int round) {
        return new CatalogName.Tombstone(system, label, round).objectName();
    }

    public static ObjectName tombstoneDecision(SystemIdentifier system, BackupLabel label, int round) {
        return new CatalogName.TombstoneDecision(system, label, round).objectName();
    }

    public static ObjectName hold(SystemIdentifier system, BackupLabel label) {
        return new CatalogName.Hold(system, label).objectName();
    }

    /**
     * Returns the name of a list of expired WAL.
     *
     * @param number from 1; the list with the highest number is valid
     */
    public static ObjectName expiredWal(SystemIdentifier system, int number) {
        return new CatalogName.ExpiredWal(system, number).objectName();
    }

    /** @param path below {@code index/} */
    public static ObjectName index(String path) {
        return new CatalogName.Index(path).objectName();
    }

    /** Returns the prefix of all WAL of a system, timeline history files included. */
    public static String walPrefix(SystemIdentifier system) {
        return system + "/wal/";
    }

    /** Returns the prefix of all segments of one timeline. The timeline's history file does not have this prefix. */
    public static String walPrefix(SystemIdentifier system, TimelineId timeline) {
        return system + "/wal/" + timeline + "/";
    }

    public static String streamPrefix(SystemIdentifier system) {
        return system + "/stream/";
    }

    /** Returns the prefix of the directory that contains a segment and its neighbours. */
    public static String runPrefix(SystemIdentifier system, WalSegmentName segment) {
        return Forms.run(system, segment);
    }

    public static String partialPrefix(SystemIdentifier system, WalSegmentName segment) {
        return Forms.segment(system, segment) + ".partial.";
    }

    public static String asFoundPrefix(SystemIdentifier system, WalSegmentName segment) {
        return Forms.segment(system, segment) + ".tde.";
    }

    /** Returns the prefix of the objects that were stored because a foreign object has the name {@code original}. */
    public static String againPrefix(ObjectName original) {
        return original.value() + ".again.";
    }

    public static String rivalPrefix(SystemIdentifier system) {
        return system + "/rival/";
    }

    /** Returns the prefix of files that came under one name with other content than the stored one. */
    public static String rivalPrefix(SystemIdentifier system, TimelineId timeline, String file) {
        return rivalPrefix(system) + timeline + "/" + file + ".";
    }

    /** Returns the prefix of all copies of pg_tde's key files of a system. The name of a node follows it. */
    public static String capturePrefix(SystemIdentifier system) {
        return system + "/tde/";
    }

    /** Returns the prefix of the internal keys of those copies. The name of a node follows it. */
    public static String captureKeysPrefix(SystemIdentifier system) {
        return system + "/tde-keys/";
    }

    /** Returns the prefix of all backups of a system. */
    public static String backupPrefix(SystemIdentifier system) {
        return system + "/backup/";
    }

    /** Returns the prefix of all tombstones of a system and of the decisions about them. */
    public static String tombstonePrefix(SystemIdentifier system) {
        return system + "/tombstone/";
    }

    public static String holdPrefix(SystemIdentifier system) {
        return system + "/hold/";
    }

    /** Returns the prefix of the marks that say which timelines are abandoned. */
    public static String abandonedPrefix(SystemIdentifier system) {
        return system + "/abandoned/";
    }

    public static String expiredWalPrefix(SystemIdentifier system) {
        return system + "/expired/";
    }

    public static String packPrefix(SystemIdentifier system, BackupLabel label) {
        return Forms.backup(system, label) + "pack/";
    }

    public static String intentPrefix(SystemIdentifier system, BackupLabel label) {
        return Forms.backup(system, label) + "intent/";
    }
}
