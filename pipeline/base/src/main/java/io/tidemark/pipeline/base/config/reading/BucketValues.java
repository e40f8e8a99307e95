package io.tidemark.pipeline.base.config.reading;

import io.tidemark.pipeline.base.config.RepositoryPlace;
import io.tidemark.pipeline.base.config.SecretReference;
import io.tidemark.pipeline.base.config.declaration.BucketSettings;
import io.tidemark.sinks.s3.S3Settings;
import io.tidemark.sinks.s3.S3Settings.Addressing;
import io.tidemark.sinks.s3.S3Settings.Payer;
import io.tidemark.sinks.s3.WriteOptions;
import io.tidemark.sinks.s3.WriteOptions.Condition;
import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;

/** Turns written values into the place of a repository in a bucket. {@link ConfigurationBuilder} uses it. */
final class BucketValues {
    private final GivenValues values;
    private final Faults faults;

    BucketValues(GivenValues values, Faults faults) {
        this.values = values;
        this.faults = faults;
    }

    Optional<RepositoryPlace> bucket(String name) {
        Optional<String> bucket = values.value(BucketSettings.BUCKET, name);
        String prefix = values.value(BucketSettings.PREFIX, name).orElse("");
        String region = values.orNull(BucketSettings.REGION, name);
        URI endpoint = values.orNull(BucketSettings.ENDPOINT, name);
        Addressing addressing = values.value(BucketSettings.ADDRESSING, name)
                .orElse(endpoint == null ? Addressing.VIRTUAL_HOST : Addressing.PATH);
        Path trust = values.orNull(BucketSettings.TRUST, name);
        RepositoryPlace.BucketIdentity identity = identity(name);
        String singleWriter = values.orNull(BucketSettings.SINGLE_WRITER, name);
        Condition condition = values.required(BucketSettings.CONDITIONAL_WRITES, name);
        if (singleWriter != null && condition == Condition.CLAIM) {
            String key = BucketSettings.SINGLE_WRITER.key(name);
            faults.add(
                    values.originOf(key),
                    key + ": remove it, because conditional-writes: optional lets every node write");
        }
        WriteOptions write = write(name, singleWriter == null ? condition : Condition.SINGLE_WRITER);
        Payer payer = values.required(BucketSettings.REQUESTER_PAYS, name);
        int partBytes = values.required(BucketSettings.PART_SIZE, name).intValue();
        if (bucket.isEmpty()) {
            values.missing(BucketSettings.BUCKET.key(name), "repository." + name);
            return Optional.empty();
        }
        if (S3Settings.isDirectoryBucket(bucket.get())) {
            String key = BucketSettings.BUCKET.key(name);
            faults.add(values.originOf(key), key + ": " + BucketSettings.noDirectoryBucket(bucket.get()));
            return Optional.empty();
        }
        return Optional.of(new RepositoryPlace.Bucket(
                new S3Settings(bucket.get(), prefix, region, endpoint, addressing, trust, write, payer, partBytes),
                identity,
                singleWriter));
    }

    private WriteOptions write(String name, Condition condition) {
        String storageClass = values.orNull(BucketSettings.STORAGE_CLASS, name);
        WriteOptions.Encryption encryption = values.orNull(BucketSettings.ENCRYPTION, name);
        String kmsKey = values.orNull(BucketSettings.KMS_KEY, name);
        if (encryption instanceof WriteOptions.Encryption.Kms) {
            encryption = new WriteOptions.Encryption.Kms(kmsKey);
        } else if (kmsKey != null) {
            String key = BucketSettings.KMS_KEY.key(name);
            faults.add(values.originOf(key), key + ": is for encryption: kms only");
        }
        WriteOptions.Lock.Mode mode = values.required(BucketSettings.LOCK_MODE, name);
        WriteOptions.Lock lock = values.value(BucketSettings.LOCK_RETENTION, name)
                .map(retention -> new WriteOptions.Lock(mode, retention))
                .orElse(null);
        WriteOptions.Checksum checksum = values.required(BucketSettings.CHECKSUM, name);
        if (lock != null && checksum == WriteOptions.Checksum.NONE) {
            String key = BucketSettings.CHECKSUM.key(name);
            faults.add(values.originOf(key), key + ": " + BucketSettings.LOCK_NEEDS_CHECKSUM);
        }
        return new WriteOptions(storageClass, encryption, lock, checksum, condition);
    }

    private RepositoryPlace.BucketIdentity identity(String name) {
        SecretReference accessKey = values.orNull(BucketSettings.ACCESS_KEY, name);
        SecretReference secretKey = values.orNull(BucketSettings.SECRET_KEY, name);
        String profile = values.orNull(BucketSettings.PROFILE, name);
        if (accessKey != null && secretKey != null) {
            return new RepositoryPlace.BucketIdentity.KeyPair(accessKey, secretKey);
        }
        if (accessKey != null || secretKey != null) {
            String there = (accessKey != null ? BucketSettings.ACCESS_KEY : BucketSettings.SECRET_KEY).key(name);
            String other = (accessKey != null ? BucketSettings.SECRET_KEY : BucketSettings.ACCESS_KEY).key(name);
            if (!values.isFaulty(other)) {
                faults.add(values.originOf(there), there + ": " + other + " is missing");
            }
        }
        return new RepositoryPlace.BucketIdentity.Chain(profile);
    }
}
