package io.tidemark.pipeline.tools.migration;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Translates the variables of WAL-G, and those of WAL-E that WAL-G accepts too. Source: the pages STORAGES.md and PostgreSQL.md
 * of WAL-G 3.0.
 */
final class WalGTranslation {
    private static final Pattern PLACE = Pattern.compile("(?:s3://)?([^/]+)/*(.*)", Pattern.DOTALL);
    private static final Pattern SOCKET = Pattern.compile("(/.*)/\\.s\\.PGSQL\\.([0-9]+)");
    private static final String OLD_BACKUPS = "applies only to WAL-G's backups: keep the key as long as you keep them";

    /** Advice by the beginning of the variable's name. */
    private static final Map<String, String> ADVICE = Map.of(
            "LIBSODIUM_KEY",
            OLD_BACKUPS,
            "PGP_",
            OLD_BACKUPS,
            "ENVELOPE_",
            OLD_BACKUPS,
            "CSE_KMS",
            OLD_BACKUPS,
            "GPG_KEY_ID",
            OLD_BACKUPS,
            "RETENTION",
            "is not a setting of WAL-G itself: set how far back you need to restore, for example cluster.<name>.retention.window: 14d",
            "BACKUP_SCHEDULE",
            "is Spilo's schedule: write it into cluster.<name>.backup.schedule when you switch",
            "FAILOVER_STORAGES",
            "names more storages: each can be another repository, which also gets everything",
            "STORE_ALL_CORRUPT_BLOCKS",
            "is not needed: Tidemark checks every page, and a backup reports the damaged ones");

    private final SettingList settings;
    private final TranslationTarget target;

    private WalGTranslation(SettingList settings, TranslationTarget target) {
        this.settings = settings;
        this.target = target;
    }

    /** Translates the variables. Does nothing if there are only variables that WAL-G shares with other programs. */
    static void translate(List<ToolSetting> written, String cluster, TranslationTarget target) {
        // Variables of this process such as PGUSER are not there for the old tool alone.
        target.unmentioned()
                .expect(written.stream()
                        .filter(one -> !one.place().equals(SettingPlace.ENVIRONMENT) || WalGSigns.isOwn(one))
                        .map(one -> one.named(one.name().replaceFirst("^WAL[GE]_", "")))
                        .toList());
        if (written.stream().noneMatch(WalGSigns::isOwn)) {
            return;
        }
        List<ToolSetting> named = new ArrayList<>();
        // WAL-G looks for a name of WAL-E only if its own name is not set anywhere.
        written.stream()
                .sorted(Comparator.comparing(one -> !one.name().startsWith("WALE_")))
                .forEach(one -> named.add(one.named(one.name().replaceFirst("^WAL[GE]_", ""))));
        WalGTranslation translation = new WalGTranslation(new SettingList(named), target);
        String name = target.cluster(cluster);
        translation.server(name);
        List<String> repositories = translation.storage();
        KeptHistory.Rule rule = repositories.isEmpty() ? KeptHistory.Rule.EVERYTHING : translation.retention();
        repositories.forEach(repository -> target.history().add(name, repository, rule));
        translation.limits();
        translation.settings.rest().stream()
                .filter(one -> one.original().matches("WAL[GE]_.*|BACKUP_SCHEDULE"))
                .forEach(one -> target.remark(one, advice(one.name())));
    }

    private static String advice(String name) {
        return ADVICE.entrySet().stream()
                .filter(entry -> name.startsWith(entry.getKey()))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse("");
    }

    private void server(String cluster) {
        settings.take("PGDATA").ifPresent(path -> target.set("cluster." + cluster + ".data-directory", path));
        Map<String, Optional<ToolSetting>> words = new LinkedHashMap<>();
        Optional<ToolSetting> host = settings.take("PGHOST");
        Optional<ToolSetting> port = settings.take("PGPORT");
        Matcher socket = SOCKET.matcher(host.map(ToolSetting::value).orElse(""));
        if (socket.matches()) {
            port = port.or(() -> host).map(one -> one.with(socket.group(2)));
        }
        words.put("host", host.map(one -> socket.matches() ? one.with(socket.group(1)) : one));
        words.put("port", port);
        words.put("user", settings.take("PGUSER"));
        words.put("dbname", settings.take("PGDATABASE"));
        words.put("sslmode", settings.take("PGSSLMODE"));
        words.put("sslrootcert", settings.take("PGSSLROOTCERT"));
        words.put("sslcert", settings.take("PGSSLCERT"));
        words.put("sslkey", settings.take("PGSSLKEY"));
        Optional<ToolSetting> file = settings.take("PGPASSFILE");
        Optional<ToolSetting> password = settings.take("PGPASSWORD");
        words.put("passfile", file.or(() -> password.flatMap(one -> target.passwordFile(cluster, one))));
        MigratedConnection.set(cluster, words, target);
    }

    /**
     * WAL-G deletes only when it is told to. Spilo tells it to keep so many backups and as many days, but at least two of each. Source:
     * postgres_backup.sh.
     */
    private KeptHistory.Rule retention() {
        ToolSetting count = settings.take("BACKUP_NUM_TO_RETAIN").orElse(null);
        if (count == null) {
            return KeptHistory.Rule.EVERYTHING;
        }
        List<ToolSetting> numbers = Stream.concat(Stream.of(count), settings.take("DAYS_TO_RETAIN").stream())
                .toList();
        if (!numbers.stream().allMatch(one -> one.value().matches("[0-9]{1,5}"))) {
            return KeptHistory.Rule.EVERYTHING;
        }
        numbers.forEach(target::used);
        ToolSetting longest = Collections.max(numbers, Comparator.comparingInt(WalGTranslation::atLeastTwo));
        return new KeptHistory.Rule(
                new KeptHistory.Amount(atLeastTwo(longest), atLeastTwo(longest) + "d", longest),
                new KeptHistory.Amount(atLeastTwo(count), Integer.toString(atLeastTwo(count)), count));
    }

    private static int atLeastTwo(ToolSetting number) {
        return Math.max(2, Integer.parseInt(number.value()));
    }

    /** Returns the names of the repositories. */
    private List<String> storage() {
        List<String> names = new ArrayList<>();
        Optional<ToolSetting> bucket = settings.take("S3_PREFIX").or(() -> settings.take("WAL_S3_BUCKET"));
        bucket.ifPresent(place -> {
            bucket(place);
            names.add("remote");
        });
        settings.take("FILE_PREFIX").ifPresent(path -> {
            String plain = path.value().replaceFirst("^file://(localhost)?", "");
            target.directory("local", path.with(plain));
            names.add("local");
        });
        settings.take("AZ_PREFIX").ifPresent(place -> {
            new CloudRepository("azure", settings, target).azureOfWalG(place);
            names.add("azure");
        });
        settings.take("GS_PREFIX")
                .or(() -> settings.takeFirst("WAL_GS_BUCKET", "WAL_GCS_BUCKET"))
                .ifPresent(place -> {
                    new CloudRepository("google", settings, target).google(place);
                    names.add("google");
                });
        settings.take("SSH_PREFIX").ifPresent(place -> {
            new SftpRepository("sftp", settings, target).ofWalG(place);
            names.add("sftp");
        });
        for (String other : List.of("SWIFT_PREFIX", "OSS_PREFIX", "WAL_SWIFT_BUCKET")) {
            settings.take(other)
                    .ifPresent(one -> target.remark(
                            one,
                            "is neither a directory nor in S3, Azure, Google Cloud or on an SFTP server, and Tidemark supports nothing else: configure another place under"
                                    + " repository"));
        }
        return names;
    }

    private void bucket(ToolSetting place) {
        Matcher parts = PLACE.matcher(place.value());
        if (!parts.matches() || !target.bucket("remote", place, parts.group(1), parts.group(2))) {
            return;
        }
        String s3 = "repository.remote.s3.";
        settings.takeFirst("AWS_REGION", "AWS_DEFAULT_REGION").ifPresent(region -> target.set(s3 + "region", region));
        settings.takeFirst("AWS_ENDPOINT", "AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL", "S3_ENDPOINT")
                .ifPresent(address -> {
                    // WAL-E writes https+path:// for addresses with the bucket in the path.
                    boolean inPath = address.value().contains("+path://");
                    String plain = address.value().replaceFirst("\\+(path|virtualhost)://", "://");
                    target.endpoint("remote", address.with(plain), "");
                    Optional<ToolSetting> style = settings.take("AWS_S3_FORCE_PATH_STYLE");
                    if (target.draft().has(s3 + "endpoint")) {
                        boolean path =
                                inPath || style.filter(ToolSetting::isYes).isPresent();
                        target.set(s3 + "addressing", style.orElse(address), path ? "path" : "virtual-host");
                    }
                });
        settings.take("S3_CA_CERT_FILE").ifPresent(trust -> target.set(s3 + "trust", trust));
        target.credentials(
                "remote",
                settings.takeFirst("AWS_ACCESS_KEY_ID", "AWS_ACCESS_KEY", "S3_ACCESS_KEY_ID"),
                settings.takeFirst("AWS_SECRET_ACCESS_KEY", "AWS_SECRET_KEY", "S3_SECRET_ACCESS_KEY"));
        settings.take("AWS_SESSION_TOKEN")
                .ifPresent(token -> target.remark(
                        token,
                        "belongs to an access key that expires soon: use a profile (" + s3
                                + "profile) or the host's role instead"));
        settings.take("AWS_PROFILE").ifPresent(profile -> target.set(s3 + "profile", profile));
        stored(s3);
    }

    private void stored(String s3) {
        settings.take("S3_STORAGE_CLASS").ifPresent(one -> target.set(s3 + "storage-class", one));
        Optional<ToolSetting> key = settings.take("S3_SSE_KMS_ID");
        settings.take("S3_SSE").ifPresent(one -> {
            boolean kms = one.value().equals("aws:kms");
            target.set(s3 + "encryption", one, kms ? "kms" : "s3");
            key.filter(id -> kms).ifPresent(id -> target.set(s3 + "kms-key", id));
        });
        Optional<ToolSetting> mode = settings.take("S3_RETENTION_MODE");
        settings.take("S3_RETENTION_PERIOD")
                .filter(one -> !one.value().startsWith("-"))
                .ifPresent(one -> {
                    mode.ifPresent(how -> target.set(s3 + "object-lock.mode", how));
                    target.set(s3 + "object-lock.retention", one, one.value() + "s");
                });
    }

    private void limits() {
        settings.take("DISK_RATE_LIMIT").ifPresent(one -> target.set("backup.max-rate", one, bytes(one.value())));
        settings.take("NETWORK_RATE_LIMIT").ifPresent(one -> target.set("limits.upload", one, bytes(one.value())));
        Optional<ToolSetting> method = settings.take("COMPRESSION_METHOD");
        settings.take("ZSTD_LEVEL")
                .filter(one -> method.map(ToolSetting::value).orElse("").equals("zstd"))
                .ifPresent(one -> target.set("compression.level", one));
        method.ifPresent(one -> target.unneeded(one));
    }

    /** Returns the number with the largest unit that needs no fraction. */
    static String bytes(String number) {
        if (!number.matches("[0-9]{1,15}")) {
            return number;
        }
        long bytes = Long.parseLong(number);
        int unit = 0;
        while (bytes > 0 && bytes % 1024 == 0 && unit < 3) {
            bytes /= 1024;
            unit++;
        }
        return bytes + List.of("B", "KiB", "MiB", "GiB").get(unit);
    }
}
