package io.tidemark.pipeline.base.config.declaration;

import io.tidemark.pipeline.base.config.SecretReference;
import io.tidemark.pipeline.base.config.declaration.Setting.Disclosure;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Declares the settings {@code repository.*.azure} and {@code repository.*.gcs}. {@link BucketSettings} includes them. */
public final class AzureAndGoogleSettings {
    public static final Setting<String> AZURE_ACCOUNT = new Setting<>(
            "repository.*.azure.account",
            new Spelled("[a-z0-9]{3,24}", "the name of a storage account: 3 to 24 lower-case letters and digits"),
            null,
            Disclosure.OPEN,
            "A storage account of Azure as the repository. It must not have a hierarchical namespace. One of key, sas and identity"
                    + " must be set too.",
            "pgbackups");
    public static final Setting<String> AZURE_CONTAINER = new Setting<>(
            "repository.*.azure.container",
            new Spelled(
                    "(?=.{3,63}$)[a-z0-9]+(-[a-z0-9]+)*",
                    "the name of a container: 3 to 63 lower-case letters, digits and hyphens"),
            null,
            Disclosure.OPEN,
            "The container in that account. It must exist.",
            "tidemark");
    public static final Setting<String> AZURE_PREFIX = new Setting<>(
            "repository.*.azure.prefix",
            new SettingType.KeyPrefix(),
            null,
            Disclosure.OPEN,
            "The prefix of all names in the container. The cluster's name follows as the next part.",
            "prod/");
    public static final Setting<URI> AZURE_ENDPOINT = new Setting<>(
            "repository.*.azure.endpoint",
            new SettingType.Endpoint(),
            null,
            Disclosure.OPEN,
            "The address, if it is not that of Azure's public cloud. Unless the host's name begins with the account's name and a dot,"
                    + " requests name the account in the path, as Azurite expects.",
            "https://pgbackups.blob.core.usgovcloudapi.net");
    public static final Setting<Path> AZURE_TRUST = new Setting<>(
            "repository.*.azure.trust",
            new SettingType.AbsolutePath(),
            null,
            Disclosure.OPEN,
            "Certificates in PEM. One of them must have signed the store's certificate; no others are trusted. Without it, the"
                    + " certificates that Java trusts.",
            "/etc/tidemark/azure-authority.pem");
    public static final Setting<SecretReference> AZURE_KEY = new Setting<>(
            "repository.*.azure.key",
            new SettingType.Secret(),
            null,
            Disclosure.NOT_IN_ERRORS,
            "Where the account's access key is. A replaced file takes effect within seconds.",
            "file:/etc/tidemark/azure.key");
    public static final Setting<SecretReference> AZURE_SAS = new Setting<>(
            "repository.*.azure.sas",
            new SettingType.Secret(),
            null,
            Disclosure.NOT_IN_ERRORS,
            "Where a shared access signature for the container is, with the permissions rcwdl. A replaced file takes effect within"
                    + " seconds.",
            "file:/etc/tidemark/azure.sas");
    public static final Setting<String> AZURE_IDENTITY = new Setting<>(
            "repository.*.azure.identity",
            words("workload", "managed"),
            null,
            Disclosure.OPEN,
            "An identity of the platform instead of a secret: `workload` for Workload ID on Kubernetes, `managed` for the managed"
                    + " identity of a virtual machine.",
            "workload");
    public static final Setting<String> AZURE_CLIENT_ID = new Setting<>(
            "repository.*.azure.client-id",
            new SettingType.Token("the client ID of an identity"),
            null,
            Disclosure.OPEN,
            "Which identity is used. Without it, the one that AZURE_CLIENT_ID names (`workload`), or the machine's own (`managed`).",
            "00001111-aaaa-2222-bbbb-3333cccc4444");
    public static final Setting<String> AZURE_TIER = new Setting<>(
            "repository.*.azure.access-tier",
            words("Hot", "Cool", "Cold"),
            null,
            Disclosure.OPEN,
            "How Azure keeps and bills objects. `Archive` is not allowed, because reading from it takes hours. Without it, the"
                    + " account's default. Streamed WAL and caches, which are soon deleted, get `Hot` in place of the tier that is named here.",
            "Cool");
    public static final Setting<Long> AZURE_PART_SIZE = new Setting<>(
            "repository.*.azure.part-size",
            new SettingType.Size("5MiB", "32MiB"),
            "8MiB",
            Disclosure.OPEN,
            "Objects up to this size are uploaded in one request, longer ones in parts of this size, as with s3.part-size.",
            "8MiB");
    public static final Setting<String> GCS_BUCKET = new Setting<>(
            "repository.*.gcs.bucket",
            new Spelled(
                    "[a-z0-9][a-z0-9._-]{1,220}[a-z0-9]", "the name of a bucket, without gs:// and without a slash"),
            null,
            Disclosure.OPEN,
            "A bucket of Google Cloud Storage as the repository. It must exist. One of credentials and identity must be set too.",
            "pg-backups");
    public static final Setting<String> GCS_PREFIX = new Setting<>(
            "repository.*.gcs.prefix",
            new SettingType.KeyPrefix(),
            null,
            Disclosure.OPEN,
            "The prefix of all names in the bucket. The cluster's name follows as the next part.",
            "prod/");
    public static final Setting<URI> GCS_ENDPOINT = new Setting<>(
            "repository.*.gcs.endpoint",
            new SettingType.Endpoint(),
            null,
            Disclosure.OPEN,
            "The address, if it is not Google's public one: a regional or private endpoint, or an emulator.",
            "https://storage.europe-west9.rep.googleapis.com");
    public static final Setting<Path> GCS_TRUST = new Setting<>(
            "repository.*.gcs.trust",
            new SettingType.AbsolutePath(),
            null,
            Disclosure.OPEN,
            "Certificates in PEM. One of them must have signed the store's certificate; no others are trusted. Without it, the"
                    + " certificates that Java trusts.",
            "/etc/tidemark/gcs-authority.pem");
    public static final Setting<SecretReference> GCS_CREDENTIALS = new Setting<>(
            "repository.*.gcs.credentials",
            new SettingType.Secret(),
            null,
            Disclosure.NOT_IN_ERRORS,
            "Where Google's JSON credentials are: the key of a service account, or the configuration of workload identity federation. It"
                    + " is read again for each new access token.",
            "file:/etc/tidemark/gcs.json");
    public static final Setting<String> GCS_IDENTITY = new Setting<>(
            "repository.*.gcs.identity",
            words("metadata", "none"),
            null,
            Disclosure.OPEN,
            "Instead of credentials: `metadata` asks the metadata server, on Compute Engine and with Workload Identity on GKE. `none`"
                    + " sends no token, and is for emulators.",
            "metadata");
    public static final Setting<String> GCS_CLASS = new Setting<>(
            "repository.*.gcs.storage-class",
            words("STANDARD", "NEARLINE", "COLDLINE", "ARCHIVE"),
            null,
            Disclosure.OPEN,
            "How Google keeps and bills objects. All classes can be read at once. Without it, the bucket's default."
                    + " Streamed WAL and caches, which are soon deleted, get `STANDARD` in place of the class that is named here.",
            "NEARLINE");
    public static final Setting<Long> GCS_PART_SIZE = new Setting<>(
            "repository.*.gcs.part-size",
            new SettingType.Size("5MiB", "32MiB"),
            "8MiB",
            Disclosure.OPEN,
            "Objects up to this size are uploaded in one request, longer ones in parts of this size, as with s3.part-size."
                    + " It must be a multiple of 256 KiB.",
            "8MiB");

    public static final List<Setting<?>> ALL = List.of(
            AZURE_ACCOUNT,
            AZURE_CONTAINER,
            AZURE_PREFIX,
            AZURE_ENDPOINT,
            AZURE_TRUST,
            AZURE_KEY,
            AZURE_SAS,
            AZURE_IDENTITY,
            AZURE_CLIENT_ID,
            AZURE_TIER,
            AZURE_PART_SIZE,
            GCS_BUCKET,
            GCS_PREFIX,
            GCS_ENDPOINT,
            GCS_TRUST,
            GCS_CREDENTIALS,
            GCS_IDENTITY,
            GCS_CLASS,
            GCS_PART_SIZE);

    /** The ways to log in that the template shows as alternatives, because they exclude a setting before them. */
    static final List<Setting<?>> ALTERNATIVES = List.of(AZURE_SAS, AZURE_IDENTITY, AZURE_CLIENT_ID, GCS_IDENTITY);

    private AzureAndGoogleSettings() {}

    private static Choice<String> words(String... texts) {
        List<Choice.Word<String>> words = new ArrayList<>();
        for (String text : texts) {
            words.add(new Choice.Word<>(text, text));
        }
        return new Choice<>(List.copyOf(words));
    }

    /** A name that matches a regular expression. */
    private record Spelled(String pattern, String expected) implements SettingType<String> {
        @Override
        public Optional<String> parse(String text) {
            return text.matches(pattern) ? Optional.of(text) : Optional.empty();
        }
    }
}
