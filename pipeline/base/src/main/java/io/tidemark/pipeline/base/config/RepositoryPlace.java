package io.tidemark.pipeline.base.config;

import io.tidemark.sinks.cloud.CloudSettings;
import io.tidemark.sinks.s3.S3Settings;
import io.tidemark.sinks.sftp.SftpSettings;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Where a repository is stored. */
public sealed interface RepositoryPlace {

    /** Returns the place of the cluster's root, for messages. */
    String of(String cluster);

    /** Returns how long the parts of its uploads are; 0 if it needs no memory for parts. */
    default int partBytes() {
        return 0;
    }

    /** Returns the file with the certificates that must have signed the store's; null if none is configured. */
    default @Nullable Path trust() {
        return null;
    }

    /**
     * A local directory.
     *
     * @param directory absolute; the cluster's root is {@code <cluster>} inside of it
     */
    record Directory(Path directory) implements RepositoryPlace {
        @Override
        public String of(String cluster) {
            return directory.resolve(cluster).toString();
        }
    }

    /**
     * A bucket of an object store.
     *
     * @param singleWriter the only node that may write, for a store without conditional writes; null if all nodes may
     */
    record Bucket(
            S3Settings s3,
            BucketIdentity identity,
            @Nullable String singleWriter) implements RepositoryPlace {
        @Override
        public String of(String cluster) {
            return "s3://" + s3.bucket() + "/" + s3.prefix() + cluster;
        }

        @Override
        public int partBytes() {
            return s3.partBytes();
        }

        @Override
        public @Nullable Path trust() {
            return s3.trust();
        }
    }

    /**
     * A container of Azure Blob Storage, or a bucket of Google Cloud Storage.
     *
     * @param secret where the key, signature or credentials are; null if the platform gives an identity
     */
    record Cloud(CloudSettings settings, @Nullable SecretReference secret) implements RepositoryPlace {
        @Override
        public String of(String cluster) {
            return settings.where(settings.prefix() + cluster);
        }

        @Override
        public int partBytes() {
            return settings.partBytes();
        }

        @Override
        public @Nullable Path trust() {
            return settings.trust();
        }

        /** Returns what Tidemark can do in S3 but not here, for people. */
        public String limits() {
            return "in " + settings.vendor().service()
                    + ", Tidemark neither locks objects nor reads earlier versions (--repository-as-of): switch on"
                    + " the service's soft delete, so that deleted objects can be brought back";
        }
    }

    /**
     * A directory on an SFTP server.
     *
     * @param key where the private key for the login is
     * @param passphrase null if the key has none
     */
    record Sftp(
            SftpSettings settings,
            SecretReference key,
            @Nullable SecretReference passphrase) implements RepositoryPlace {
        @Override
        public String of(String cluster) {
            return settings.server() + settings.path() + "/" + cluster;
        }
    }

    /** Which credentials are used for a bucket. */
    sealed interface BucketIdentity {
        /**
         * The AWS SDK's default chain of credentials.
         *
         * @param profile null for the profile that {@code AWS_PROFILE} names
         */
        record Chain(@Nullable String profile) implements BucketIdentity {}

        /** A pair of keys that the configuration refers to. */
        record KeyPair(SecretReference accessKey, SecretReference secretKey) implements BucketIdentity {}
    }
}
