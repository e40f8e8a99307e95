package io.tidemark.pipeline.repository.catalog.cluster;

import java.util.List;

/**
 * A file or a directory that a backup lacks.
 *
 * @param unless it is no fault if the backup's WAL has one of these changes, because replay then makes the part or does not need it
 */
record MissingPart(String path, List<ReplayedChange> unless) {
    static MissingPart of(String path, ReplayedChange... unless) {
        return new MissingPart(path, List.of(unless));
    }
}
