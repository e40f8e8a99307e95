/**
 * A restored copy that lives for one command, and what commands do with it: check it, or take tables out of it.
 * Start with {@link io.tidemark.pipeline.rescue.scratch.ScratchServer}; {@code ScratchPlace} removes it, even after kill -9.
 * Flow: ScratchPlace -> a restore -> ScratchServer -> Amcheck and SqlCheck, or TableExport.
 * TableScript joins the definitions from PgDump with the rows of RowCopy, and with load.sql, which adds them and proves the result.
 * ChosenRows limits the rows to those of --where. TableCopy is a table of --load-as, and ColumnsBack gives today's tables their columns from there.
 * LoadGuard has the settings that keep every load from writing temporary files.
 * FileProof keeps an export from reading a file that came back without its content. RowProof counts the rows as an application would.
 * Never lets the server listen on the network, or use a path of the origin.
 * Source: docs/recover/rehearse.md, docs/recover/extract.md.
 */
@NullMarked
package io.tidemark.pipeline.rescue.scratch;

import org.jspecify.annotations.NullMarked;
