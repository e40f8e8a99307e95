package io.tidemark.pipeline.base.config.declaration;

import io.tidemark.pipeline.base.config.SecretReference;
import io.tidemark.pipeline.base.config.declaration.Setting.Disclosure;
import io.tidemark.sinks.s3.S3Settings.Addressing;
import io.tidemark.sinks.s3.S3Settings.Payer;
import io.tidemark.sinks.s3.WriteOptions.Checksum;
import io.tidemark.sinks.s3.WriteOptions.Condition;
import io.tidemark.sinks.s3.WriteOptions.Encryption;
import io.tidemark.sinks.s3.WriteOptions.Lock;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Declares the settings of a repository in a bucket, {@code repository.*.s3}. {@link Settings} includes them. */
public final class BucketSettings {
    public static final Setting<String> BUCKET = new Setting<>(
            "repository.*.s3.bucket",
            new BucketName(),
            null,
            Disclosure.OPEN,
            "A bucket of S3, or of a compatible store, as the repository. It must exist; `init` creates the cluster's root in it"
                    + " and tests whether conditional writes work there.",
            "pg-backups");

    public static final Setting<String> PREFIX = new Setting<>(
            "repository.*.s3.prefix",
            new SettingType.KeyPrefix(),
            null,
            Disclosure.OPEN,
            "The prefix of all keys in the bucket. The cluster's name follows as the next part of the key.",
            "prod/");

    public static final Setting<String> REGION = new Setting<>(
            "repository.*.s3.region",
            new SettingType.Token("the name of a region"),
            null,
            Disclosure.OPEN,
            "The bucket's region. Without it, the region of the environment, the profile or the instance is used."
                    + " With an endpoint, us-east-1 is tried first; if the store refuses it, Tidemark takes the region that the store names, or else that of"
                    + " AWS_REGION or the profile.",
            "eu-west-3");

    public static final Setting<URI> ENDPOINT = new Setting<>(
            "repository.*.s3.endpoint",
            new SettingType.Endpoint(),
            null,
            Disclosure.OPEN,
            "The address of a store that is not Amazon's. With http, anybody who listens on the network sees the names of"
                    + " objects and their encrypted content.",
            "https://s3.example.com:9000");

    public static final Setting<Addressing> ADDRESSING = new Setting<>(
            "repository.*.s3.addressing",
            new Choice<>(List.of(
                    new Choice.Word<>("virtual-host", Addressing.VIRTUAL_HOST),
                    new Choice.Word<>("path", Addressing.PATH))),
            null,
            Disclosure.OPEN,
            "Where a request names the bucket: `virtual-host` in the host's name, `path` in the path. Without it, `path` if"
                    + " endpoint is set, and `virtual-host` for Amazon.",
            "path");

    public static final Setting<Path> TRUST = new Setting<>(
            "repository.*.s3.trust",
            new SettingType.AbsolutePath(),
            null,
            Disclosure.OPEN,
            "Certificates in PEM. One of them must have signed the store's certificate; no others are trusted. Without it, the"
                    + " certificates that Java trusts. The host's name is always verified.",
            "/etc/tidemark/s3-authority.pem");

    public static final Setting<SecretReference> ACCESS_KEY = new Setting<>(
            "repository.*.s3.access-key",
            new SettingType.Secret(),
            null,
            Disclosure.NOT_IN_ERRORS,
            "Where the id of the access key is. It is read again before requests, so that a replaced file takes effect at once."
                    + " Without access-key and secret-key, the default chain of the AWS SDK finds the credentials: environment, web identity,"
                    + " profile, or the role of the container or instance.",
            "file:/etc/tidemark/s3.id");

    public static final Setting<SecretReference> SECRET_KEY = new Setting<>(
            "repository.*.s3.secret-key",
            new SettingType.Secret(),
            null,
            Disclosure.NOT_IN_ERRORS,
            "Where the secret that belongs to access-key is.",
            "file:/etc/tidemark/s3.secret");

    public static final Setting<String> PROFILE = new Setting<>(
            "repository.*.s3.profile",
            new SettingType.Token("the name of a profile"),
            null,
            Disclosure.OPEN,
            "Which profile of ~/.aws the default chain uses. It has no effect if access-key is set.",
            "backup");

    public static final Setting<String> STORAGE_CLASS = new Setting<>(
            "repository.*.s3.storage-class",
            new Choice<>(List.of(
                    word("STANDARD"),
                    word("STANDARD_IA"),
                    word("ONEZONE_IA"),
                    word("INTELLIGENT_TIERING"),
                    word("GLACIER_IR"),
                    word("REDUCED_REDUNDANCY"))),
            null,
            Disclosure.OPEN,
            "How the store keeps and bills objects. Archive classes are not allowed: reading from them takes hours, so a restore"
                    + " could not begin. For the same reason the optional archive tiers of `INTELLIGENT_TIERING` (Archive Access, Deep"
                    + " Archive Access) must not be switched on in the bucket; `check` looks for them. Without it, the bucket's own class."
                    + " Streamed WAL and caches, which are soon deleted, get `STANDARD` in place of the class that is named here.",
            "STANDARD_IA");

    public static final Setting<Encryption> ENCRYPTION = new Setting<>(
            "repository.*.s3.encryption",
            new Choice<>(List.of(
                    new Choice.Word<>("s3", new Encryption.S3Managed()),
                    new Choice.Word<>("kms", new Encryption.Kms(null)))),
            null,
            Disclosure.OPEN,
            "Encryption by the store, in addition to Tidemark's own: `s3` (SSE-S3) or `kms` (SSE-KMS). Without it, the bucket's own"
                    + " setting.",
            "kms");

    public static final Setting<String> KMS_KEY = new Setting<>(
            "repository.*.s3.kms-key",
            new SettingType.Token("the id, ARN or alias of a key"),
            null,
            Disclosure.OPEN,
            "The key that `encryption: kms` uses. Without it, the account's default key.",
            "arn:aws:kms:eu-west-3:123456789012:key/1234abcd");

    public static final Setting<Lock.Mode> LOCK_MODE = new Setting<>(
            "repository.*.s3.object-lock.mode",
            new Choice<>(List.of(
                    new Choice.Word<>("governance", Lock.Mode.GOVERNANCE),
                    new Choice.Word<>("compliance", Lock.Mode.COMPLIANCE))),
            "governance",
            Disclosure.OPEN,
            "How strong the lock of object-lock.retention is. `governance`: users with the permission s3:BypassGovernanceRetention"
                    + " can remove it. `compliance`: nobody can.",
            "governance");

    public static final Setting<Duration> LOCK_RETENTION = new Setting<>(
            "repository.*.s3.object-lock.retention",
            new SettingType.Time("1d", "36500d"),
            null,
            Disclosure.OPEN,
            "How long each object is locked against deletion after it was written. The lock is renewed as long as a kept backup"
                    + " needs the object. The bucket must have Object Lock. Without it, the bucket's own rule.",
            "30d");

    public static final Setting<Payer> REQUESTER_PAYS = new Setting<>(
            "repository.*.s3.requester-pays",
            new Choice<>(List.of(new Choice.Word<>("true", Payer.REQUESTER), new Choice.Word<>("false", Payer.OWNER))),
            "false",
            Disclosure.OPEN,
            "Whether this account pays for requests and traffic. A Requester Pays bucket requires it.",
            "false");

    public static final Setting<Checksum> CHECKSUM = new Setting<>(
            "repository.*.s3.checksum",
            new Choice<>(
                    List.of(new Choice.Word<>("crc32c", Checksum.CRC32C), new Choice.Word<>("none", Checksum.NONE))),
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
            null,
            Disclosure.OPEN,
            "Only for a store without conditional writes, which `init` refuses otherwise: the name of the only node that will ever"
                    + " write there. Tidemark refuses to write from another node, but nothing protects against two processes of the same node"
                    + " that write at the same time. For a cluster with standbys, use conditional-writes instead.",
            "db1-main");

    public static final Setting<Long> PART_SIZE = new Setting<>(
            "repository.*.s3.part-size",
            new SettingType.Size("5MiB", "32MiB"),
            "8MiB",
            Disclosure.OPEN,
            "Objects up to this size are uploaded in one request, longer ones in parts of this size. After each thousand parts the"
                    + " size doubles, up to 32 MiB. All parts that are under way use at most three sixteenths of limits.memory,"
                    + " and in the daemon half of its memory.",
            "8MiB");

    private static final List<Setting<?>> OF_S3 = List.of(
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

    /** The settings of all kinds of repository that are reached over a network. */
    public static final List<Setting<?>> ALL = all();

    /** The error for {@link #CHECKSUM} {@code none} together with {@link #LOCK_RETENTION}. */
    public static final String LOCK_NEEDS_CHECKSUM =
            "none and object-lock.retention exclude each other, since S3 refuses to lock an object that"
                    + " comes without a checksum; take crc32c, or leave the lock to the bucket's own rule";

    private BucketSettings() {}

    public static String noDirectoryBucket(String name) {
        return name + " is a directory bucket (S3 Express One Zone), which cannot be a repository: its listings are not"
                + " sorted and take only prefixes that end with a slash; name a general purpose bucket";
    }

    private static List<Setting<?>> all() {
        List<Setting<?>> all = new ArrayList<>(OF_S3);
        all.addAll(AzureAndGoogleSettings.ALL);
        all.addAll(SftpServerSettings.ALL);
        return List.copyOf(all);
    }

    private static Choice.Word<String> word(String text) {
        return new Choice.Word<>(text, text);
    }
}
