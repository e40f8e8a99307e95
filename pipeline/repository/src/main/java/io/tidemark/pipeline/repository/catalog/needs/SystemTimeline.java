package io.tidemark.pipeline.repository.catalog.needs;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;

/** A timeline of one system. */
public record SystemTimeline(SystemIdentifier system, TimelineId timeline) {}
