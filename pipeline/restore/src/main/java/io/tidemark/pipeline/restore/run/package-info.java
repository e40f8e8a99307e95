/**
 * Carries out the plan of a restore. Start with {@link Execution}.
 * Flow: RestorePlan -> DirectoryRestorer, for one repository -> BackupFiles -> FileRestorer.
 */
@NullMarked
package io.tidemark.pipeline.restore.run;

import org.jspecify.annotations.NullMarked;
