package io.tidemark.sinks.s3;

import io.tidemark.sinks.upload.PartPlan;
import java.net.URI;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Where a bucket is, and how requests reach it.
 *
 * @param prefix of every key, ends with {@code /} or is empty
 * @param region null to take it from the environment, the profile or the instance
 * @param endpoint of another store than Amazon's; null for Amazon S3
 * @param trust a file with certificates in PEM, which must have signed the store's certificate; null for those that Java trusts
 * @param partBytes length of the first thousand parts of a multipart upload, and of the longest object that is stored with one
 *     request; {@link PartPlan#LEAST_PART} to {@link PartPlan#GREATEST_PART}
 */
public record S3Settings(
        String bucket,
        String prefix,
        @Nullable String region,
        @Nullable URI endpoint,
        Addressing addressing,
        @Nullable Path trust,
        WriteOptions write,
        Payer payer,
        int partBytes) {

    public S3Settings {
        if (bucket.isEmpty() || (!prefix.isEmpty() && !prefix.endsWith("/")) || prefix.startsWith("/")) {
            throw new IllegalArgumentException("bucket '" + bucket + "', prefix '" + prefix + "'");
        }
        new PartPlan(partBytes);
    }

    /**
     * Returns whether the name is one of Amazon's directory buckets ({@code name--usw2-az1--x-s3}) or of their access points.
     * They cannot contain a repository: their listings are not sorted, and accept only prefixes that end with a slash.
     *
     * <p>Source: Amazon S3 User Guide, "Directory bucket naming rules".
     */
    public static boolean isDirectoryBucket(String bucket) {
        return bucket.endsWith("--x-s3") || bucket.endsWith("--xa-s3");
    }

    /** Where the bucket's name stands in the URL. */
    public enum Addressing {
        /** {@code https://bucket.host/key} */
        VIRTUAL_HOST,
        /** {@code https://host/bucket/key} */
        PATH
    }

    /** Who pays for requests and traffic. */
    public enum Payer {
        OWNER,
        /** This account pays. Buckets with "requester pays" demand it. */
        REQUESTER
    }
}
