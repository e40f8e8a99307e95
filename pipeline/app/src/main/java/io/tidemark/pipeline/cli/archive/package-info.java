/**
 * The two commands that PostgreSQL runs itself: archive-push and archive-get.
 * Start with {@link io.tidemark.pipeline.cli.archive.ArchivePushCommand} and {@link
 * io.tidemark.pipeline.cli.archive.ArchiveGetCommand}.
 * They run only if no daemon has answered, and then start one. With a remote repository, HandOver gives it this call too.
 * Source: PostgreSQL 17, archive_command and restore_command.
 */
@NullMarked
package io.tidemark.pipeline.cli.archive;

import org.jspecify.annotations.NullMarked;
