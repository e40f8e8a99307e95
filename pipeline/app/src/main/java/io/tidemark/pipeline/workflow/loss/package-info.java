/** What would be lost without a repository, a setting or the service. What cannot be read counts as needed. */
@NullMarked
package io.tidemark.pipeline.workflow.loss;

import org.jspecify.annotations.NullMarked;
