package io.tidemark.pipeline.tools.migration;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Translates one repository of pgBackRest. It keeps its name, for example {@code repo1}. */
final class PgBackRestRepository {
    private final String name;
    private final SettingPlace configuration;
    private final SettingList settings;
    private final TranslationTarget target;

    /** @param configuration place of pgBackRest's first setting, for remarks about settings that are missing */
    PgBackRestRepository(String name, SettingPlace configuration, SettingList settings, TranslationTarget target) {
        this.name = name;
        this.configuration = configuration;
        this.settings = settings;
        this.target = target;
    }

    private Optional<ToolSetting> take(String option) {
        return settings.take(name + "-" + option);
    }

    private String s3(String setting) {
        return "repository." + name + ".s3." + setting;
    }

    void translate() {
        ToolSetting byDefault = new ToolSetting(configuration, "", name + "-path", "/var/lib/pgbackrest");
        Optional<ToolSetting> type = take("type");
        Optional<ToolSetting> path = take("path");
        Optional<ToolSetting> host = take("host");
        String kind = type.map(ToolSetting::value).orElse("posix");
        String prefix = path.map(ToolSetting::value).orElse("/pgbackrest");
        if (kind.equals("s3")) {
            bucket(prefix);
        } else if (kind.equals("azure")) {
            new CloudRepository(name, settings, target).azureOfPgBackRest(type.orElseThrow(), prefix);
        } else if (kind.equals("gcs")) {
            new CloudRepository(name, settings, target).googleOfPgBackRest(type.orElseThrow(), prefix);
        } else if (kind.equals("sftp")) {
            new SftpRepository(name, settings, target).ofPgBackRest(type.orElseThrow(), path.orElse(byDefault));
        } else if (type.isEmpty() || kind.equals("posix") || kind.equals("cifs")) {
            target.directory(name, path.orElse(byDefault));
        } else {
            target.remark(
                    type.get(),
                    "is neither a directory nor in S3, Azure, Google Cloud or on an SFTP server, and Tidemark supports nothing else: configure another place in repository."
                            + name);
            path.ifPresent(target::unneeded);
        }
        if (target.draft().hasGroup("repository." + name)) {
            type.ifPresent(target::used);
            path.ifPresent(target::used);
        }
        if (List.of("s3", "azure", "gcs", "sftp").contains(kind)) {
            host.ifPresent(target::unneeded);
        } else {
            host.ifPresent(one -> target.remark(
                    one,
                    "keeps the repository on another host, where Tidemark has no server: reach that host's directory by repository."
                            + name + ".sftp, mount it here, or use a bucket"));
        }
    }

    private void bucket(String path) {
        Optional<ToolSetting> bucket = take("s3-bucket");
        if (bucket.isEmpty() || !target.bucket(name, bucket.get(), bucket.get().value(), path)) {
            return;
        }
        take("s3-region").ifPresent(region -> target.set(s3("region"), region));
        Optional<ToolSetting> port = settings.takeFirst(name + "-storage-port", name + "-s3-port");
        Optional<ToolSetting> otherHost = settings.takeFirst(name + "-storage-host", name + "-s3-host");
        Optional<ToolSetting> endpoint = take("s3-endpoint");
        otherHost
                .or(() -> endpoint)
                .ifPresent(address -> target.endpoint(
                        name, address, port.map(ToolSetting::value).orElse("")));
        if (target.draft().has(s3("endpoint"))) {
            port.ifPresent(target::used);
            Optional<ToolSetting> style = take("s3-uri-style");
            ToolSetting said = style.orElseGet(endpoint.or(() -> otherHost)::orElseThrow);
            boolean inPath = style.filter(one -> one.value().equals("path")).isPresent();
            target.set(s3("addressing"), said, inPath ? "path" : "virtual-host");
        }
        settings.takeFirst(name + "-storage-ca-file", name + "-s3-ca-file")
                .ifPresent(trust -> target.set(s3("trust"), trust));
        identity();
        take("s3-kms-key-id").ifPresent(key -> {
            target.set(s3("encryption"), key, "kms");
            target.set(s3("kms-key"), key);
        });
        take("s3-requester-pays")
                .filter(ToolSetting::isYes)
                .ifPresent(one -> target.set(s3("requester-pays"), one, "true"));
    }

    private void identity() {
        Optional<ToolSetting> id = take("s3-key");
        Optional<ToolSetting> secret = take("s3-key-secret");
        Optional<ToolSetting> type = take("s3-key-type");
        type.ifPresent(target::used);
        Optional<ToolSetting> how = type.filter(one -> !one.value().equals("shared"));
        if (how.isEmpty()) {
            target.credentials(name, id, secret);
        } else if (how.get().value().equals("process")) {
            target.remark(
                    how.get(),
                    "lets a program provide the keys: configure it as credential_process in a profile of ~/.aws/config, and name the profile in "
                            + s3("profile"));
        }
    }

    /**
     * Returns what the repository keeps. pgBackRest expires after each backup, and when {@code expire} is run. If the two
     * commands have different rules, the result keeps what either one keeps.
     *
     * @param ofExpire the settings of that command
     */
    KeptHistory.Rule retention(SettingList ofExpire) {
        return Stream.of(rule(settings), rule(ofExpire))
                .flatMap(Optional::stream)
                .reduce(KeptHistory.Rule::or)
                .orElse(KeptHistory.Rule.EVERYTHING);
    }

    /** By default pgBackRest counts full backups, and keeps the incremental ones that depend on them. No rule of ours does that. */
    private Optional<KeptHistory.Rule> rule(SettingList command) {
        Optional<ToolSetting> type = command.take(name + "-retention-full-type");
        boolean byTime = type.filter(one -> one.value().equals("time")).isPresent();
        return command.take(name + "-retention-full").map(full -> {
            type.ifPresent(target::used);
            if (byTime && full.value().matches("0*[1-9][0-9]{0,6}")) {
                int days = Integer.parseInt(full.value());
                return new KeptHistory.Rule(new KeptHistory.Amount(days, days + "d", full), null);
            }
            target.remark(
                    full,
                    (byTime
                                    ? "is not a number of days"
                                    : "counts full backups, but each of Tidemark's backups is complete")
                            + ": set how far back you need to restore, for example repository." + name
                            + ".retention.window: 14d. Until then nothing of this stanza is deleted there");
            return KeptHistory.Rule.EVERYTHING;
        });
    }
}
