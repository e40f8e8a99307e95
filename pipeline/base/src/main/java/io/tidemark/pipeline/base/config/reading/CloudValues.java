package io.tidemark.pipeline.base.config.reading;

import io.tidemark.pipeline.base.config.RepositoryPlace;
import io.tidemark.pipeline.base.config.SecretReference;
import io.tidemark.pipeline.base.config.declaration.AzureAndGoogleSettings;
import io.tidemark.pipeline.base.config.declaration.Setting;
import io.tidemark.sinks.cloud.CloudSettings;
import io.tidemark.sinks.cloud.CloudSettings.Login;
import io.tidemark.sinks.cloud.CloudSettings.Vendor;
import io.tidemark.sinks.cloud.Http;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Turns written values into the place of a repository in Azure or Google Cloud. {@link ConfigurationBuilder} uses it. */
record CloudValues(GivenValues values, Faults faults, String name) {
    /** Google takes no other lengths for the chunks of an upload. */
    private static final int CHUNK_UNIT = 256 << 10;

    Optional<RepositoryPlace> azure() {
        Optional<String> account = needed(AzureAndGoogleSettings.AZURE_ACCOUNT);
        Optional<String> container = needed(AzureAndGoogleSettings.AZURE_CONTAINER);
        SecretReference key = values.orNull(AzureAndGoogleSettings.AZURE_KEY, name);
        SecretReference sas = values.orNull(AzureAndGoogleSettings.AZURE_SAS, name);
        String identity = values.orNull(AzureAndGoogleSettings.AZURE_IDENTITY, name);
        String clientId = values.orNull(AzureAndGoogleSettings.AZURE_CLIENT_ID, name);
        requireOne(
                "azure",
                "key, sas and identity",
                List.of(
                        AzureAndGoogleSettings.AZURE_KEY,
                        AzureAndGoogleSettings.AZURE_SAS,
                        AzureAndGoogleSettings.AZURE_IDENTITY));
        if (clientId != null && (key != null || sas != null)) {
            fault(AzureAndGoogleSettings.AZURE_CLIENT_ID, "is for identity only");
        }
        Login login = key != null
                ? Login.ACCOUNT_KEY
                : sas != null ? Login.SAS : "managed".equals(identity) ? Login.METADATA : Login.WORKLOAD;
        CloudSettings settings = new CloudSettings(
                Vendor.AZURE,
                account.orElse(""),
                container.orElse(""),
                values.value(AzureAndGoogleSettings.AZURE_PREFIX, name).orElse(""),
                endpoint(AzureAndGoogleSettings.AZURE_ENDPOINT, login),
                values.orNull(AzureAndGoogleSettings.AZURE_TRUST, name),
                login,
                clientId,
                values.orNull(AzureAndGoogleSettings.AZURE_TIER, name),
                values.required(AzureAndGoogleSettings.AZURE_PART_SIZE, name).intValue());
        return account.flatMap(there -> container)
                .map(there -> new RepositoryPlace.Cloud(settings, key == null ? sas : key));
    }

    Optional<RepositoryPlace> google() {
        Optional<String> bucket = needed(AzureAndGoogleSettings.GCS_BUCKET);
        SecretReference credentials = values.orNull(AzureAndGoogleSettings.GCS_CREDENTIALS, name);
        String identity = values.orNull(AzureAndGoogleSettings.GCS_IDENTITY, name);
        requireOne(
                "gcs",
                "credentials and identity",
                List.of(AzureAndGoogleSettings.GCS_CREDENTIALS, AzureAndGoogleSettings.GCS_IDENTITY));
        Login login =
                credentials != null ? Login.CREDENTIALS_FILE : "none".equals(identity) ? Login.NONE : Login.METADATA;
        int partBytes =
                values.required(AzureAndGoogleSettings.GCS_PART_SIZE, name).intValue();
        if (partBytes % CHUNK_UNIT != 0) {
            fault(AzureAndGoogleSettings.GCS_PART_SIZE, "expected a multiple of 256 KiB");
        }
        CloudSettings settings = new CloudSettings(
                Vendor.GOOGLE,
                "",
                bucket.orElse(""),
                values.value(AzureAndGoogleSettings.GCS_PREFIX, name).orElse(""),
                endpoint(AzureAndGoogleSettings.GCS_ENDPOINT, login),
                values.orNull(AzureAndGoogleSettings.GCS_TRUST, name),
                login,
                null,
                values.orNull(AzureAndGoogleSettings.GCS_CLASS, name),
                partBytes);
        return bucket.map(there -> new RepositoryPlace.Cloud(settings, credentials));
    }

    private Optional<String> needed(Setting<String> setting) {
        Optional<String> value = values.value(setting, name);
        if (value.isEmpty()) {
            values.missing(setting.key(name), "repository." + name);
        }
        return value;
    }

    private void requireOne(String vendor, String names, List<Setting<?>> logins) {
        if (logins.stream()
                        .filter(login -> values.keys().contains(login.key(name)))
                        .count()
                != 1) {
            String group = "repository." + name + "." + vendor;
            faults.add(values.originOf(group), group + ": expected exactly one of " + names);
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
        faults.add(values.originOf(setting.key(name)), setting.key(name) + ": " + text);
    }
}
