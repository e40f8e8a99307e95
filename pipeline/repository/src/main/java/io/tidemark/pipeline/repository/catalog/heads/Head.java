package io.tidemark.pipeline.repository.catalog.heads;

import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.pack.LiveBytes;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The lines of a manifest before its files.
 *
 * @param version size and date of the object, as it was listed before it was read
 * @param first the header, or the line of an abandoned backup
 * @param live the fact of {@code LiveBytes}; null if it was not read
 * @param note that of {@link BackupNote}; null if it was not read
 * @param totals null if they were not read
 * @param isWhole whether the backup is known to hold a whole cluster
 */
record Head(
        String version,
        ManifestLine first,
        List<ManifestLine.Capture> captures,
        List<PackTable.Range> packs,
        @Nullable String live,
        @Nullable String note,
        BackupHeads.@Nullable Totals totals,
        boolean isWhole) {
    Head with(List<PackTable.Range> otherPacks, @Nullable String otherLive) {
        return new Head(version, first, captures, otherPacks, otherLive, note, totals, isWhole);
    }

    Head asWhole() {
        return new Head(version, first, captures, packs, live, note, totals, /* isWhole= */ true);
    }

    Head with(Facts facts) {
        return new Head(
                version,
                first,
                captures,
                packs,
                LiveBytes.fact(facts),
                BackupNote.of(facts),
                new BackupHeads.Totals(
                        facts.whole("bytes").orElse(0), facts.whole("badBlocks").orElse(0)),
                isWhole || WholeCluster.isStatedIn(facts));
    }
}
