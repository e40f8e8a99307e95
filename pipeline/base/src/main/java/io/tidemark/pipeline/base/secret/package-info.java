/**
 * Keeps secrets out of messages. {@link io.tidemark.pipeline.base.secret.QuotedSecrets} judges commands, settings and lines of a log, and
 * {@link io.tidemark.pipeline.base.secret.KeyLikeText} single words.
 */
@NullMarked
package io.tidemark.pipeline.base.secret;

import org.jspecify.annotations.NullMarked;
