package io.tidemark.pipeline.base.config;

import io.tidemark.pipeline.base.config.declaration.Choice;
import io.tidemark.pipeline.base.config.declaration.Setting;
import io.tidemark.pipeline.base.config.declaration.Setting.Disclosure;
import io.tidemark.pipeline.base.config.declaration.SettingType;
import io.tidemark.pipeline.base.config.declaration.SettingValues;
import io.tidemark.sinks.cloud.CloudSettings;
import io.tidemark.sinks.cloud.CloudSettings.Login;
import io.tidemark.sinks.cloud.CloudSettings.Vendor;
import io.tidemark.sinks.cloud.Http;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Declares and reads the settings {@code repository.<name>.azure} and {@code repository.<name>.gcs}. */
record AzureAndGoogleSettings(SettingValues values, String name) {
    static final Setting<String> AZURE_ACCOUNT = new Setting<>(
            "repository.*.azure.account",
            new Spelled("[a-z0-9]{3,24}", "the name of a storage account: 3 to 24 lower-case letters and digits"),
            Disclosure.OPEN,
            "A storage account of Azure as the repository. It must not have a hierarchical namespace. One of key, sas and identity"
                    + " must be set too.",
            "pgbackups");
    static final Setting<String> AZURE_CONTAINER = new Setting<>(
            "repository.*.azure.container",
            new Spelled(
                    "(?=.{3,63}$)[a-z0-9]+(-[a-z0-9]+)*",
                    "the name of a container: 3 to 63 lower-case letters, digits and hyphens"),
            Disclosure.OPEN,
            "The container in that account. It must exist.",
            "tidemark");
    static final Setting<String> AZURE_PREFIX = new Setting<>(
            "repository.*.azure.prefix",
            new SettingType.KeyPrefix(),
            Disclosure.OPEN,
            "The prefix of all names in the container. The cluster's name follows as the next part.",
            "prod/");
    static final Setting<URI> AZURE_ENDPOINT = new Setting<>(
            "repository.*.azure.endpoint",
            new SettingType.Endpoint(),
            Disclosure.OPEN,
            "The address, if it is not that of Azure's public cloud. Unless the host's name begins with the account's name and a dot,"
                    + " requests name the account in the path, as Azurite expects.",
            "https://pgbackups.blob.core.usgovcloudapi.net");
    static final Setting<Path> AZURE_TRUST = new Setting<>(
            "repository.*.azure.trust",
            new SettingType.AbsolutePath(),
            Disclosure.OPEN,
            "Certificates in PEM. One of them must have signed the store's certificate; no others are trusted. Without it, the"
                    + " certificates that Java trusts.",
            "/etc/tidemark/azure-authority.pem");
    static final Setting<SecretReference> AZURE_KEY = new Setting<>(
            "repository.*.azure.key",
            new SecretReference.Text(),
            Disclosure.NOT_IN_ERRORS,
            "Where the account's access key is. A replaced file takes effect within seconds.",
            "file:/etc/tidemark/azure.key");
    static final Setting<SecretReference> AZURE_SAS = new Setting<>(
            "repository.*.azure.sas",
            new SecretReference.Text(),
            Disclosure.NOT_IN_ERRORS,
            "Where a shared access signature for the container is, with the permissions rcwdl. A replaced file takes effect within"
                    + " seconds.",
            "file:/etc/tidemark/azure.sas");
    static final Setting<String> AZURE_IDENTITY = new Setting<>(
            "repository.*.azure.identity",
            words("workload", "managed", "environment"),
            Disclosure.OPEN,
            "An identity instead of the account's secrets: `workload` for Workload ID on Kubernetes, `managed` for the managed identity"
                    + " of a machine or a container app, `environment` for a service principal that Azure's usual variables name.",
            "workload");
    static final Setting<String> AZURE_CLIENT_ID = new Setting<>(
            "repository.*.azure.client-id",
            new SettingType.Token("the client ID of an identity"),
            Disclosure.OPEN,
            "Which identity is used. Without it, the one that AZURE_CLIENT_ID names, or the machine's own (`managed`).",
            "00001111-aaaa-2222-bbbb-3333cccc4444");
    static final Setting<String> AZURE_TIER = new Setting<>(
            "repository.*.azure.access-tier",
            words("Hot", "Cool", "Cold"),
            Disclosure.OPEN,
            "How Azure keeps and bills objects. `Archive` is not allowed, because reading from it takes hours. Without it, the"
                    + " account's default. Streamed WAL and caches, which are soon deleted, get `Hot` in place of the tier that is named here.",
            "Cool");
    static final Setting<Long> AZURE_PART_SIZE = new Setting<>(
            "repository.*.azure.part-size",
            new SettingType.Size("5MiB", "32MiB"),
            "8MiB",
            Disclosure.OPEN,
            "Objects up to this size are uploaded in one request, longer ones in parts of this size, as with s3.part-size.",
            "8MiB");
    static final Setting<String> GCS_BUCKET = new Setting<>(
            "repository.*.gcs.bucket",
            new Spelled(
                    "[a-z0-9][a-z0-9._-]{1,220}[a-z0-9]", "the name of a bucket, without gs:// and without a slash"),
            Disclosure.OPEN,
            "A bucket of Google Cloud Storage as the repository. It must exist. One of credentials and identity must be set too.",
            "pg-backups");
    static final Setting<String> GCS_PREFIX = new Setting<>(
            "repository.*.gcs.prefix",
            new SettingType.KeyPrefix(),
            Disclosure.OPEN,
            "The prefix of all names in the bucket. The cluster's name follows as the next part.",
            "prod/");
    static final Setting<URI> GCS_ENDPOINT = new Setting<>(
            "repository.*.gcs.endpoint",
            new SettingType.Endpoint(),
            Disclosure.OPEN,
            "The address, if it is not Google's public one: a regional or private endpoint, or an emulator.",
            "https://storage.europe-west9.rep.googleapis.com");
    static final Setting<Path> GCS_TRUST = new Setting<>(
            "repository.*.gcs.trust",
            new SettingType.AbsolutePath(),
            Disclosure.OPEN,
            "Certificates in PEM. One of them must have signed the store's certificate; no others are trusted. Without it, the"
                    + " certificates that Java trusts.",
            "/etc/tidemark/gcs-authority.pem");
    static final Setting<SecretReference> GCS_CREDENTIALS = new Setting<>(
            "repository.*.gcs.credentials",
            new SecretReference.Text(),
            Disclosure.NOT_IN_ERRORS,
            "Where Google's JSON credentials are: the key of a service account, the configuration of workload identity federation, or the login of gcloud. It"
                    + " is read again for each new access token.",
            "file:/etc/tidemark/gcs.json");
    static final Setting<String> GCS_IDENTITY = new Setting<>(
            "repository.*.gcs.identity",
            words("metadata", "none"),
            Disclosure.OPEN,
            "Instead of credentials: `metadata` asks the metadata server, on Compute Engine and with Workload Identity on GKE. `none`"
                    + " sends no token, and is for emulators.",
            "metadata");
    static final Setting<String> GCS_CLASS = new Setting<>(
            "repository.*.gcs.storage-class",
            words("STANDARD", "NEARLINE", "COLDLINE", "ARCHIVE"),
            Disclosure.OPEN,
            "How Google keeps and bills objects. All classes can be read at once. Without it, the bucket's default."
                    + " Streamed WAL and caches, which are soon deleted, get `STANDARD` in place of the class that is named here.",
            "NEARLINE");
    static final Setting<Long> GCS_PART_SIZE = new Setting<>(
            "repository.*.gcs.part-size",
            new SettingType.Size("5MiB", "32MiB"),
            "8MiB",
            Disclosure.OPEN,
            "Objects up to this size are uploaded in one request, longer ones in parts of this size, as with s3.part-size."
                    + " It must be a multiple of 256 KiB.",
            "8MiB");

    static final List<Setting<?>> ALL = List.of(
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

    /** Google takes no other lengths for the chunks of an upload. */
    private static final int CHUNK_UNIT = 256 << 10;

    Optional<RepositoryPlace> azure() {
        Optional<String> account = needed(AZURE_ACCOUNT);
        Optional<String> container = needed(AZURE_CONTAINER);
        SecretReference key = values.orNull(AZURE_KEY, name);
        SecretReference sas = values.orNull(AZURE_SAS, name);
        String identity = values.orNull(AZURE_IDENTITY, name);
        String clientId = values.orNull(AZURE_CLIENT_ID, name);
        requireOne("azure", "key, sas and identity", List.of(AZURE_KEY, AZURE_SAS, AZURE_IDENTITY));
        if (clientId != null && (key != null || sas != null)) {
            fault(AZURE_CLIENT_ID, "is for identity only");
        }
        Login login = switch (String.valueOf(identity)) {
            case "workload" -> Login.WORKLOAD;
            case "managed" -> Login.METADATA;
            case "environment" -> Login.SERVICE_PRINCIPAL;
            default -> key == null ? Login.SAS : Login.ACCOUNT_KEY;
        };
        CloudSettings settings = new CloudSettings(
                Vendor.AZURE,
                account.orElse(""),
                container.orElse(""),
                values.value(AZURE_PREFIX, name).orElse(""),
                endpoint(AZURE_ENDPOINT, login),
                values.orNull(AZURE_TRUST, name),
                login,
                clientId,
                values.orNull(AZURE_TIER, name),
                values.required(AZURE_PART_SIZE, name).intValue());
        return account.flatMap(there -> container)
                .map(there -> new RepositoryPlace.Cloud(settings, key == null ? sas : key));
    }

    Optional<RepositoryPlace> google() {
        Optional<String> bucket = needed(GCS_BUCKET);
        SecretReference credentials = values.orNull(GCS_CREDENTIALS, name);
        String identity = values.orNull(GCS_IDENTITY, name);
        requireOne("gcs", "credentials and identity", List.of(GCS_CREDENTIALS, GCS_IDENTITY));
        Login login =
                credentials != null ? Login.CREDENTIALS_FILE : "none".equals(identity) ? Login.NONE : Login.METADATA;
        int partBytes = values.required(GCS_PART_SIZE, name).intValue();
        if (partBytes % CHUNK_UNIT != 0) {
            fault(GCS_PART_SIZE, "expected a multiple of 256 KiB");
        }
        CloudSettings settings = new CloudSettings(
                Vendor.GOOGLE,
                "",
                bucket.orElse(""),
                values.value(GCS_PREFIX, name).orElse(""),
                endpoint(GCS_ENDPOINT, login),
                values.orNull(GCS_TRUST, name),
                login,
                null,
                values.orNull(GCS_CLASS, name),
                partBytes);
        return bucket.map(there -> new RepositoryPlace.Cloud(settings, credentials));
    }

    private Optional<String> needed(Setting<String> setting) {
        return Optional.ofNullable(values.needed(setting, "repository." + name, name));
    }

    private void requireOne(String vendor, String names, List<Setting<?>> logins) {
        if (logins.stream()
                        .filter(login -> values.keys().contains(login.key(name)))
                        .count()
                != 1) {
            String group = "repository." + name + "." + vendor;
            values.fault(group, group + ": expected exactly one of " + names);
        }
    }

    /** An account's key only signs requests. A signature or token is sent as it is, and anybody who reads it can use it. */
    private @Nullable URI endpoint(Setting<URI> setting, Login login) {
        URI endpoint = values.orNull(setting, name);
        if (endpoint != null && login != Login.ACCOUNT_KEY && login != Login.NONE && !Http.isPrivate(endpoint)) {
            fault(setting, "expected https, because each request carries a token that others could read and use");
        }
        return endpoint;
    }

    private void fault(Setting<?> setting, String text) {
        values.fault(setting.key(name), setting.key(name) + ": " + text);
    }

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
