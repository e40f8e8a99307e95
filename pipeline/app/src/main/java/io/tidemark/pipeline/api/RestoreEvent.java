package io.tidemark.pipeline.api;

/** An event of {@link Cluster#restore}. */
public sealed interface RestoreEvent permits PlannedRestore, Progress, FinishedRestore {}
