package io.tidemark.pipeline.base.config;

/**
 * The settings {@code restore.*}.
 *
 * @param rangeBytes the most bytes that one request reads from a pack
 * @param parallel how many requests run at the same time
 * @param instantAboveBytes an instant recovery leaves the relation files above this size for later
 */
public record RestoreSettings(long rangeBytes, int parallel, long instantAboveBytes) {}
