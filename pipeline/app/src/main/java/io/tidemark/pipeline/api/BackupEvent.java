package io.tidemark.pipeline.api;

/** An event of {@link Cluster#backup}. */
public sealed interface BackupEvent permits Progress, StoredBackup {}
