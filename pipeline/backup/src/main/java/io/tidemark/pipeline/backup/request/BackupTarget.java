package io.tidemark.pipeline.backup.request;

import io.tidemark.pipeline.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.config.Requirement;

/**
 * A repository that a backup goes to.
 *
 * @param requirement whether the backup fails without this repository, or continues with the others
 */
public record BackupTarget(String name, Requirement requirement, SealedObjects objects) {}
