package io.tidemark.pipeline.base.config;

import java.time.Duration;

/**
 * The settings {@code archive-get.*}.
 *
 * @param deadline the longest time that the command takes. If it cannot say by then whether the file exists, it ends with an
 *     exit code that stops recovery
 * @param patience how long the command tries again after a gap in the archive before it reports that, unless the server is a standby
 */
public record ArchiveGetSettings(Duration deadline, Duration patience) {}
