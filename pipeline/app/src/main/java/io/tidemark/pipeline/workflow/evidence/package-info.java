/** Reads what the repositories show of a period, for an auditor. */
@NullMarked
package io.tidemark.pipeline.workflow.evidence;

import org.jspecify.annotations.NullMarked;
