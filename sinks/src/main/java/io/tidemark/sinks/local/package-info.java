/**
 * Stores objects in a directory: one file for each object. {@code link()} gives a file its name, because it never replaces another one.
 * Where there are no hard links, {@code renameat2(RENAME_NOREPLACE)} does.
 * Start with {@link io.tidemark.sinks.local.LocalDirectoryStore}.
 * Flow: ObjectBody -> .tmp/random -> fsync -> link -> unlink -> fsync of the directories -> PutOutcome.
 * Never follows a link below its root, never creates its root except at {@code init}, and never blocks other threads than the file
 * scheduler's.
 * Source: docs/FORMAT.md.
 */
@NullMarked
package io.tidemark.sinks.local;

import org.jspecify.annotations.NullMarked;
