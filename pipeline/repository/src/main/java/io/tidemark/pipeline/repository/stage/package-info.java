/**
 * The stages through which bytes flow. Each class has a method that turns one {@code Flux<ByteBuf>} into another, and an object
 * of it is made for one file.
 * Start with {@link io.tidemark.pipeline.repository.stage.Compress}; {@link io.tidemark.pipeline.repository.stage.Expand} is its way back.
 * A file on its way into a repository: FileSource, CheckWal, DigestStage, Compress, SealStage. On its way back: UnsealStage,
 * Expand, DurableFile.
 * A stage knows neither repositories nor commands, and holds only a few buffers, whatever the size of a file.
 * docs/FORMAT.md describes what the stages write.
 */
@NullMarked
package io.tidemark.pipeline.repository.stage;

import org.jspecify.annotations.NullMarked;
