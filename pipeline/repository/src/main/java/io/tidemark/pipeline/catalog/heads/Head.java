package io.tidemark.pipeline.catalog.heads;

import io.tidemark.pipeline.catalog.manifest.ManifestLine;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The lines of a manifest before its files.
 *
 * @param version size and date of the object, as it was listed before it was read
 * @param first the header, or the line of an abandoned backup
 * @param live the fact of {@code LiveBytes}; null if it was not read
 */
record Head(
        String version,
        ManifestLine first,
        List<ManifestLine.Capture> captures,
        List<PackTable.Range> packs,
        @Nullable String live) {
    Head with(List<PackTable.Range> otherPacks, @Nullable String otherLive) {
        return new Head(version, first, captures, otherPacks, otherLive);
    }
}
