/** Revokes or destroys a key at a KMIP server, after {@code workflow.keys.KeyNeeds} has said what needs it. */
@NullMarked
package io.tidemark.pipeline.workflow.keys;

import org.jspecify.annotations.NullMarked;
