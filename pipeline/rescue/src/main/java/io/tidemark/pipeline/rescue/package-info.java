/**
 * The operations that restore into a scratch directory and start a server there: {@code rehearse} and {@code extract}.
 * Start with {@link io.tidemark.pipeline.rescue.RehearseOperation}; {@code ScratchCopy} has the steps that both share.
 * Flow: a plan -> files -> recovery -> checks and a record in the repository, or a file with tables or a database -> nothing is left.
 * {@code PartialCopy} lets {@code extract} restore only the files of its tables, and falls back to the whole database.
 * Source: docs/recover/rehearse.md, docs/recover/extract.md.
 */
@NullMarked
package io.tidemark.pipeline.rescue;

import org.jspecify.annotations.NullMarked;
