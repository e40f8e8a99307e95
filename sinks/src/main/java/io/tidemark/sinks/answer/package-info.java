/**
 * Checks that an answer over HTTP proves its result. The clients for S3, Azure and Google Cloud share these parts.
 * Start with {@link io.tidemark.sinks.answer.AnswerProof}, with which a client states what an answer must have.
 * Flow: status, headers, body -> AnswerProof -> UnprovenAnswer -> StoreUnavailable, which is tried again.
 * Never takes the lack of an error for success, and sends no request.
 * Source: docs/internals/answers.md; RFC 9110.
 */
@NullMarked
package io.tidemark.sinks.answer;

import org.jspecify.annotations.NullMarked;
