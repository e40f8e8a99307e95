package io.tidemark.pipeline.api;

/** How far a backup or a restore has come, in bytes of the cluster before compression. The total is an estimate, and may change. It is 0 while it is not known. */
public record Progress(long bytes, long totalBytes) implements BackupEvent, RestoreEvent {}
