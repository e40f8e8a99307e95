package io.tidemark.pipeline.repository.catalog.holdings;

import static io.tidemark.pipeline.base.control.Await.awaitOptional;
import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.Systems;
import io.tidemark.pipeline.repository.catalog.heads.BackupNote;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestReader;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What all lines of a backup's manifest say together.
 *
 * @param header null for an abandoned backup
 * @param storedBytes total length of the packs that the backup needs, those of earlier backups included
 * @param note empty if the backup has none
 */
public record BackupDetail(
        BackupLabel label,
        ManifestLine.@Nullable Header header,
        ManifestLine.@Nullable Footer footer,
        long storedBytes,
        String note) {

    /** Reads the whole manifest of a backup; empty if the repository has no manifest of that label. */
    public static Optional<BackupDetail> of(Repository repository, BackupLabel label) {
        return awaitOptional(Systems.of(repository.store())
                .transform(inTurn(system -> repository.store().stat(ObjectNames.manifest(system, label)), 1))
                .next()
                .flatMap(found -> repository
                        .objects()
                        .facts(found.name())
                        .flatMap(facts -> ManifestReader.lines(
                                        repository.objects().file(found.name()), found.name() + " in " + repository)
                                .reduce(
                                        new BackupDetail(label, null, null, 0, BackupNote.of(facts)),
                                        BackupDetail::with))));
    }

    private BackupDetail with(ManifestLine line) {
        return new BackupDetail(
                label,
                line instanceof ManifestLine.Header found ? found : header,
                line instanceof ManifestLine.Footer found ? found : footer,
                storedBytes + (line instanceof ManifestLine.Pack pack ? pack.objectLength() : 0),
                note);
    }
}
