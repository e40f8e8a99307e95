/**
 * The parts of the report with which a user asks for help.
 * {@link io.tidemark.pipeline.tools.support.ServerLogs} finds Tidemark's lines in PostgreSQL's log, and {@link
 * io.tidemark.pipeline.tools.support.WithoutSecrets} cleans each line of the report.
 */
@NullMarked
package io.tidemark.pipeline.tools.support;

import org.jspecify.annotations.NullMarked;
