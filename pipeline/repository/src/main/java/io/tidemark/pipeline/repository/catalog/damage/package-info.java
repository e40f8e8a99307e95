/**
 * What a repository remembers about its own health.
 *
 * <p>{@link io.tidemark.pipeline.repository.catalog.damage.DamageRecords} reads and writes one record for each finding about an object.
 * {@link io.tidemark.pipeline.repository.catalog.damage.DamageRecorder} writes them for whatever command meets damage. {@link
 * io.tidemark.pipeline.repository.catalog.damage.KnownDamage} says which backups and which WAL they concern.
 */
@NullMarked
package io.tidemark.pipeline.repository.catalog.damage;

import org.jspecify.annotations.NullMarked;
