package io.tidemark.pipeline.base.config;

import io.tidemark.pipeline.base.config.declaration.BucketName;
import io.tidemark.pipeline.base.config.declaration.Choice;
import io.tidemark.pipeline.base.config.declaration.Setting;
import io.tidemark.pipeline.base.config.declaration.Setting.Disclosure;
import io.tidemark.pipeline.base.config.declaration.SettingType;
import io.tidemark.pipeline.base.config.declaration.SettingValues;
import io.tidemark.sinks.s3.S3Settings;
import io.tidemark.sinks.s3.S3Settings.Addressing;
import io.tidemark.sinks.s3.S3Settings.Payer;
import io.tidemark.sinks.s3.WriteOptions;
import io.tidemark.sinks.s3.WriteOptions.Checksum;
import io.tidemark.sinks.s3.WriteOptions.Condition;
import io.tidemark.sinks.s3.WriteOptions.Encryption;
import io.tidemark.sinks.s3.WriteOptions.Lock;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Declares and reads the settings of a repository in a bucket, {@code repository.<name>.s3}. */
public final class BucketSettings {
    static final Setting<String> BUCKET = new Setting<>(
            "repository.*.s3.bucket",
            new BucketName(),
            Disclosure.OPEN,
            "A bucket of S3, or of a compatible store, as the repository. It must exist; `init` creates the cluster's root in it"
                    + " and tests whether conditional writes work there.",
            "pg-backups");

    static final Setting<String> PREFIX = new Setting<>(
            "repository.*.s3.prefix",
            new SettingType.KeyPrefix(),
            Disclosure.OPEN,
            "The prefix of all keys in the bucket. The cluster's name follows as the next part of the key.",
            "prod/");

    static final Setting<String> REGION = new Setting<>(
            "repository.*.s3.region",
            new SettingType.Token("the name of a region"),
            Disclosure.OPEN,
            "The bucket's region. Without it, the region of the environment, the profile or the instance is used."
                    + " With an endpoint, us-east-1 is tried first; if the store refuses it, Tidemark takes the region that the store names, or else that of"
                    + " AWS_REGION or the profile.",
            "eu-west-3");

    static final Setting<URI> ENDPOINT = new Setting<>(
            "repository.*.s3.endpoint",
            new SettingType.Endpoint(),
            Disclosure.OPEN,
            "The address of a store that is not Amazon's. With http, anybody who listens on the network sees the names of"
                    + " objects and their encrypted content.",
            "https://s3.example.com:9000");

    static final Setting<Addressing> ADDRESSING = new Setting<>(
            "repository.*.s3.addressing",
            Choice.of(Addressing.VIRTUAL_HOST, Addressing.PATH),
            Disclosure.OPEN,
            "Where a request names the bucket: `virtual-host` in the host's name, `path` in the path. Without it, `path` if"
                    + " endpoint is set, and `virtual-host` for Amazon.",
            "path");

    static final Setting<Path> TRUST = new Setting<>(
            "repository.*.s3.trust",
            new SettingType.AbsolutePath(),
            Disclosure.OPEN,
            "Certificates in PEM. One of them must have signed the store's certificate; no others are trusted. Without it, the"
                    + " certificates that Java trusts. The host's name is always verified.",
            "/etc/tidemark/s3-authority.pem");

    static final Setting<SecretReference> ACCESS_KEY = new Setting<>(
            "repository.*.s3.access-key",
            new SecretReference.Text(),
            Disclosure.NOT_IN_ERRORS,
            "Where the id of the access key is. It is read again before requests, so that a replaced file takes effect at once."
                    + " Without access-key and secret-key, the default chain of the AWS SDK finds the credentials: environment, web identity,"
                    + " profile, or the role of the container or instance.",
            "file:/etc/tidemark/s3.id");

    static final Setting<SecretReference> SECRET_KEY = new Setting<>(
            "repository.*.s3.secret-key",
            new SecretReference.Text(),
            Disclosure.NOT_IN_ERRORS,
            "Where the secret that belongs to access-key is.",
            "file:/etc/tidemark/s3.secret");

    static final Setting<String> PROFILE = new Setting<>(
            "repository.*.s3.profile",
            new SettingType.Token("the name of a profile"),
            Disclosure.OPEN,
            "Which profile of ~/.aws the default chain uses. It has no effect if access-key is set.",
            "backup");

    static final Setting<String> STORAGE_CLASS = new Setting<>(
            "repository.*.s3.storage-class",
            new Choice<>(List.of(
                    word("STANDARD"),
                    word("STANDARD_IA"),
                    word("ONEZONE_IA"),
                    word("INTELLIGENT_TIERING"),
                    word("GLACIER_IR"),
                    word("REDUCED_REDUNDANCY"))),
            Disclosure.OPEN,
            "How the store keeps and bills objects. Archive classes are not allowed: reading from them takes hours, so a restore"
                    + " could not begin. For the same reason the optional archive tiers of `INTELLIGENT_TIERING` (Archive Access, Deep"
                    + " Archive Access) must not be switched on in the bucket; `check` looks for them. Without it, the bucket's own class."
                    + " Streamed WAL and caches, which are soon deleted, get `STANDARD` in place of the class that is named here.",
            "STANDARD_IA");

    static final Setting<Encryption> ENCRYPTION = new Setting<>(
            "repository.*.s3.encryption",
            new Choice<>(List.of(
                    new Choice.Word<>("s3", new Encryption.S3Managed()),
                    new Choice.Word<>("kms", new Encryption.Kms(null)))),
            Disclosure.OPEN,
            "Encryption by the store, in addition to Tidemark's own: `s3` (SSE-S3) or `kms` (SSE-KMS). Without it, the bucket's own"
                    + " setting.",
            "kms");

    static final Setting<String> KMS_KEY = new Setting<>(
            "repository.*.s3.kms-key",
            new SettingType.Token("the id, ARN or alias of a key"),
            Disclosure.OPEN,
            "The key that `encryption: kms` uses. Without it, the account's default key.",
            "arn:aws:kms:eu-west-3:123456789012:key/1234abcd");

    static final Setting<Lock.Mode> LOCK_MODE = new Setting<>(
            "repository.*.s3.object-lock.mode",
            Choice.of(Lock.Mode.GOVERNANCE, Lock.Mode.COMPLIANCE),
            "governance",
            Disclosure.OPEN,
            "How strong the lock of object-lock.retention is. `governance`: users with the permission s3:BypassGovernanceRetention"
                    + " can remove it. `compliance`: nobody can.",
            "governance");

    static final Setting<Duration> LOCK_RETENTION = new Setting<>(
            "repository.*.s3.object-lock.retention",
            new SettingType.Time("1d", "36500d"),
            Disclosure.OPEN,
            "How long each object is locked against deletion after it was written. The lock is renewed as long as a kept backup"
                    + " needs the object. The bucket must have Object Lock. Without it, the bucket's own rule.",
            "30d");

    static final Setting<Payer> REQUESTER_PAYS = new Setting<>(
            "repository.*.s3.requester-pays",
            Choice.trueOrFalse(Payer.REQUESTER, Payer.OWNER),
            "false",
            Disclosure.OPEN,
            "Whether this account pays for requests and traffic. A Requester Pays bucket requires it.",
            "false");

    static final Setting<Checksum> CHECKSUM = new Setting<>(
            "repository.*.s3.checksum",
            Choice.of(Checksum.CRC32C, Checksum.NONE),
            "crc32c",
            Disclosure.OPEN,
            "The checksum by which the store verifies objects and parts when it receives them. `none` is for stores that refuse the"
                    + " header. It cannot be combined with object-lock.retention, because S3 accepts no locked object without a checksum.",
            "crc32c");

    public static final Setting<Condition> CONDITIONAL_WRITES = new Setting<>(
            "repository.*.s3.conditional-writes",
            new Choice<>(List.of(
                    new Choice.Word<>("required", Condition.IF_NONE_MATCH),
                    new Choice.Word<>("optional", Condition.CLAIM))),
            "required",
            Disclosure.OPEN,
            "`optional` lets every node write to a store without conditional writes, such as Garage, which `init` refuses otherwise. Writers then"
                    + " claim a name before they write it, which takes six requests in place of one. A writer that stalls for more than a minute"
                    + " can still replace another one's object. Every node needs this setting.",
            "required");

    public static final Setting<String> SINGLE_WRITER = new Setting<>(
            "repository.*.s3.single-writer",
            new SettingType.NodeText(),
            Disclosure.OPEN,
            "Only for a store without conditional writes, which `init` refuses otherwise: the name of the only node that will ever"
                    + " write there. Tidemark refuses to write from another node, but nothing protects against two processes of the same node"
                    + " that write at the same time. For a cluster with standbys, use conditional-writes instead.",
            "db1-main");

    static final Setting<Long> PART_SIZE = new Setting<>(
            "repository.*.s3.part-size",
            new SettingType.Size("5MiB", "32MiB"),
            "8MiB",
            Disclosure.OPEN,
            "Objects up to this size are uploaded in one request, longer ones in parts of this size. After each thousand parts the"
                    + " size doubles, up to 32 MiB. All parts that are under way use at most three sixteenths of limits.memory,"
                    + " and in the daemon half of its memory.",
            "8MiB");

    static final List<Setting<?>> ALL = List.of(
            BUCKET,
            PREFIX,
            REGION,
            ENDPOINT,
            ADDRESSING,
            TRUST,
            ACCESS_KEY,
            SECRET_KEY,
            PROFILE,
            STORAGE_CLASS,
            ENCRYPTION,
            KMS_KEY,
            LOCK_MODE,
            LOCK_RETENTION,
            REQUESTER_PAYS,
            CHECKSUM,
            CONDITIONAL_WRITES,
            SINGLE_WRITER,
            PART_SIZE);

    /** The error for {@link #CHECKSUM} {@code none} together with {@link #LOCK_RETENTION}. */
    private static final String LOCK_NEEDS_CHECKSUM =
            "none and object-lock.retention exclude each other, since S3 refuses to lock an object that"
                    + " comes without a checksum; take crc32c, or leave the lock to the bucket's own rule";

    private BucketSettings() {}

    private static String noDirectoryBucket(String name) {
        return name + " is a directory bucket (S3 Express One Zone), which cannot be a repository: its listings are not"
                + " sorted and take only prefixes that end with a slash; name a general purpose bucket";
    }

    private static Choice.Word<String> word(String text) {
        return new Choice.Word<>(text, text);
    }

    static Optional<RepositoryPlace> read(SettingValues values, String name) {
        Optional<String> bucket = values.value(BUCKET, name);
        String prefix = values.value(PREFIX, name).orElse("");
        String region = values.orNull(REGION, name);
        URI endpoint = values.orNull(ENDPOINT, name);
        Addressing addressing =
                values.value(ADDRESSING, name).orElse(endpoint == null ? Addressing.VIRTUAL_HOST : Addressing.PATH);
        Path trust = values.orNull(TRUST, name);
        RepositoryPlace.BucketIdentity identity = identity(values, name);
        String singleWriter = values.orNull(SINGLE_WRITER, name);
        Condition condition = values.required(CONDITIONAL_WRITES, name);
        if (singleWriter != null && condition == Condition.CLAIM) {
            String key = SINGLE_WRITER.key(name);
            values.fault(key, key + ": remove it, because conditional-writes: optional lets every node write");
        }
        WriteOptions write = write(values, name, singleWriter == null ? condition : Condition.SINGLE_WRITER);
        Payer payer = values.required(REQUESTER_PAYS, name);
        int partBytes = values.required(PART_SIZE, name).intValue();
        if (bucket.isEmpty()) {
            values.missing(BUCKET.key(name), "repository." + name);
            return Optional.empty();
        }
        if (S3Settings.isDirectoryBucket(bucket.get())) {
            String key = BUCKET.key(name);
            values.fault(key, key + ": " + noDirectoryBucket(bucket.get()));
            return Optional.empty();
        }
        return Optional.of(new RepositoryPlace.Bucket(
                new S3Settings(bucket.get(), prefix, region, endpoint, addressing, trust, write, payer, partBytes),
                identity,
                singleWriter));
    }

    private static WriteOptions write(SettingValues values, String name, Condition condition) {
        String storageClass = values.orNull(STORAGE_CLASS, name);
        WriteOptions.Encryption encryption = values.orNull(ENCRYPTION, name);
        String kmsKey = values.orNull(KMS_KEY, name);
        if (encryption instanceof WriteOptions.Encryption.Kms) {
            encryption = new WriteOptions.Encryption.Kms(kmsKey);
        } else if (kmsKey != null) {
            String key = KMS_KEY.key(name);
            values.fault(key, key + ": is for encryption: kms only");
        }
        WriteOptions.Lock.Mode mode = values.required(LOCK_MODE, name);
        WriteOptions.Lock lock = values.value(LOCK_RETENTION, name)
                .map(retention -> new WriteOptions.Lock(mode, retention))
                .orElse(null);
        WriteOptions.Checksum checksum = values.required(CHECKSUM, name);
        if (lock != null && checksum == WriteOptions.Checksum.NONE) {
            String key = CHECKSUM.key(name);
            values.fault(key, key + ": " + LOCK_NEEDS_CHECKSUM);
        }
        return new WriteOptions(storageClass, encryption, lock, checksum, condition);
    }

    private static RepositoryPlace.BucketIdentity identity(SettingValues values, String name) {
        SecretReference accessKey = values.orNull(ACCESS_KEY, name);
        SecretReference secretKey = values.orNull(SECRET_KEY, name);
        String profile = values.orNull(PROFILE, name);
        if (accessKey != null && secretKey != null) {
            return new RepositoryPlace.BucketIdentity.KeyPair(accessKey, secretKey);
        }
        if (accessKey != null || secretKey != null) {
            String there = (accessKey != null ? ACCESS_KEY : SECRET_KEY).key(name);
            String other = (accessKey != null ? SECRET_KEY : ACCESS_KEY).key(name);
            if (!values.isFaulty(other)) {
                values.fault(there, there + ": " + other + " is missing");
            }
        }
        return new RepositoryPlace.BucketIdentity.Chain(profile);
    }
}
