/**
 * archive-push and archive-get for one file.
 * Start with {@link io.tidemark.pipeline.archive.WalArchiver}, which stores a file in every repository, or with {@link
 * io.tidemark.pipeline.archive.WalFetcher}, which brings one back. Each has one method with the steps of a file.
 * Two promises hold here: a push succeeds only if the file is durable in every required repository, and a file is called absent
 * only if that is proved. A wrong answer loses a cluster's data, or ends its recovery too early.
 * Source: PostgreSQL 17, xlogarchive.c and shell_archive.c.
 */
@NullMarked
package io.tidemark.pipeline.archive;

import org.jspecify.annotations.NullMarked;
