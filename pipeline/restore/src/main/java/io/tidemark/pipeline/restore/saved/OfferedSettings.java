package io.tidemark.pipeline.restore.saved;

import io.tidemark.pipeline.base.config.CronExpression;
import io.tidemark.pipeline.base.config.Settings;
import io.tidemark.pipeline.base.config.declaration.Setting;
import io.tidemark.pipeline.base.config.reading.ConfigurationDraft;
import io.tidemark.pipeline.repository.catalog.heads.SavedSettings;
import java.time.Duration;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Sorts the settings that a backup has saved. Any node of the cluster can have forged them, so they never replace what the user has
 * given, and only numbers, times and choices count as harmless. Does no I/O.
 */
public final class OfferedSettings {
    /** Other characters could end a key in the YAML that is written. */
    private static final Pattern KEY = Pattern.compile("[A-Za-z0-9_-]+(\\.[A-Za-z0-9_-]+)*");

    /** These describe the lost host, or are chosen elsewhere. */
    private static final Pattern NEVER = Pattern.compile(
            "default-cluster|keys\\.recovery-.*|keys\\.recipients\\..*|cluster\\.[^.]+\\.(root|data-directory|connection)");

    private static final Pattern PLACE =
            Pattern.compile("repository\\..+\\.(directory|bucket|container|account|prefix|endpoint|host|path)");

    /** The settings of a repository that say neither where it is nor who logs in. */
    private static final Pattern OF_ANY_PLACE = Pattern.compile(
            "repository\\.[^.]+\\.(required|retention\\..*|[^.]+\\.("
                    + "storage-class|access-tier|encryption|kms-key|object-lock\\..*|checksum|conditional-writes|single-writer|part-size))");

    /** These have text as their value, which is only the name of something in the cluster or in the configuration. */
    private static final Pattern ONLY_A_NAME = Pattern.compile(
            "repository\\.[^.]+\\.s3\\.single-writer|cluster\\.[^.]+\\.("
                    + "node|backup\\.exclude\\..*|receive\\.slot|check\\.silence\\..*|rehearse\\.repositories\\..*|tde\\.providers\\..*)");

    private final Map<String, String> harmless = new LinkedHashMap<>();
    private final Map<String, String> sensitive = new LinkedHashMap<>();
    private final List<String> unusable = new ArrayList<>();

    /** @param settings what the user has set */
    public OfferedSettings(SavedSettings saved, String cluster, Map<String, String> settings) {
        Set<String> given = settings.keySet();
        Map<Map<String, String>, String> names = new HashMap<>();
        given.forEach(key -> names.put(placeOf(partOf(key), settings), partOf(key)));
        names.remove(Map.<String, String>of());
        saved.values().forEach((savedKey, value) -> {
            // The user may have given a repository another name than the lost host did.
            String part = partOf(savedKey);
            String key = names.getOrDefault(placeOf(part, saved.values()), part) + savedKey.substring(part.length());
            if (!isValid(key, value)) {
                unusable.add(key);
            } else if (isOffered(key, cluster, given)) {
                (isHarmless(key, value, given) ? harmless : sensitive).put(key, value);
            }
        });
    }

    /** Returns the settings that say where a repository is, without its name. Empty for other parts. */
    private static Map<String, String> placeOf(String part, Map<String, String> settings) {
        Map<String, String> place = new HashMap<>();
        settings.forEach((key, value) -> {
            if (key.startsWith(part + ".") && PLACE.matcher(key).matches()) {
                place.put(key.substring(part.length()), value.replaceFirst("/+$", ""));
            }
        });
        return place;
    }

    public static boolean isValid(String key, String value) {
        return KEY.matcher(key).matches()
                && Settings.of(Setting.split(key)).isPresent()
                && new ConfigurationDraft().setLines(key, value).isEmpty();
    }

    private static boolean isOffered(String key, String cluster, Set<String> given) {
        if (NEVER.matcher(key).matches()
                || key.startsWith("cluster.") && !isIn(key, "cluster." + cluster)
                || given.contains(key)) {
            return false;
        }
        return !hasAnyOf(given, partOf(key)) || OF_ANY_PLACE.matcher(key).matches();
    }

    private static boolean isHarmless(String key, String value, Set<String> given) {
        if (isServer(partOf(key)) && !hasAnyOf(given, partOf(key))) {
            return false;
        }
        Object parsed = parsed(key, value);
        return ONLY_A_NAME.matcher(key).matches()
                || Stream.of(
                                Duration.class,
                                Number.class,
                                Boolean.class,
                                Enum.class,
                                ZoneId.class,
                                CronExpression.class)
                        .anyMatch(type -> type.isInstance(parsed));
    }

    /** Returns the name of the settings that only make sense together with this one: a repository, a key provider, the proxy, or a list. */
    public static String partOf(String key) {
        return key.replaceFirst("^(repository\\.[^.]+|keys\\.provider\\.[^.]+|proxy)\\..*|\\.[0-9]+$", "$1");
    }

    /** Whether archiving cannot work without this part, once it is in the configuration. */
    public static boolean isServer(String part) {
        return part.startsWith("repository.") || part.startsWith("keys.provider.") || part.equals("proxy");
    }

    /** Whether a key is this setting, or one of this group. */
    public static boolean isIn(String key, String group) {
        return key.equals(group) || key.startsWith(group + ".");
    }

    public static boolean hasAnyOf(Collection<String> keys, String group) {
        return keys.stream().anyMatch(key -> isIn(key, group));
    }

    public Map<String, String> harmless() {
        return Collections.unmodifiableMap(harmless);
    }

    /** Returns programs, SQL, addresses and files, which need a confirmation of their own. */
    public Map<String, String> sensitive() {
        return Collections.unmodifiableMap(sensitive);
    }

    /** Returns the keys of settings that this version does not know, or whose values it refuses. */
    public List<String> unusable() {
        return List.copyOf(unusable);
    }

    /** Returns the value of a valid setting. */
    public static Object parsed(String key, String value) {
        return Settings.of(Setting.split(key)).orElseThrow().type().parse(value).orElseThrow();
    }
}
