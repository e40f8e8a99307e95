package io.tidemark.pipeline.archive.request;

import java.time.Duration;

/**
 * @param node name of this server in the repositories
 * @param tool name and version of Tidemark, for the stored facts
 * @param deadline time limit for a whole push
 */
public record PushSettings(String node, String tool, Duration deadline) {}
