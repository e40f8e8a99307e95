package io.tidemark.pipeline.tools.migration;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Translates a repository in Azure or Google Cloud. Sources: pgBackRest's "Configuration Reference", STORAGES.md of WAL-G 3.0, and barman/cloud_providers of Barman 3.17. */
record CloudRepository(String name, SettingList settings, TranslationTarget target) {
    private static final Pattern PLACE = Pattern.compile("(?:[a-z]+://)?([^/]*)/*(.*)", Pattern.DOTALL);
    /** The account is the first word of the host's name, or with an emulator of the path. The groups are endpoint, account, container and path. */
    private static final List<Pattern> AZURE_URLS = List.of(
            Pattern.compile("(https?://([^/.@]+)\\.blob\\.[^/@]+)/([^/?]+)/*([^?]*).*"),
            Pattern.compile("(https?://[^/@]+)/([^/?]+)/([^/?]+)/*([^?]*).*"));

    private static final Pattern IN_CONNECTION_STRING =
            Pattern.compile("(?:^|;)(AccountKey|SharedAccessSignature)=([^;]+)");
    private static final String PUBLIC_AZURE = "blob.core.windows.net";
    private static final Map<String, String> AZURE_CLOUDS = Map.of(
            "AzurePublicCloud",
            PUBLIC_AZURE,
            "AzureUSGovernmentCloud",
            "blob.core.usgovcloudapi.net",
            "AzureChinaCloud",
            "blob.core.chinacloudapi.cn");

    /** @param type the setting that says "azure" */
    void azureOfPgBackRest(ToolSetting type, String path) {
        Optional<ToolSetting> account = take("azure-account");
        Optional<ToolSetting> key = take("azure-key");
        Optional<ToolSetting> how = used(take("azure-key-type"));
        Optional<ToolSetting> endpoint = unlessDefault(take("azure-endpoint"), PUBLIC_AZURE);
        Optional<ToolSetting> host = settings.takeFirst(name + "-storage-host", name + "-azure-host");
        boolean inPath = used(take("azure-uri-style"))
                .map(style -> style.value().equals("path"))
                .orElse(host.isPresent());
        place("azure", "container", type, take("azure-container"), path);
        account(type, account);
        host.or(() -> endpoint)
                .ifPresent(one -> endpoint(
                        "azure",
                        one,
                        inPath ? "" : account.map(ToolSetting::value).orElse("") + "."));
        settings.takeFirst(name + "-storage-ca-file", name + "-azure-ca-file")
                .ifPresent(trust -> target.set(key("azure.trust"), trust));
        String login = how.map(ToolSetting::value).orElse("shared");
        if (login.equals("auto")) {
            target.set(key("azure.identity"), how.orElseThrow(), "managed");
        } else if (key.isPresent()) {
            secret(login.equals("sas") ? "sas" : "key", key.get());
        } else {
            target.remark(
                    type, "has no key in these files: set " + key("azure.key") + ", or sas or identity beside it");
        }
    }

    /** @param type the setting that says "gcs" */
    void googleOfPgBackRest(ToolSetting type, String path) {
        Optional<ToolSetting> key = take("gcs-key");
        Optional<ToolSetting> how = used(take("gcs-key-type"));
        place("gcs", "bucket", type, take("gcs-bucket"), path);
        unlessDefault(settings.takeFirst(name + "-storage-host", name + "-gcs-endpoint"), "storage.googleapis.com")
                .ifPresent(one -> endpoint("gcs", one, ""));
        take("storage-ca-file").ifPresent(trust -> target.set(key("gcs.trust"), trust));
        take("gcs-user-project")
                .ifPresent(one -> target.remark(
                        one, "lets another project pay for the requests, which Tidemark cannot do in Google Cloud"));
        String login = how.map(ToolSetting::value).orElse("service");
        if (login.equals("auto")) {
            target.set(key("gcs.identity"), how.orElseThrow(), "metadata");
        } else if (login.equals("service") && key.isPresent()) {
            target.set(key("gcs.credentials"), key.get(), "file:" + key.get().value());
        } else {
            target.remark(
                    how.orElse(type),
                    "gives no lasting credentials: set " + key("gcs.credentials") + ", or identity beside it");
        }
    }

    /** @param prefix {@code azure://container/path} */
    void azureOfWalG(ToolSetting prefix) {
        place("azure", "container", prefix);
        Optional<ToolSetting> account = settings.take("AZURE_STORAGE_ACCOUNT");
        account(prefix, account);
        Optional<ToolSetting> cloud = settings.take("AZURE_ENVIRONMENT_NAME")
                .map(one -> one.with(AZURE_CLOUDS.getOrDefault(one.value(), "<unknown>")));
        unlessDefault(
                        settings.take("AZURE_ENDPOINT_SUFFIX")
                                .map(one -> one.with("blob." + one.value()))
                                .or(() -> cloud),
                        PUBLIC_AZURE)
                .ifPresent(one ->
                        endpoint("azure", one, account.map(ToolSetting::value).orElse("") + "."));
        Optional<ToolSetting> key = settings.takeFirst("AZURE_STORAGE_ACCESS_KEY", "AZURE_STORAGE_KEY");
        Optional<ToolSetting> sas = settings.take("AZURE_STORAGE_SAS_TOKEN");
        if (key.isPresent() || sas.isPresent()) {
            secret(key.isPresent() ? "key" : "sas", key.or(() -> sas).orElseThrow());
            return;
        }
        azureIdentity(prefix);
    }

    /** @param url {@code https://account.blob.core.windows.net/container/path} */
    void azureOfBarman(ToolSetting url) {
        Matcher parts = AZURE_URLS.stream()
                .map(form -> form.matcher(url.value()))
                .filter(Matcher::matches)
                .findFirst()
                .orElse(null);
        if (parts == null) {
            target.remark(
                    url, "has a URL that is not one of S3, Azure or Google Cloud: configure a place under repository");
            return;
        }
        place("azure", "container", url, Optional.of(url.with(parts.group(3))), parts.group(4));
        account(url, Optional.of(url.with(parts.group(2))));
        if (!parts.group(1).endsWith("." + PUBLIC_AZURE)) {
            endpoint("azure", url.with(parts.group(1)), "");
        }
        settings.take("--azure-credential").ifPresentOrElse(this::azureCredential, () -> azureVariables(url));
    }

    private void azureCredential(ToolSetting option) {
        target.used(option);
        if (option.value().equals("azure-cli")) {
            target.remark(
                    option,
                    "uses the login of Azure's command line, which Tidemark cannot use: set " + key("azure.identity")
                            + ", or key or sas beside it");
        } else {
            azureIdentity(option);
        }
    }

    /** Barman takes a connection string first, then a signature, then a key. */
    private void azureVariables(ToolSetting url) {
        Optional<ToolSetting> secret = settings.take("AZURE_STORAGE_CONNECTION_STRING")
                .flatMap(one -> secretIn(one).map(found -> {
                    target.used(one);
                    return found;
                }))
                .or(() -> settings.takeFirst("AZURE_STORAGE_SAS_TOKEN", "AZURE_STORAGE_KEY"));
        secret.ifPresentOrElse(
                one -> secret(one.name().matches("AccountKey|.*_KEY") ? "key" : "sas", one), () -> azureIdentity(url));
    }

    private static Optional<ToolSetting> secretIn(ToolSetting connectionString) {
        Matcher part = IN_CONNECTION_STRING.matcher(connectionString.value());
        SettingPlace place = connectionString.place();
        return part.find()
                ? Optional.of(new ToolSetting(
                        place.line() == 0 ? place.hidden() : place.ofWord(), "", part.group(1), part.group(2)))
                : Optional.empty();
    }

    private void azureIdentity(ToolSetting about) {
        Optional<ToolSetting> federated = settings.take("AZURE_FEDERATED_TOKEN_FILE");
        Optional<ToolSetting> principal = settings.takeFirst("AZURE_CLIENT_SECRET", "AZURE_CLIENT_CERTIFICATE_PATH");
        target.set(
                key("azure.identity"),
                federated.orElse(about),
                federated.isPresent() ? "workload" : principal.isPresent() ? "environment" : "managed");
        principal.ifPresent(
                one -> target.remark(
                        one,
                        "belongs to a service principal: give this variable and AZURE_TENANT_ID to Tidemark's service and to PostgreSQL"));
        settings.take("AZURE_CLIENT_ID").ifPresent(one -> target.set(key("azure.client-id"), one));
    }

    /** @param prefix {@code gs://bucket/path} */
    void google(ToolSetting prefix) {
        place("gcs", "bucket", prefix);
        settings.take("GOOGLE_APPLICATION_CREDENTIALS")
                .ifPresentOrElse(
                        file -> target.set(key("gcs.credentials"), file, "file:" + file.value()),
                        () -> target.set(key("gcs.identity"), prefix, "metadata"));
    }

    private void place(String vendor, String word, ToolSetting address) {
        Matcher parts = PLACE.matcher(address.value());
        if (parts.matches()) {
            place(vendor, word, address, Optional.of(address.with(parts.group(1))), parts.group(2));
        }
    }

    private void place(String vendor, String word, ToolSetting about, Optional<ToolSetting> bucket, String path) {
        String setting = key(vendor + "." + word);
        bucket.ifPresentOrElse(
                one -> target.set(setting, one),
                () -> target.remark(about, "has no " + word + " in these files: set " + setting));
        target.set(key(vendor + ".prefix"), bucket.orElse(about), TranslationTarget.prefixBeside(path));
    }

    private void account(ToolSetting about, Optional<ToolSetting> account) {
        account.ifPresentOrElse(
                one -> target.set(key("azure.account"), one),
                () -> target.remark(about, "has no storage account in these files: set " + key("azure.account")));
    }

    /** @param before what precedes the host's name */
    private void endpoint(String vendor, ToolSetting host, String before) {
        String address = host.value().replaceAll("/+$", "");
        String port = used(take("storage-port").filter(one -> !address.matches(".*:[0-9]+")))
                .map(one -> ":" + one.value())
                .orElse("");
        target.set(
                key(vendor + ".endpoint"),
                host,
                (address.startsWith("http://") ? "http://" : "https://")
                        + before
                        + address.replaceFirst("^https?://", "")
                        + port);
    }

    private Optional<ToolSetting> used(Optional<ToolSetting> setting) {
        setting.ifPresent(target::used);
        return setting;
    }

    /** Returns nothing for the value that Tidemark has by default too. */
    private Optional<ToolSetting> unlessDefault(Optional<ToolSetting> setting, String usual) {
        used(setting.filter(one -> one.value().equals(usual)));
        return setting.filter(one -> !one.value().equals(usual));
    }

    private void secret(String kind, ToolSetting value) {
        target.secret(key("azure." + kind), value, name + ".azure-" + kind);
    }

    private Optional<ToolSetting> take(String option) {
        return settings.take(name + "-" + option);
    }

    private String key(String setting) {
        return "repository." + name + "." + setting;
    }
}
