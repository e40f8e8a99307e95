package io.tidemark.pipeline.tools.migration;

import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.secret.KeyLikeText;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Translates {@code pgbackrest.conf} and variables named {@code PGBACKREST_…}. A section is for everything, for one stanza, or
 * for one command of either. Variables apply to everything. Source: pgBackRest 2.60, Configuration Reference.
 */
final class PgBackRestTranslation {
    private static final Pattern NUMBERED = Pattern.compile("(repo|pg)([0-9]+)-(.*)");
    /** Names from older versions, which had only one repository and one host. */
    private static final Pattern OLD = Pattern.compile("(db|backup|retention|hardlink)([0-9]*)(-.*)?");

    private static final String GLOBAL = "global";

    private final SettingPlace configuration;
    private final TranslationTarget target;

    /** The settings of a repository that do not say where it is, or how it is reached. */
    private static final Pattern NOT_OF_A_PLACE =
            Pattern.compile("repo[0-9]+-(retention|cipher|bundle|block|hardlink|symlink).*");

    /** The settings of each cluster that are not translated yet, by its new name. */
    private final Map<String, SettingList> clusters = new LinkedHashMap<>();

    private PgBackRestTranslation(SettingPlace configuration, TranslationTarget target) {
        this.configuration = configuration;
        this.target = target;
    }

    /** @param written not empty */
    static void translate(List<ToolSetting> written, TranslationTarget target) {
        Map<String, List<ToolSetting>> sections = new LinkedHashMap<>();
        for (ToolSetting one : written) {
            sections.computeIfAbsent(one.section().replaceFirst("\\s*:.*", ""), none -> new ArrayList<>())
                    .add(one.named(presentName(one.name())));
        }
        List<ToolSetting> outside = Objects.requireNonNullElse(sections.remove(""), List.of());
        List<ToolSetting> global = Objects.requireNonNullElse(sections.remove(GLOBAL), List.of());
        if (sections.isEmpty()) {
            Optional<ToolSetting> named =
                    new Stanza(global, List.of(), outside).ofBackups().take("stanza");
            sections.put(named.map(ToolSetting::value).orElse("main"), List.of());
        }
        Map<String, Stanza> stanzas = new LinkedHashMap<>();
        target.unmentioned().expect(global);
        target.chosen(sections).forEach((name, own) -> {
            target.unmentioned().expect(own);
            stanzas.put(target.cluster(name), new Stanza(global, own, outside));
        });
        target.unmentioned().expect(outside);
        new PgBackRestTranslation(written.get(0).place(), target).translate(stanzas);
    }

    /**
     * Returns the present name of a setting from any version of pgBackRest. It has a number, for example {@code repo1-path}.
     */
    static String presentName(String name) {
        Matcher old = OLD.matcher(name);
        if (old.matches()) {
            String rest = old.group(3) == null ? "" : old.group(3);
            String number = old.group(2).isEmpty() ? "1" : old.group(2);
            return switch (old.group(1)) {
                case "db" -> rest.matches("-(timeout|include|exclude)") ? name : "pg" + number + rest;
                case "backup" -> rest.equals("-standby") ? name : "repo1-host" + (rest.equals("-host") ? "" : rest);
                default -> "repo1-" + name;
            };
        }
        return name.replaceFirst("^(repo|pg)-", "$11-").replaceFirst("-s3-verify-(ssl|tls)$", "-storage-verify-tls");
    }

    private void translate(Map<String, Stanza> stanzas) {
        stanzas.forEach((name, stanza) -> clusters.put(name, stanza.ofBackups()));
        requireSamePlaces();
        Map<String, List<String>> repositories = new LinkedHashMap<>();
        clusters.forEach((name, settings) -> repositories.put(name, repositories(settings)));
        stanzas.forEach((name, stanza) -> {
            SettingList settings = Objects.requireNonNull(clusters.get(name));
            SettingList expire = stanza.of("expire");
            Optional<ToolSetting> expiry = settings.take("expire-auto");
            expiry.ifPresent(target::used);
            Optional<ToolSetting> byHand = expiry.filter(one -> !one.isYes());
            byHand.ifPresent(one -> target.remark(
                    one,
                    "leaves the expiry to you, but Tidemark expires after each backup: so no rule was set, and nothing is"
                            + " deleted until you set cluster.<name>.retention"));
            for (String repository : repositories.getOrDefault(name, List.of())) {
                PgBackRestRepository translation =
                        new PgBackRestRepository(repository, configuration, settings, target);
                translation.translate();
                KeptHistory.Rule rule = translation.retention(expire);
                target.history().add(name, repository, byHand.isPresent() ? KeptHistory.Rule.EVERYTHING : rule);
            }
            server(name, settings);
            exclusions(name, settings);
            stanza.ofOtherCommands().stream()
                    .filter(one -> !one.name().matches("repo[0-9]+-retention-full.*") && !settings.had(one))
                    .forEach(one -> PgBackRestAdvice.leftOver(one, target));
        });
        target.setForAll(
                "backup.checkpoint",
                each(settings ->
                        settings.take("start-fast").filter(ToolSetting::isYes).map(fast -> fast.with("fast"))));
        target.setForAll(
                "backup.archive-timeout",
                each(settings -> settings.take("archive-timeout").map(timeout -> timeout.with(time(timeout.value())))));
        target.setForAll("compression.level", each(this::compression));
        clusters.values().forEach(settings -> settings.rest().forEach(one -> PgBackRestAdvice.leftOver(one, target)));
    }

    private List<Optional<ToolSetting>> each(Function<SettingList, Optional<ToolSetting>> value) {
        return clusters.values().stream().map(value).toList();
    }

    /** All clusters of one configuration share its repositories. No cluster may end up in the bucket of another one. */
    private void requireSamePlaces() {
        String first = clusters.keySet().iterator().next();
        Map<String, String> expected = places(Objects.requireNonNull(clusters.get(first)));
        clusters.forEach((name, settings) -> {
            Map<String, String> own = places(settings);
            TreeSet<String> different = new TreeSet<>(own.keySet());
            different.addAll(expected.keySet());
            different.removeIf(setting -> Objects.equals(own.get(setting), expected.get(setting)));
            if (!different.isEmpty()) {
                throw new UsageError(
                        "the stanzas " + first + " and " + name + " have different repositories ("
                                + KeyLikeText.hidden(different.first())
                                + "), but all clusters of one configuration of Tidemark share theirs",
                        "import each stanza into a file of its own: --cluster " + first + " --out /etc/tidemark/"
                                + first + "/tidemark.yaml");
            }
        });
    }

    private static Map<String, String> places(SettingList settings) {
        Map<String, String> places = new LinkedHashMap<>();
        settings.rest().stream()
                .filter(one -> one.name().startsWith("repo")
                        && !NOT_OF_A_PLACE.matcher(one.name()).matches())
                .forEach(one -> places.put(one.name(), one.value()));
        return places;
    }

    /** Adds the unit: without one, pgBackRest means seconds. */
    private static String time(String value) {
        return value.matches("[0-9]+") ? value + "s" : value;
    }

    private Optional<ToolSetting> compression(SettingList settings) {
        Optional<ToolSetting> type = settings.take("compress-type");
        Optional<ToolSetting> level = settings.take("compress-level");
        if (type.filter(one -> one.value().equals("zst")).isPresent()) {
            type.ifPresent(target::used);
            return level;
        }
        type.ifPresent(target::unneeded);
        level.ifPresent(target::unneeded);
        return Optional.empty();
    }

    private void server(String name, SettingList settings) {
        settings.take("stanza").ifPresent(target::used);
        Optional<ToolSetting> host = settings.take("pg1-host");
        host.ifPresent(
                one -> target.remark(
                        one,
                        "is for a host that collects WAL and backups from others: run Tidemark on each server instead, with this configuration"));
        settings.take("pg1-path").ifPresent(path -> target.set("cluster." + name + ".data-directory", path));
        Map<String, Optional<ToolSetting>> words = new LinkedHashMap<>();
        words.put("host", settings.take("pg1-socket-path"));
        words.put("port", settings.take("pg1-port"));
        words.put("user", settings.take("pg1-user"));
        words.put("dbname", settings.take("pg1-database"));
        MigratedConnection.set(name, words, target);
        settings.take("backup-standby")
                .filter(one -> !one.value().equals("n"))
                .ifPresent(one -> target.set("cluster." + name + ".backup.prefer", one, "standby"));
    }

    /** A variable separates its paths by colons. */
    private void exclusions(String name, SettingList settings) {
        int number = 0;
        for (ToolSetting one : settings.takeAll("exclude")) {
            for (String path : one.original().startsWith("PGBACKREST_")
                    ? one.value().split(":", -1)
                    : new String[] {one.value()}) {
                if (!path.isEmpty() && target.set("cluster." + name + ".backup.exclude." + number, one, path)) {
                    number++;
                }
            }
        }
    }

    /** Returns the names of the repositories that a stanza uses. */
    private static List<String> repositories(SettingList settings) {
        TreeSet<Integer> numbers = new TreeSet<>();
        for (ToolSetting one : settings.rest()) {
            Matcher name = NUMBERED.matcher(one.name());
            if (name.matches() && name.group(1).equals("repo") && name.group(2).length() < 4) {
                numbers.add(Integer.parseInt(name.group(2)));
            }
        }
        return numbers.isEmpty()
                ? List.of("repo1")
                : numbers.stream().map(number -> "repo" + number).toList();
    }
}
