package io.tidemark.pipeline.tools.migration;

import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.postgres.conninfo.Conninfo;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Translates {@code barman.conf} and the file or section of each server. Source: Barman 3.20, Configuration Reference. */
final class BarmanTranslation {
    private static final Pattern REDUNDANCY = Pattern.compile("(?i)REDUNDANCY\\s+([0-9]{1,5})");
    private static final Pattern WINDOW =
            Pattern.compile("(?i)RECOVERY\\s+WINDOW\\s+OF\\s+([0-9]{1,5})\\s+(DAY|WEEK|MONTH)S?");
    private static final Pattern AGE = Pattern.compile("(?i)([0-9]{1,5})\\s+(HOUR|DAY|WEEK|MONTH)S?");
    private static final Pattern INSERTED = Pattern.compile("%\\(([a-z_]+)\\)s");
    private static final String GLOBAL = "barman";

    /** Python's reader adds this section to every other one, so it wins over {@link #GLOBAL} too. */
    private static final String DEFAULTS = "DEFAULT";

    private static final String REPOSITORY = "local";
    /** A server's places. The first one that is set has its backups, or else its WAL. */
    private static final List<String> PLACES = List.of("basebackups_directory", "backup_directory", "wals_directory");

    /** The settings for a cloud, with the names that they have as options of barman-cloud. */
    private static final Map<String, String> OF_CLOUDS = Map.of(
            "aws_region", "aws_region",
            "aws_profile", "--aws-profile",
            "aws_encryption", "--encryption",
            "aws_sse_kms_key_id", "--sse-kms-key-id",
            "azure_credential", "--azure-credential");

    private static final Pattern HERE = Pattern.compile("/.*|localhost|127\\.0\\.0\\.1|::1|");

    private final TranslationTarget target;
    private final Map<String, List<ToolSetting>> sections = new LinkedHashMap<>();
    /** Whether at least one server runs on another host than Barman. */
    private boolean isElsewhere;

    /** The settings of each server that are not translated yet, with those that it inherits. */
    private final List<SettingList> servers = new ArrayList<>();

    /** The URL to which each server's backups go; empty for a directory. */
    private final Map<String, Optional<ToolSetting>> clouds = new LinkedHashMap<>();

    private BarmanTranslation(TranslationTarget target) {
        this.target = target;
    }

    /** Whether the setting sends backups or WAL to a bucket. */
    static boolean isInACloud(ToolSetting setting) {
        return PLACES.contains(setting.name().toLowerCase(Locale.ROOT))
                && setting.value().contains("://");
    }

    /** @param variables the weakest first; a cloud's credentials and address are there */
    static void translate(List<ToolSetting> written, List<ToolSetting> variables, TranslationTarget target) {
        BarmanTranslation translation = new BarmanTranslation(target);
        for (ToolSetting one : written) {
            translation
                    .sections
                    .computeIfAbsent(one.section(), none -> new ArrayList<>())
                    .add(one.named(one.name().toLowerCase(Locale.ROOT)));
        }
        List<ToolSetting> defaults = Objects.requireNonNullElse(translation.sections.remove(DEFAULTS), List.of());
        List<ToolSetting> global = Objects.requireNonNullElse(translation.sections.remove(GLOBAL), List.of());
        List<ToolSetting> inherited =
                Stream.concat(global.stream(), defaults.stream()).toList();
        target.unmentioned().expect(inherited);
        target.chosen(translation.sections).forEach((name, own) -> translation.server(name, inherited, own));
        if (translation.servers.isEmpty()) {
            translation.servers.add(new SettingList(global));
        }
        translation.common(variables);
    }

    /** Translates settings that Barman has for each server, and Tidemark has once for all. */
    private void common(List<ToolSetting> variables) {
        BarmanCloudTranslation.requireOneDestination(
                clouds.keySet(),
                clouds.values().stream()
                        .map(url -> url.map(BarmanCloudTranslation::place).orElse("")));
        clouds.values().stream()
                .flatMap(Optional::stream)
                .findFirst()
                .ifPresentOrElse(url -> cloud(url, variables), this::directory);
        target.setForAll(
                "backup.checkpoint",
                each(settings -> settings.take("immediate_checkpoint")
                        .filter(ToolSetting::isYes)
                        .map(one -> one.with("fast"))));
        target.setForAll(
                "backup.max-rate",
                each(settings -> settings.take("bandwidth_limit")
                        .filter(one -> !one.value().equals("0"))
                        .map(one -> one.with(one.value() + "KiB"))));
        servers.forEach(settings -> settings.rest().forEach(one -> BarmanAdvice.leftOver(one, target)));
    }

    private List<Optional<ToolSetting>> each(Function<SettingList, Optional<ToolSetting>> value) {
        return servers.stream().map(value).toList();
    }

    private void cloud(ToolSetting url, List<ToolSetting> variables) {
        if (!isInACloud(url)) {
            target.remark(
                    url,
                    "sends the backups to a cloud, but these files have no URL: configure the bucket under repository");
            return;
        }
        List<ToolSetting> options = new ArrayList<>(variables);
        OF_CLOUDS.forEach((name, option) -> each(settings -> settings.take(name))
                .forEach(value -> value.ifPresent(one -> options.add(one.named(option)))));
        BarmanCloudTranslation.destination(url, new SettingList(options), target);
    }

    /** Returns the URL of a server's cloud, or the method that needs one. Other places stay in the settings, and get a remark. */
    private Optional<ToolSetting> cloudOf(SettingList settings) {
        Optional<ToolSetting> url = PLACES.stream()
                .flatMap(name ->
                        settings.rest().stream().filter(one -> one.name().equals(name)))
                .filter(BarmanTranslation::isInACloud)
                .findFirst();
        for (ToolSetting one : settings.rest()) {
            if (isInACloud(one)
                    && url.map(BarmanCloudTranslation::place).orElseThrow().equals(BarmanCloudTranslation.place(one))) {
                settings.take(one.name()).ifPresent(target::used);
            }
        }
        return url.or(() -> settings.rest().stream()
                .filter(one -> one.name().equals("backup_method") && one.value().equals("local-to-cloud"))
                .findFirst()
                .flatMap(method -> settings.take(method.name())));
    }

    /** A server's own directory wins over barman_home. That can be followed only if there is no other server. */
    private void directory() {
        Optional<ToolSetting> home =
                each(settings -> settings.take("barman_home")).get(0);
        List<ToolSetting> own =
                each(settings -> settings.take("basebackups_directory").or(() -> settings.take("backup_directory")))
                        .stream()
                        .flatMap(Optional::stream)
                        .toList();
        Optional<ToolSetting> first = own.stream().findFirst();
        (servers.size() == 1 ? first.or(() -> home) : home.or(() -> first)).ifPresent(this::home);
        if (servers.size() > 1) {
            own.forEach(one -> target.remark(
                    one,
                    "is a directory for one server, but all clusters share repository.local.directory: for a directory of"
                            + " its own, import that server alone, with --cluster"));
        }
    }

    private void home(ToolSetting home) {
        target.directory(REPOSITORY, home);
        if (!isElsewhere) {
            return;
        }
        target.remark(
                home,
                "is a directory on Barman's host, but Tidemark writes from the server: mount it there as"
                        + " repository.local.directory, reach it by repository.local.sftp, or use a bucket");
    }

    /** @param inherited the weakest first */
    private void server(String section, List<ToolSetting> inherited, List<ToolSetting> own) {
        List<ToolSetting> written =
                Stream.concat(inherited.stream(), own.stream()).toList();
        Map<String, String> known = new HashMap<>();
        written.forEach(one -> known.put(one.name(), one.value()));
        SettingList settings = new SettingList(written.stream()
                .map(one -> one.with(inserted(one.value(), known)))
                .toList());
        Optional<ToolSetting> model = settings.take("model").filter(ToolSetting::isYes);
        Optional<ToolSetting> active = settings.take("active");
        Optional<ToolSetting> inactive = active.filter(one -> !one.isYes());
        if (model.isPresent() || inactive.isPresent()) {
            target.remark(
                    model.or(() -> inactive).get(),
                    "switches off the section [" + section + "], which was therefore left out");
            return;
        }
        target.unmentioned().expect(own);
        active.ifPresent(target::used);
        String cluster = target.cluster(section);
        Optional<ToolSetting> connection = settings.take("conninfo");
        Optional<ToolSetting> streaming = settings.take("streaming_conninfo");
        streaming.or(() -> connection).ifPresent(text -> connection(cluster, text));
        connection
                .filter(text -> streaming.isPresent())
                .ifPresent(
                        text -> target.remark(
                                text,
                                "was left out, because backups need a role with REPLICATION: cluster." + cluster
                                        + ".connection comes from"
                                        + " streaming_conninfo. Let that role connect to the database postgres too; `tidemark check` says what else it lacks"));
        settings.take("streaming_archiver")
                .filter(ToolSetting::isYes)
                .ifPresent(on -> streaming(cluster, on, settings));
        Optional<ToolSetting> cloud = cloudOf(settings);
        clouds.put(section, cloud);
        target.history()
                .add(cluster, cloud.map(BarmanCloudTranslation::repository).orElse(REPOSITORY), retention(settings));
        settings.take("last_backup_maximum_age")
                .ifPresent(age -> target.set("cluster." + cluster + ".backup.max-age", age, time(AGE, age.value())));
        servers.add(settings);
    }

    /** Both tools stream for a while, and a slot has only one reader. So Tidemark gets a slot of its own. */
    private void streaming(String cluster, ToolSetting on, SettingList settings) {
        String receive = "cluster." + cluster + ".receive.";
        target.set(receive + "in-daemon", on, "true");
        target.remark(
                on,
                "became " + receive
                        + "in-daemon: run `tidemark daemon` as a service, or WAL is not streamed. Tidemark also needs"
                        + " archive_mode and archive_command on the server");
        settings.take("slot_name")
                .ifPresent(slot -> target.remark(
                        slot,
                        "stays Barman's slot; Tidemark creates its own (" + receive
                                + "slot). When Barman stops, remove its slot with"
                                + " pg_drop_replication_slot, or the server keeps WAL until the disk is full"));
        settings.take("streaming_archiver_name")
                .ifPresent(name -> target.remark(
                        name,
                        "is Barman's name in synchronous_standby_names: if it is listed there, list tidemark in its place, and set "
                                + receive + "synchronous"));
    }

    /** Replaces references such as {@code %(barman_home)s}, as Python does, but only one level deep. */
    private static String inserted(String value, Map<String, String> known) {
        return INSERTED.matcher(value)
                .replaceAll(name -> Matcher.quoteReplacement(known.getOrDefault(name.group(1), name.group())));
    }

    /** Translates a connection string. The password goes into a file of its own. */
    private void connection(String cluster, ToolSetting text) {
        Map<String, String> said;
        try {
            said = Conninfo.words(text.value());
        } catch (UsageError refused) {
            target.remark(text, "is not a connection string: " + refused.getMessage());
            return;
        }
        isElsewhere |= !HERE.matcher(said.getOrDefault("host", said.getOrDefault("hostaddr", "")))
                .matches();
        Map<String, Optional<ToolSetting>> words = new LinkedHashMap<>();
        List.of("host", "port", "user", "dbname").forEach(first -> words.put(first, Optional.empty()));
        said.forEach((keyword, value) -> {
            ToolSetting word = text.with(value);
            if (keyword.equals("password")) {
                boolean uri = text.value().contains("://");
                SettingPlace place = uri ? text.place().hidden() : text.place().ofWord();
                words.put(
                        "passfile",
                        target.passwordFile(cluster, new ToolSetting(place, text.section(), keyword, value)));
            } else if (!value.isEmpty()) {
                words.put(keyword, Optional.of(word));
            }
        });
        MigratedConnection.set(cluster, words, target);
    }

    /** Barman keeps minimum_redundancy backups, even if its policy calls them obsolete. */
    private KeptHistory.Rule retention(SettingList settings) {
        Optional<ToolSetting> least = settings.take("minimum_redundancy");
        ToolSetting policy = settings.take("retention_policy").orElse(null);
        if (policy == null) {
            least.ifPresent(target::unneeded);
            return KeptHistory.Rule.EVERYTHING;
        }
        return retention(policy, least, target);
    }

    static KeptHistory.Rule retention(ToolSetting policy, Optional<ToolSetting> least, TranslationTarget target) {
        Matcher count = REDUNDANCY.matcher(policy.value());
        Matcher window = WINDOW.matcher(policy.value());
        Optional<ToolSetting> wrong = least.filter(one -> !one.value().matches("[0-9]{1,5}"));
        if (wrong.isPresent() || !count.matches() && !window.matches()) {
            target.remark(
                    wrong.orElse(policy),
                    "is not understood, so nothing of this server is deleted until you set cluster.<name>.retention");
            return KeptHistory.Rule.EVERYTHING;
        }
        KeptHistory.Rule rule = count.matches() ? last(policy.with(count.group(1))) : window(policy);
        return least.filter(one -> Integer.parseInt(one.value()) > 0)
                .map(one -> rule.or(last(one)))
                .orElse(rule);
    }

    private static KeptHistory.Rule last(ToolSetting count) {
        return new KeptHistory.Rule(
                null, new KeptHistory.Amount(Integer.parseInt(count.value()), count.value(), count));
    }

    private static KeptHistory.Rule window(ToolSetting policy) {
        String time = time(WINDOW, policy.value());
        long days = Long.parseLong(time.substring(0, time.length() - 1)) * (time.endsWith("w") ? 7 : 1);
        return new KeptHistory.Rule(new KeptHistory.Amount(days, time, policy), null);
    }

    /**
     * Converts {@code 4 WEEKS} to {@code 4w}. Barman counts 31 days for a month. Any other text is returned unchanged, and the
     * new setting then rejects it.
     */
    private static String time(Pattern pattern, String text) {
        Matcher time = pattern.matcher(text);
        if (!time.matches()) {
            return text;
        }
        int number = Integer.parseInt(time.group(1));
        return switch (time.group(2).toUpperCase(Locale.ROOT)) {
            case "HOUR" -> number + "h";
            case "DAY" -> number + "d";
            case "WEEK" -> number + "w";
            default -> number * 31 + "d";
        };
    }
}
