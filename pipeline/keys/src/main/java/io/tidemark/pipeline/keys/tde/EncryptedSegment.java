package io.tidemark.pipeline.keys.tde;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.postgres.wal.SegmentCheck.Extent;
import io.tidemark.pipeline.repository.catalog.layout.CaptureName;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.segments.WalState;
import io.tidemark.pipeline.repository.catalog.text.UtcTime;
import io.tidemark.sinks.ObjectName;
import java.time.Instant;
import java.util.Optional;

/**
 * A segment that is stored encrypted, as archive-push found it.
 *
 * @param objectName the object that has the segment: the normal one, or a second one beside it
 * @param capture the capture with the keys that the segment was written with
 * @param archived when it was archived; nothing in it was committed later
 */
public record EncryptedSegment(
        ObjectName objectName,
        CatalogName.AsFound name,
        Extent extent,
        WalSegmentSize size,
        CaptureName capture,
        Instant archived) {

    /**
     * Reads the facts of an object.
     *
     * @param name whose original is an encrypted segment
     * @throws IntegrityFailed if the facts describe something else
     */
    public static EncryptedSegment of(CatalogName name, Facts facts) {
        long size = facts.size();
        String capture = facts.text("tdeCapture").filter(CaptureName::isValid).orElse("");
        if (!facts.text("state").equals(Optional.of(WalState.AS_FOUND.toString()))
                || capture.isEmpty()
                || size > Integer.MAX_VALUE
                || !WalSegmentSize.isPossible((int) size)) {
            throw new IntegrityFailed(
                    name.objectName() + " is not an encrypted WAL segment, according to its metadata: " + facts);
        }
        boolean partial = facts.json().has("partial");
        return new EncryptedSegment(
                name.objectName(),
                (CatalogName.AsFound) name.original(),
                partial ? Extent.PARTIAL : Extent.WHOLE,
                new WalSegmentSize((int) size),
                new CaptureName(capture),
                archived(name, facts));
    }

    private static Instant archived(CatalogName name, Facts facts) {
        try {
            return UtcTime.parse(facts.text("written").orElse(""));
        } catch (IllegalArgumentException noTime) {
            throw new IntegrityFailed(name.objectName() + " does not say when it was written", noTime);
        }
    }

    public WalSegmentName segment() {
        return name.segment();
    }
}
