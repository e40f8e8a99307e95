package io.tidemark.pipeline.check.host;

import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.postgres.startup.ServerConfiguration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds the target of a finished recovery that is still in the configuration. The server itself ignores it. But a standby that
 * is made from this server inherits it, and ends its recovery with an error.
 */
final class LeftTarget {
    private static final Set<String> TARGETS = Set.of(
            "recovery_target",
            "recovery_target_lsn",
            "recovery_target_name",
            "recovery_target_time",
            "recovery_target_timeline",
            "recovery_target_xid");

    /** Values that set no target. */
    private static final Set<String> HARMLESS = Set.of("", "latest", "current");

    private LeftTarget() {}

    /** @param configuration of a server that is neither a standby nor in recovery */
    static List<Finding> judged(String probe, ServerConfiguration configuration) {
        Map<String, ServerConfiguration.Entry> last = new LinkedHashMap<>();
        configuration.entries().stream()
                .filter(entry -> TARGETS.contains(entry.name()))
                .forEach(entry -> last.put(entry.name(), entry));
        last.values().removeIf(entry -> HARMLESS.contains(entry.value()));
        if (last.isEmpty()) {
            return List.of();
        }
        ServerConfiguration.Entry first = last.values().iterator().next();
        return List.of(Finding.warning(
                probe,
                first.where() + ": the target of a recovery that has ended is still set ("
                        + String.join(", ", last.keySet())
                        + "): a standby that is made from this server will not start",
                first.where().contains("postgresql.auto.conf")
                        ? "in psql: "
                                + last.keySet().stream()
                                        .map(name -> "ALTER SYSTEM RESET " + name + ";")
                                        .collect(Collectors.joining(" "))
                        : "remove these lines"));
    }
}
