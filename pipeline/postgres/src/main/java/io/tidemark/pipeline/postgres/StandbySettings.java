package io.tidemark.pipeline.postgres;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.tidemark.pipeline.postgres.wal.rmgr.XlogData;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Settings that a recovering server needs at least as high as the server that wrote the WAL. If they are lower, a server that
 * already answers queries pauses its recovery; any other one stops. Source: PostgreSQL 17, {@code CheckRequiredParameterValues}
 * (xlogrecovery.c).
 */
public record StandbySettings(
        int maxConnections,
        int maxWorkerProcesses,
        int maxWalSenders,
        int maxPreparedTransactions,
        int maxLocksPerTransaction) {
    /** Lower than all values that a server can have. */
    public static final StandbySettings NONE = new StandbySettings(0, 0, 0, 0, 0);

    public static StandbySettings of(XlogData.ParameterChange change) {
        return new StandbySettings(
                change.maxConnections(),
                change.maxWorkerProcesses(),
                change.maxWalSenders(),
                change.maxPreparedTransactions(),
                change.maxLocksPerTransaction());
    }

    /** Returns the higher value of each setting. */
    public StandbySettings or(StandbySettings other) {
        return new StandbySettings(
                Math.max(maxConnections, other.maxConnections),
                Math.max(maxWorkerProcesses, other.maxWorkerProcesses),
                Math.max(maxWalSenders, other.maxWalSenders),
                Math.max(maxPreparedTransactions, other.maxPreparedTransactions),
                Math.max(maxLocksPerTransaction, other.maxLocksPerTransaction));
    }

    /** Returns the values by their names in {@code postgresql.conf}. */
    public Map<String, Integer> byName() {
        Map<String, Integer> settings = new LinkedHashMap<>();
        settings.put("max_connections", maxConnections);
        settings.put("max_worker_processes", maxWorkerProcesses);
        settings.put("max_wal_senders", maxWalSenders);
        settings.put("max_prepared_transactions", maxPreparedTransactions);
        settings.put("max_locks_per_transaction", maxLocksPerTransaction);
        return settings;
    }

    public JsonObject json() {
        JsonObject json = new JsonObject();
        byName().forEach(json::addProperty);
        return json;
    }

    /** Reads the output of {@link #json}. Missing settings count as zero. Empty if the element is not an object. */
    public static Optional<StandbySettings> parse(@Nullable JsonElement json) {
        if (!(json instanceof JsonObject settings)) {
            return Optional.empty();
        }
        try {
            return Optional.of(new StandbySettings(
                    number(settings, "max_connections"),
                    number(settings, "max_worker_processes"),
                    number(settings, "max_wal_senders"),
                    number(settings, "max_prepared_transactions"),
                    number(settings, "max_locks_per_transaction")));
        } catch (NumberFormatException | IllegalStateException | UnsupportedOperationException e) {
            return Optional.empty();
        }
    }

    private static int number(JsonObject settings, String name) {
        JsonElement value = settings.get(name);
        return value == null ? 0 : value.getAsInt();
    }
}
