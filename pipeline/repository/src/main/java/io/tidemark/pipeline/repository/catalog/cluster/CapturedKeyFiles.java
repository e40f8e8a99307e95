package io.tidemark.pipeline.repository.catalog.cluster;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;

import com.google.gson.JsonObject;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.manifest.BackupOrigin;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.segments.StoredSegments;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** What the metadata of a stored backup's captures and WAL say about pg_tde's files. */
record CapturedKeyFiles(SealedObjects objects, Header backup, List<ManifestLine.Capture> captures)
        implements KnownKeyFiles {
    /** The first capture may be that of an earlier backup, and the last one may have files that were made during this one. */
    @Override
    public Set<String> before() {
        if (captures.isEmpty()) {
            return Set.of();
        }
        Set<String> names = namesIn(captures.get(0));
        if (captures.size() > 1) {
            names.retainAll(namesIn(captures.get(captures.size() - 1)));
        }
        return names;
    }

    private Set<String> namesIn(ManifestLine.Capture capture) {
        Facts facts = await(objects.facts(
                ObjectNames.capture(backup.cluster().systemIdentifier(), capture.node(), capture.capture())));
        return new HashSet<>(facts.json().get("principal") instanceof JsonObject files ? files.keySet() : Set.of());
    }

    /** The metadata of a capture leave out the files that they cannot read, so they prove no absence. */
    @Override
    public boolean isGone(String name) {
        return false;
    }

    /** A standby has keys of its own, and its primary archives the WAL. */
    @Override
    public boolean encryptsWal() {
        if (backup.origin() != BackupOrigin.PRIMARY || captures.isEmpty() && backup.libraries() == null) {
            return false;
        }
        WalSegmentName first = WalSegmentName.of(
                backup.timeline(), backup.redo(), backup.cluster().segmentSize());
        return awaitOptional(new StoredSegments(objects, backup.cluster().systemIdentifier())
                        .find(first)
                        .onErrorComplete(Unreadable::isAboutOneObject))
                .flatMap(form -> form.facts().text("tdeCapture"))
                .isPresent();
    }
}
