/**
 * Copies a repository, or one of its backups, into a new one with other keys. Start with {@code Reencryption}.
 *
 * <p>{@code NewRepositories} begins and finishes the target. A {@code Pass} copies what the target lacks of a {@code Selection}. Most objects
 * keep their content ({@code FileReencryption}). Page lists derive from the keyset, so {@code PackReencryption} writes the layouts anew,
 * and {@code ManifestReencryption} follows them to their new places. Both look into the {@code ChunkTables} of earlier packs.
 */
@NullMarked
package io.tidemark.pipeline.maintenance.reencrypt;

import org.jspecify.annotations.NullMarked;
