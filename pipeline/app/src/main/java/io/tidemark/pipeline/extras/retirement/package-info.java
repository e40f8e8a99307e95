/** Revokes or destroys a key at a KMIP server, after {@code engine.operation.loss.KeyNeeds} has said what needs it. */
@NullMarked
package io.tidemark.pipeline.extras.retirement;

import org.jspecify.annotations.NullMarked;
