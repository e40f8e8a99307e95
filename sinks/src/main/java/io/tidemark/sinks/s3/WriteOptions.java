package io.tidemark.sinks.s3;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * How objects are stored.
 *
 * @param storageClass as S3 spells it ({@code STANDARD_IA}); null for the bucket's default
 * @param encryption by the store, in addition to Tidemark's own; null for the bucket's default
 * @param lock null if the bucket has no Object Lock, or if its default retention is enough
 * @param checksum sent with every object and part
 * @param condition prevents a put from replacing an object
 */
public record WriteOptions(
        @Nullable String storageClass,
        @Nullable Encryption encryption,
        @Nullable Lock lock,
        Checksum checksum,
        Condition condition) {

    /** The options for a bucket of Amazon S3. */
    public static final WriteOptions PLAIN =
            new WriteOptions(null, null, null, Checksum.CRC32C, Condition.IF_NONE_MATCH);

    /** Encryption by the store. */
    public sealed interface Encryption {
        /** SSE-S3: {@code AES256}. */
        record S3Managed() implements Encryption {}

        /**
         * SSE-KMS: {@code aws:kms}.
         *
         * @param keyId null for the account's default key
         */
        record Kms(@Nullable String keyId) implements Encryption {}
    }

    /** Object Lock: nobody can delete or replace the object until the retention has passed. */
    public record Lock(Mode mode, Duration retention) {
        public Lock {
            if (retention.isNegative() || retention.isZero()) {
                throw new IllegalArgumentException("retention " + retention);
            }
        }

        public enum Mode {
            /** Accounts with the permission {@code s3:BypassGovernanceRetention} may delete the object all the same. */
            GOVERNANCE,
            /** Nobody may delete the object, not even the owner of the account. */
            COMPLIANCE
        }
    }

    /** The checksum by which the store verifies what it received. */
    public enum Checksum {
        CRC32C,
        /** For stores that refuse the header. Tidemark's encryption still detects changed bytes. */
        NONE
    }

    /** How a put is prevented from replacing an object. */
    public enum Condition {
        /** {@code If-None-Match: *}. The store decides, so any number of writers is safe. */
        IF_NONE_MATCH,
        /**
         * Tidemark checks the name before it writes. This is safe only while one process at a time writes to the cluster's
         * root. It is for stores without conditional writes.
         */
        SINGLE_WRITER,
        /**
         * For many writers on a store without conditional writes. A writer claims the name with a temporary object, and writes only if the name
         * is free and nobody else has a claim. A claim counts for one minute. {@code If-None-Match: *} is sent too, unless the store refuses it.
         */
        CLAIM
    }
}
