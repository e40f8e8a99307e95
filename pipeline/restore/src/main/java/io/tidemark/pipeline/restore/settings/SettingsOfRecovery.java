package io.tidemark.pipeline.restore.settings;

import io.tidemark.pipeline.restore.request.ServerSetting;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Marks the settings that only a recovery needs, because in {@code postgresql.auto.conf} they hide those of all other files.
 * Pure.
 *
 * @param settings all settings, with their marks
 * @param notes what the user should know
 */
public record SettingsOfRecovery(List<ServerSetting> settings, List<String> notes) {
    /** Crash recovery needs none of these, so the server can start without them as soon as it is promoted. */
    static final Set<String> OF_RECOVERY = Set.of(
            "max_connections",
            "max_worker_processes",
            "max_wal_senders",
            "max_locks_per_transaction",
            "recovery_prefetch",
            "ignore_invalid_pages",
            "wal_keep_size");

    /** These are still needed after the promotion, and the server cannot tell for how long. */
    private static final Map<String, String> NEEDED_LONGER = Map.of(
            "max_prepared_transactions",
                    "the other files allow as many prepared transactions as pg_prepared_xacts shows",
            "wal_recycle", "checkpoints have removed the segments of the recovery from pg_wal");

    /**
     * @param overrides further lines that are taken out. They have a note of their own
     * @param autoConf the backup's {@code postgresql.auto.conf}. A line that it has too is the origin's, and stays
     */
    public static SettingsOfRecovery of(List<ServerSetting> planned, List<ServerSetting> overrides, String autoConf) {
        List<ServerSetting> passing = planned.stream()
                .filter(one -> OF_RECOVERY.contains(one.name()) && !AutoConf.has(autoConf, one))
                .distinct()
                .toList();
        List<String> notes = new ArrayList<>();
        if (!passing.isEmpty()) {
            notes.add("postgresql.auto.conf has these settings only until the server is promoted: "
                    + passing.stream().map(ServerSetting::line).collect(Collectors.joining(", "))
                    + ". From the next restart on, the server has the values of its configuration again");
        }
        planned.stream()
                .map(ServerSetting::name)
                .filter(NEEDED_LONGER::containsKey)
                .forEach(
                        name -> notes.add(name + " stays in postgresql.auto.conf, where it hides all other files. When "
                                + NEEDED_LONGER.get(name) + ", run: ALTER SYSTEM RESET " + name + ";"));
        return new SettingsOfRecovery(
                Stream.concat(
                                planned.stream(),
                                Stream.concat(overrides.stream(), passing.stream())
                                        .map(TemporaryUntil.PROMOTION::mark))
                        .toList(),
                notes);
    }
}
