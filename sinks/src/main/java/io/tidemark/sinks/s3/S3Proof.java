package io.tidemark.sinks.s3;

import io.tidemark.sinks.StoreUnsuitable;
import io.tidemark.sinks.answer.AnswerProof;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.core.SdkRequest;
import software.amazon.awssdk.core.SdkResponse;
import software.amazon.awssdk.core.async.SdkPublisher;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttribute;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.core.interceptor.SdkExecutionAttribute;
import software.amazon.awssdk.http.SdkHttpResponse;
import software.amazon.awssdk.services.s3.model.CompleteMultipartUploadResponse;
import software.amazon.awssdk.services.s3.model.CreateMultipartUploadResponse;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.ListBucketIntelligentTieringConfigurationsResponse;
import software.amazon.awssdk.services.s3.model.ListMultipartUploadsResponse;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.ListPartsResponse;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * Fails each request whose answer does not prove its result. The SDK takes every status from 200 to 299 for success, and fills the fields
 * that it does not find with null. Every request of the client passes here, and a new kind fails until it has its proof.
 *
 * <p>Source: Amazon S3 API Reference; docs/internals/answers.md.
 */
final class S3Proof implements ExecutionInterceptor {
    private static final ExecutionAttribute<BodyBeginning> BODY = new ExecutionAttribute<>("TidemarkBodyBeginning");
    private static final Pattern REGION = Pattern.compile("<Region>(" + SigningRegion.NAME + ")</Region>");
    private static final String LISTING = "ListBucketResult";

    @Override
    public Optional<Publisher<ByteBuffer>> modifyAsyncHttpResponseContent(
            Context.ModifyHttpResponse context, ExecutionAttributes attributes) {
        if (context.request() instanceof GetObjectRequest
                && context.httpResponse().isSuccessful()) {
            return context.responsePublisher();
        }
        BodyBeginning body = new BodyBeginning();
        attributes.putAttribute(BODY, body);
        return context.responsePublisher()
                .map(bytes -> SdkPublisher.adapt(bytes).map(buffer -> {
                    body.add(buffer);
                    return buffer;
                }));
    }

    /** The SDK drops the body of an error. {@link SigningRegion} needs one element of it; the rest may repeat secrets. */
    @Override
    public Throwable modifyException(Context.FailedExecution context, ExecutionAttributes attributes) {
        BodyBeginning body = attributes.getAttribute(BODY);
        Matcher region = REGION.matcher(body == null ? "" : body.text());
        if (context.exception() instanceof S3Exception answer && answer.awsErrorDetails() != null && region.find()) {
            return answer.toBuilder()
                    .awsErrorDetails(answer.awsErrorDetails().toBuilder()
                            .rawResponse(SdkBytes.fromUtf8String(region.group(1)))
                            .build())
                    .build();
        }
        return context.exception();
    }

    @Override
    public void afterExecution(Context.AfterExecution context, ExecutionAttributes attributes) {
        SdkHttpResponse head = context.httpResponse();
        AnswerProof answer = new AnswerProof(head.statusCode(), head::firstMatchingHeader);
        BodyBeginning beginning = attributes.getAttribute(BODY);
        String body = beginning == null ? "" : beginning.text();
        String operation = attributes.getAttribute(SdkExecutionAttribute.OPERATION_NAME);
        switch (operation) {
            case "PutObject", "UploadPart" ->
                answer.hasStatus(200).hasNoBody(body).hasHeader("ETag");
            case "PutObjectRetention" -> answer.hasStatus(200).hasNoBody(body).hasHeader("x-amz-request-id");
            case "DeleteObject", "AbortMultipartUpload" -> answer.hasStatus(204).hasNoBody(body);
            case "HeadObject" -> object(answer.hasStatus(200));
            case "GetObject" -> object(answer.hasContent());
            default -> {
                answer.hasStatus(200).hasRoot(root(operation, body), body);
                fields(answer, context.request(), context.response());
            }
        }
    }

    /** An ETag is not demanded: gateways have none for files that were copied into their directories. */
    private static void object(AnswerProof answer) {
        answer.isNoPage().hasHeader("Last-Modified").hasHeader("Content-Length");
    }

    private static String root(String operation, String body) {
        return switch (operation) {
            case "CreateMultipartUpload" -> "InitiateMultipartUploadResult";
            case "CompleteMultipartUpload" -> "CompleteMultipartUploadResult";
            case "DeleteObjects" -> "DeleteResult";
            case "ListObjectsV2" -> LISTING;
            case "ListMultipartUploads" -> "ListMultipartUploadsResult";
            case "ListParts" -> "ListPartsResult";
            case "ListObjectVersions" -> ifKnown(operation, body, "ListVersionsResult");
            case "GetBucketLifecycleConfiguration" -> ifKnown(operation, body, "LifecycleConfiguration");
            case "GetObjectLockConfiguration" -> ifKnown(operation, body, "ObjectLockConfiguration");
            // The reference and the stores differ in this name.
            case "ListBucketIntelligentTieringConfigurations" ->
                ifKnown(operation, body, "List(Bucket)?IntelligentTieringConfigurations?(Output|Result)");
            default -> throw new IllegalStateException("no proof is known for the answer to " + operation);
        };
    }

    /** A store that ignores the query of such a request lists the bucket. Another try would not help. */
    private static String ifKnown(String operation, String body, String root) {
        if (AnswerProof.root(body).equals(LISTING)) {
            throw new StoreUnsuitable(
                    operation + ": the store does not know this request, and has listed the bucket instead", null);
        }
        return root;
    }

    private static void fields(AnswerProof answer, SdkRequest request, SdkResponse response) {
        if (response instanceof CreateMultipartUploadResponse begun) {
            answer.hasField("UploadId", begun.uploadId());
        } else if (response instanceof CompleteMultipartUploadResponse made) {
            if ("".equals(made.eTag())) {
                // Ceph 16 leaves this element empty.
                answer.hasField("Key", made.key()).hasField("Location", made.location());
            } else {
                answer.hasField("ETag", made.eTag());
            }
        } else if (response instanceof ListObjectsV2Response page && request instanceof ListObjectsV2Request asked) {
            objects(answer, asked, page);
        } else if (response instanceof ListObjectVersionsResponse page) {
            end(answer, page.isTruncated(), "NextKeyMarker", page.nextKeyMarker());
            page.versions()
                    .forEach(one -> entry(answer, one.key(), one.lastModified()).hasField("Size", one.size()));
            page.deleteMarkers().forEach(one -> entry(answer, one.key(), one.lastModified()));
        } else if (response instanceof ListMultipartUploadsResponse page) {
            end(answer, page.isTruncated(), "NextKeyMarker", page.nextKeyMarker());
            page.uploads().forEach(one -> answer.hasField("Key", one.key()).hasField("UploadId", one.uploadId()));
        } else if (response instanceof ListPartsResponse page) {
            end(answer, page.isTruncated(), "NextPartNumberMarker", page.nextPartNumberMarker());
            page.parts().forEach(one -> answer.hasField("Size", one.size()));
        } else if (response instanceof ListBucketIntelligentTieringConfigurationsResponse page
                && Boolean.TRUE.equals(page.isTruncated())) {
            answer.hasField("NextContinuationToken", page.nextContinuationToken());
        }
    }

    private static void objects(AnswerProof answer, ListObjectsV2Request asked, ListObjectsV2Response page) {
        end(answer, page.isTruncated(), "NextContinuationToken", page.nextContinuationToken());
        if (page.isTruncated() && page.nextContinuationToken().equals(asked.continuationToken())) {
            throw answer.lacking("leads to the same page again");
        }
        page.contents().forEach(one -> {
            entry(answer, one.key(), one.lastModified()).hasField("Size", one.size());
            if (!one.key().startsWith(asked.prefix())) {
                throw answer.lacking("lists keys that were not asked for");
            }
        });
        page.commonPrefixes().forEach(one -> {
            answer.hasField("Prefix", one.prefix());
            if (!one.prefix().startsWith(asked.prefix()) || one.prefix().equals(asked.prefix())) {
                throw answer.lacking("lists directories that were not asked for");
            }
        });
    }

    /** A page must say that it is the last one, or where the next one begins. */
    private static void end(AnswerProof answer, @Nullable Boolean truncated, String name, @Nullable Object next) {
        answer.hasField("IsTruncated", truncated);
        if (Boolean.TRUE.equals(truncated)) {
            answer.hasField(name, next);
        }
    }

    private static AnswerProof entry(AnswerProof answer, @Nullable String key, @Nullable Object modified) {
        return answer.hasField("Key", key).hasField("LastModified", modified);
    }
}
