package io.tidemark.pipeline.api;

import java.util.List;

/**
 * The files are durable. PostgreSQL recovers to the target when it is started.
 *
 * @param startCommand a line for a shell that starts it
 * @param notes what a person should know besides those of the plan
 */
public record FinishedRestore(PlannedRestore plan, String startCommand, List<String> notes) implements RestoreEvent {}
