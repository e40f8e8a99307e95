package io.tidemark.pipeline.base.config;

import java.time.Duration;

/**
 * The settings {@code archive-push.*}.
 *
 * @param deadline the longest time that the command takes. If the file is not stored durably by then, the command ends with
 *     exit code 10
 */
public record ArchivePushSettings(Duration deadline) {}
