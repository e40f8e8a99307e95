package io.tidemark.pipeline.check.replication;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.pipeline.base.config.Concern;
import io.tidemark.pipeline.base.config.ReceiveRules;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Probe;
import io.tidemark.pipeline.check.probe.ProbeReport;
import io.tidemark.pipeline.check.probe.ServerState;
import io.tidemark.pipeline.check.server.ServerAccess;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.SessionMode;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Warns of replication slots that can fill pg_wal, and checks that the receiver of WAL is connected. It says nothing about a server
 * without slots, unless a receiver is configured.
 */
public record SlotProbe(ServerAccess access, Mono<ServerState> server, ReceiveRules receive) implements Probe {
    public static final String NAME = "slots";

    private static final String SLOTS = """
            SELECT slot_name, active, wal_status,
                   greatest(0, CASE WHEN pg_catalog.pg_is_in_recovery() THEN pg_catalog.pg_last_wal_replay_lsn()
                                    ELSE pg_catalog.pg_current_wal_lsn() END - restart_lsn)::bigint AS retained
            FROM pg_catalog.pg_replication_slots WHERE NOT temporary ORDER BY slot_name""";

    /** @param isLost whether the server has invalidated the slot, for any reason */
    record Slot(String name, boolean isActive, boolean isLost, long retainedBytes) {}

    @Override
    public void examine(ProbeReport report) {
        Probe.known(server)
                .ifPresent(state -> access.with(
                        SessionMode.SQL,
                        connection -> judged(state, receive, slots(connection)).forEach(report::add)));
    }

    static List<Slot> slots(PostgresConnection connection) {
        return await(connection.query(SLOTS)).rows().stream()
                .map(row -> new Slot(
                        String.valueOf(row.text("slot_name")),
                        "t".equals(row.text("active")),
                        "lost".equals(row.text("wal_status")),
                        Long.parseLong(String.valueOf(row.text("retained")))))
                .toList();
    }

    static List<Finding> judged(ServerState state, ReceiveRules receive, List<Slot> slots) {
        List<Finding> findings = new ArrayList<>();
        Slot ours = slots.stream()
                .filter(slot -> slot.name().equals(receive.slot()))
                .findFirst()
                .orElse(null);
        boolean isExpected =
                ours != null || receive.runner() == ReceiveRules.Runner.SERVICE || receive.connection() != null;
        if (isExpected && !state.isStandby()) {
            findings.add(ofReceiver(receive, ours).about(Concern.RECEIVER_STOPPED, ""));
        }
        if (state.number("max_slot_wal_keep_size").orElse(0) < 0) {
            long usual = state.number("max_wal_size").orElse(0) << 20;
            slots.stream()
                    .filter(slot -> slot.equals(ours) || !slot.isLost() && slot.retainedBytes() > usual)
                    .map(slot -> unlimited(slot).about(Concern.SLOT_FILLS_WAL, ""))
                    .forEach(findings::add);
        }
        return findings;
    }

    private static Finding ofReceiver(ReceiveRules receive, @Nullable Slot slot) {
        if (slot != null && slot.isActive() && !slot.isLost()) {
            return Finding.ok(
                    NAME,
                    "WAL is streamed through slot \"" + slot.name() + "\", which is " + slot.retainedBytes()
                            + " bytes behind");
        }
        return Finding.warning(
                NAME,
                "no receiver streams WAL through slot \"" + receive.slot()
                        + "\", so a lost server would cost the commits of its last segment",
                (receive.runner() == ReceiveRules.Runner.SERVICE
                                ? "start the service, and read its log"
                                : "start `tidemark receive`, and read its log; the service streams only with cluster.<name>.receive.in-daemon")
                        + (slot != null && slot.isLost()
                                ? ". The server has invalidated the slot, and the receiver creates it anew"
                                : "")
                        + (slot == null
                                ? ""
                                : ". If you have stopped streaming for good: SELECT pg_catalog.pg_drop_replication_slot('"
                                        + slot.name() + "');"));
    }

    private static Finding unlimited(Slot slot) {
        return Finding.warning(
                NAME,
                "slot \"" + slot.name() + "\" can fill pg_wal: it keeps " + (slot.retainedBytes() >> 20)
                        + " MiB of WAL now, and has no limit",
                "choose a size that the disk has room for: ALTER SYSTEM SET max_slot_wal_keep_size = '10GB'; SELECT pg_catalog.pg_reload_conf();");
    }
}
