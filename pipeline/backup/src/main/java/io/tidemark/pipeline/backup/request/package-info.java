/**
 * The values that a backup is given and that it reports: settings, repositories, events, failures and the result.
 * Start with {@link io.tidemark.pipeline.backup.request.BackupParts}. The steps of a backup use this package, and it knows none of them.
 */
@NullMarked
package io.tidemark.pipeline.backup.request;

import org.jspecify.annotations.NullMarked;
