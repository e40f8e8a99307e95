/** What has happened to a repository, for an auditor. Start with {@link io.tidemark.pipeline.repository.catalog.journal.Journal}. */
@NullMarked
package io.tidemark.pipeline.repository.catalog.journal;

import org.jspecify.annotations.NullMarked;
