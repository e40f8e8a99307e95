/**
 * Stores objects in buckets of Amazon S3 and compatible stores, with the asynchronous client of the AWS SDK.
 * Start with {@link io.tidemark.sinks.s3.S3Connection}, which returns an {@link io.tidemark.sinks.s3.S3Store}.
 * Flow: ObjectBody -> parts of 8 MiB -> PutObject, or a multipart upload with If-None-Match -> PutOutcome.
 * Never takes an ETag for a checksum, never takes an error for a missing object, and never repeats a whole operation.
 * Source: docs/FORMAT.md; Amazon S3 API Reference.
 */
@NullMarked
package io.tidemark.sinks.s3;

import org.jspecify.annotations.NullMarked;
