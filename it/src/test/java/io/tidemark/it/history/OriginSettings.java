package io.tidemark.it.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The rule that a restore changes no setting of the origin unless its output names it, or it is a guard of a copy, or leads to the recovery
 * target. The files are compared, so a line that repeats a default counts too: it would hide what the user writes later.
 */
final class OriginSettings {
    private static final Pattern LABEL = Pattern.compile("[0-9]{8}T[0-9]{6}Z-[0-9a-f]{6}");
    private static final Pattern BACKUP = Pattern.compile("(?m)^backup +(" + LABEL + ")");
    private static final Pattern LINE = Pattern.compile("(?m)^ *([A-Za-z_.]+) *= *('(?:[^'\\n]|'')*'|[^\\s#]+)");

    private static final Pattern OF_TARGET =
            Pattern.compile("restore_command|recovery_end_command|recovery_target.*|tidemark_until_.*");

    /** The guards that docs/recover/copies.md describes. */
    private static final Set<String> GUARDS = Set.of(
            "allow_in_place_tablespaces",
            "archive_cleanup_command",
            "archive_command",
            "archive_library",
            "archive_mode",
            "cron.launch_active_jobs",
            "max_logical_replication_workers",
            "primary_conninfo",
            "primary_slot_name",
            "recovery_min_apply_delay",
            "synchronous_standby_names",
            "timescaledb.max_background_workers");

    /** The settings in {@code postgresql.conf} and in {@code postgresql.auto.conf}. */
    private record Written(Map<String, String> main, Map<String, String> automatic) {
        static Written in(Path data) throws IOException {
            return new Written(read(data.resolve("postgresql.conf")), read(data.resolve("postgresql.auto.conf")));
        }

        private static Map<String, String> read(Path file) throws IOException {
            Map<String, String> settings = new TreeMap<>();
            LINE.matcher(Files.exists(file) ? Files.readString(file) : "")
                    .results()
                    .forEach(line -> settings.put(line.group(1), line.group(2).replaceAll("^'|'$", "")));
            return settings;
        }

        String value(String name) {
            return automatic.getOrDefault(name, main.getOrDefault(name, "not set"));
        }
    }

    private final Map<String, Written> byBackup = new ConcurrentHashMap<>();
    private Written today = new Written(Map.of(), Map.of());

    /** Notes the settings of the server that has just been backed up. */
    void backedUp(String label, Path data) {
        try {
            byBackup.put(label, Written.in(data));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Does the same for the backups that a command names for the first time. */
    void noteNewBackups(String output, Path data) {
        LABEL.matcher(output)
                .results()
                .map(MatchResult::group)
                .filter(label -> !byBackup.containsKey(label))
                .forEach(label -> backedUp(label, data));
    }

    /**
     * Notes the settings of a cluster that a restore is about to replace. They count in place of the backup's. If its directory is lost, the
     * newest ones are those of the cluster that the last restore has renamed.
     */
    void noteTodays(Path data) throws IOException {
        try (Stream<Path> siblings = Files.list(data.getParent())) {
            today = Written.in(siblings.filter(
                            one -> Files.notExists(data) && one.toString().startsWith(data + ".old-"))
                    .max(Comparator.naturalOrder())
                    .orElse(data));
        }
    }

    /** @param words the options of the restore that has written this directory */
    void requireKept(Path data, List<String> words, String output, Layout layout) throws IOException {
        // If a second repository takes over, the last plan counts.
        String label = BACKUP.matcher(output)
                .results()
                .reduce((earlier, later) -> later)
                .orElseThrow()
                .group(1);
        assertThat(byBackup).as("the backups whose settings are known").containsKey(label);
        Written ofBackup = byBackup.get(label);
        Written origin = output.contains("the cluster keeps ") ? today : ofBackup;
        Written found = Written.in(data);
        // A linked postgresql.conf is not in the backup. It stays on the host, or the output says that a copy lacks it.
        Written restored = layout.linkedConfiguration() ? new Written(origin.main(), found.automatic()) : found;
        boolean isCopy = Stream.of("--in-place", "--same-cluster", "--standby", "--take-over")
                .noneMatch(words::contains);
        List<String> differences = Stream.of(origin.main(), origin.automatic(), restored.main(), restored.automatic())
                .flatMap(settings -> settings.keySet().stream())
                .distinct()
                .filter(name -> !origin.value(name).equals(restored.value(name)))
                .filter(name ->
                        !Pattern.compile("\\b" + name + "\\b").matcher(output).find())
                .filter(name -> !OF_TARGET.matcher(name).matches() && !(isCopy && GUARDS.contains(name)))
                // The guards follow the role that was asked for.
                .filter(name -> !(GUARDS.contains(name) && ofBackup.value(name).equals(restored.value(name))))
                .filter(name -> !isAsked(name, words) && !endsWithRecovery(name, origin, restored))
                .map(name -> name + ": " + origin.value(name) + " -> " + restored.value(name))
                .toList();
        assertThat(differences)
                .as("the settings that differ from the origin's without a word")
                .isEmpty();
    }

    /** The origin runs without fsync, and the power fails after a filling too. The filling takes out only its own line, which says "on". */
    static void keepFsync(Path data) throws IOException {
        Files.writeString(
                data.resolve("postgresql.auto.conf"),
                "fsync = 'true'\n",
                StandardOpenOption.APPEND,
                StandardOpenOption.SYNC);
    }

    private static boolean isAsked(String name, List<String> words) {
        return name.equals("primary_conninfo") && words.contains("--primary");
    }

    /** Only a recovery runs this command. It is switched off on the way to the target, and the origin had none. */
    private static boolean endsWithRecovery(String name, Written origin, Written restored) {
        return name.equals("archive_cleanup_command")
                && Set.of("", "not set").containsAll(List.of(origin.value(name), restored.value(name)))
                && (restored.value(name).equals("not set")
                        || restored.value("tidemark_until_promotion." + name).isEmpty());
    }
}
