/**
 * The program itself. {@code Main} runs one command, and {@code Wiring} builds everything that it needs.
 * Start with {@code Main}. Then read the class that does the work of a command: {@code archive.WalArchiver}, {@code
 * archive.WalFetcher}, {@code backup.BackupOperation} or {@code restore.Restore}.
 * Only tests import this package.
 * docs/ARCHITECTURE.md shows how the other packages belong together.
 */
@NullMarked
package io.tidemark.pipeline;

import org.jspecify.annotations.NullMarked;
