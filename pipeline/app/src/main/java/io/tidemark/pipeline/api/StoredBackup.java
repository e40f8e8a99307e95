package io.tidemark.pipeline.api;

import io.tidemark.pipeline.backup.BackupOperation;
import io.tidemark.pipeline.backup.request.BackupResult;
import io.tidemark.pipeline.base.hint.ClusterHints;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A finished backup. The repositories have its files, and the WAL that it needs.
 *
 * @param bytes the size of the cluster's files
 * @param storedBytes the size of the packs that this backup has added
 * @param repositories the names of the repositories that have the backup
 * @param warnings sentences for people, such as why an optional repository does not have it
 */
public record StoredBackup(
        String label, Instant finished, long bytes, long storedBytes, List<String> repositories, List<String> warnings)
        implements BackupEvent {
    /** @param leftOut the repositories that could not be opened, with the reasons */
    static StoredBackup of(BackupOperation.Finished finished, Map<String, String> leftOut, ClusterHints hints) {
        BackupResult result = finished.result();
        List<String> warnings = new ArrayList<>(result.warnings());
        for (Map<String, String> without : List.of(leftOut, result.dropped())) {
            without.forEach((name, why) -> warnings.add("repository \"" + name + "\" is left out: " + why));
        }
        for (BackupOperation.Expired expiry : finished.expiry()) {
            expiry.problem()
                    .ifPresent(why -> warnings.add("not all that has expired was removed from repository \""
                            + expiry.repository() + "\": " + why));
        }
        return new StoredBackup(
                result.header().label().value(),
                result.header().stop().time(),
                result.footer().bytes(),
                result.storedBytes(),
                result.repositories(),
                warnings.stream().map(hints::in).toList());
    }
}
