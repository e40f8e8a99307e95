package io.tidemark.pipeline.backup.request;

import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;

/**
 * A repository that a backup goes to.
 *
 * @param requirement whether the backup fails without this repository, or continues with the others
 */
public record BackupTarget(String name, Requirement requirement, SealedObjects objects) {}
