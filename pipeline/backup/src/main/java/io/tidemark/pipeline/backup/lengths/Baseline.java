package io.tidemark.pipeline.backup.lengths;

import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.timeline.TimelinePath;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What earlier backups in a cluster's own past say about the lengths of its relations.
 *
 * @param path the cluster's timelines
 * @param sound the last backup that has not found a part missing; null if there is none
 * @param sizes those of that backup
 * @param shortened what the very last backup has found
 */
public record Baseline(TimelinePath path, @Nullable Header sound, RelationSizes sizes, List<Shortened> shortened) {
    public static Baseline none(TimelinePath path) {
        return new Baseline(path, null, new RelationSizes(1, 1), List.of());
    }

    public Baseline with(List<Shortened> others) {
        return new Baseline(path, sound, sizes, others);
    }
}
