package io.tidemark.pipeline.tools.migration;

import io.tidemark.pipeline.base.failure.UsageError;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Translates the calls of {@code barman-cloud-…}, and the variables from which they take credentials. Source: Barman 3.17, barman/cloud_providers. */
final class BarmanCloudTranslation {
    private static final Pattern IN_S3 = Pattern.compile("s3://([^/]+)/*(.*)", Pattern.DOTALL);
    private static final String GOOGLE_CONSOLE = "https://console.cloud.google.com/storage/browser/";
    /** Options for what Tidemark does by itself, or does not need. */
    private static final Pattern UNNEEDED =
            Pattern.compile("-([vqtzj]+|[JSnb])|--(verbose|quiet|test|gzip|bzip2|xz|snappy|zstd|lz4|compression-level"
                    + "|cloud-provider|read-timeout|jobs|name|backup-id|batch-size|check-object-lock|min-chunk-size"
                    + "|max-(archive-size|block-size|concurrency|single-put-size))");

    private final TranslationTarget target;

    private BarmanCloudTranslation(TranslationTarget target) {
        this.target = target;
    }

    /**
     * @param lines for the shell
     * @param variables the weakest first
     */
    static void translate(List<ToolSetting> lines, List<ToolSetting> variables, TranslationTarget target) {
        Map<String, List<BarmanCloudCall>> servers = new LinkedHashMap<>();
        for (ToolSetting line : lines) {
            for (BarmanCloudCall call : BarmanCloudCall.in(line)) {
                if ((call.url().value() + call.server().value()).matches("(?s).*([$`]|\\{\\{).*")) {
                    target.remark(
                            call.url(),
                            "has a variable in its URL or server name, and was left out: import a copy with the values");
                } else {
                    servers.computeIfAbsent(call.server().value(), none -> new ArrayList<>())
                            .add(call);
                }
            }
        }
        if (!servers.isEmpty()) {
            new BarmanCloudTranslation(target).servers(target.chosen(servers), variables);
        }
    }

    private void servers(Map<String, List<BarmanCloudCall>> servers, List<ToolSetting> variables) {
        List<ToolSetting> urls =
                servers.values().stream().map(calls -> calls.get(0).url()).toList();
        requireOneDestination(servers.keySet(), urls.stream().map(BarmanCloudTranslation::place));
        ToolSetting url = urls.get(0);
        String repository = repository(url);
        List<ToolSetting> common = new ArrayList<>(variables);
        List<Optional<ToolSetting>> checkpoints = new ArrayList<>();
        servers.forEach((server, calls) -> {
            SettingList options = server(target.cluster(server), repository, calls);
            checkpoints.add(options.take("--immediate-checkpoint").map(one -> one.with("fast")));
            common.addAll(options.rest());
        });
        target.setForAll("backup.checkpoint", checkpoints);
        SettingList settings = new SettingList(common);
        destination(url, settings, target);
        settings.rest().stream().filter(one -> one.name().startsWith("-")).forEach(this::leftOver);
    }

    static void requireOneDestination(Collection<String> servers, Stream<String> places) {
        if (places.distinct().count() > 1) {
            throw new UsageError(
                    "the servers " + String.join(", ", servers)
                            + " have different destinations, but all clusters of one configuration share its repositories",
                    "import each with --cluster NAME, into a file of its own");
        }
    }

    /** Returns the name of the new repository for one of Barman's URLs. */
    static String repository(ToolSetting url) {
        return place(url).startsWith("s3://") ? "remote" : place(url).startsWith("gs://") ? "google" : "azure";
    }

    /** Sets that repository, and takes its options and variables out of the settings. */
    static void destination(ToolSetting url, SettingList settings, TranslationTarget target) {
        String repository = repository(url);
        switch (repository) {
            case "remote" -> new BarmanCloudTranslation(target).bucket(url, settings);
            case "google" -> new CloudRepository(repository, settings, target).google(url.with(place(url)));
            default -> new CloudRepository(repository, settings, target).azureOfBarman(url);
        }
    }

    static String place(ToolSetting url) {
        return url.value().replace(GOOGLE_CONSOLE, "gs://").replaceFirst("/$", "");
    }

    /** Translates what belongs to one cluster, and returns the other options. */
    private SettingList server(String cluster, String repository, List<BarmanCloudCall> calls) {
        List<ToolSetting> written = new ArrayList<>();
        List<KeptHistory.Rule> rules = new ArrayList<>();
        for (BarmanCloudCall call : calls) {
            if (!place(call.url()).equals(place(calls.get(0).url()))) {
                target.remark(
                        call.url(),
                        "has a second destination, and was left out: Tidemark keeps backups and WAL in the same repository");
                continue;
            }
            target.unmentioned().expect(call.options());
            SettingList options = new SettingList(call.options());
            Optional<ToolSetting> least = options.take("--minimum-redundancy");
            Optional<ToolSetting> policy = options.take("--retention-policy");
            Optional<ToolSetting> dryRun = options.take("--dry-run");
            if (dryRun.isPresent()) {
                Stream.of(dryRun, policy, least).flatMap(Optional::stream).forEach(target::unneeded);
            } else if (policy.isPresent()) {
                rules.add(BarmanTranslation.retention(policy.get(), least, target));
            }
            written.addAll(options.rest());
        }
        target.history()
                .add(
                        cluster,
                        repository,
                        rules.stream().reduce(KeptHistory.Rule::or).orElse(KeptHistory.Rule.EVERYTHING));
        SettingList options = new SettingList(written);
        Map<String, Optional<ToolSetting>> words = new LinkedHashMap<>();
        List.of("host", "port", "user", "dbname").forEach(keyword -> words.put(keyword, options.take("--" + keyword)));
        // A connection string can hold a password.
        words.getOrDefault("dbname", Optional.empty())
                .filter(one -> one.value().matches("(?s).*(=|://).*"))
                .ifPresent(one -> {
                    target.remark(
                            one,
                            "is a connection string: write it into cluster." + cluster
                                    + ".connection, with passfile= in place of a password");
                    words.clear();
                });
        MigratedConnection.set(cluster, words, target);
        return options;
    }

    private void bucket(ToolSetting url, SettingList settings) {
        Matcher parts = IN_S3.matcher(url.value());
        if (!parts.matches()) {
            target.remark(url, "has no bucket in its URL: configure a place under repository");
            return;
        }
        if (!target.bucket("remote", url, parts.group(1), parts.group(2))) {
            return;
        }
        String s3 = "repository.remote.s3.";
        settings.takeFirst("aws_region", "AWS_DEFAULT_REGION", "AWS_REGION")
                .ifPresent(region -> target.set(s3 + "region", region));
        settings.takeFirst("--endpoint-url", "AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL")
                .ifPresent(address -> target.endpoint("remote", address, ""));
        settings.take("AWS_CA_BUNDLE").ifPresent(trust -> target.set(s3 + "trust", trust));
        // The option wins over an access key in the environment, and that wins over AWS_PROFILE.
        Optional<ToolSetting> profile = settings.take("--aws-profile");
        Optional<ToolSetting> id = settings.take("AWS_ACCESS_KEY_ID");
        if (profile.isEmpty()) {
            target.credentials("remote", id, settings.take("AWS_SECRET_ACCESS_KEY"));
            settings.take("AWS_SESSION_TOKEN")
                    .ifPresent(token -> target.remark(
                            token,
                            "belongs to an access key that expires soon: use a profile (" + s3
                                    + "profile) or the host's role instead"));
        }
        profile.or(() -> settings.take("AWS_PROFILE").filter(one -> id.isEmpty()))
                .ifPresent(one -> target.set(s3 + "profile", one));
        settings.take("--encryption")
                .ifPresent(one -> target.set(s3 + "encryption", one, one.value().equals("aws:kms") ? "kms" : "s3"));
        settings.take("--sse-kms-key-id").ifPresent(one -> target.set(s3 + "kms-key", one));
    }

    private void leftOver(ToolSetting option) {
        String name = option.name();
        if (UNNEEDED.matcher(name).matches()) {
            target.unneeded(option);
        } else if (name.equals("--max-bandwidth")) {
            target.remark(
                    option, "limits the upload of backups: set backup.max-rate, or limits.upload, which includes WAL");
        } else if (name.equals("--kms-key-name") || name.equals("--encryption-scope")) {
            target.remark(
                    option,
                    "chooses the store's own encryption: make it the default of the bucket or container. Tidemark encrypts each object itself");
        } else if (name.matches("--(history-)?tags?")) {
            target.remark(option, "tags the objects, which Tidemark does not do");
        } else if (name.matches("--(snapshot|gcp|aws|azure)-.*")) {
            target.remark(
                    option,
                    "is for disk snapshots or another cloud, and was left out: Tidemark reads the server's files");
        } else {
            target.remark(option, "has no counterpart, and was left out");
        }
    }
}
