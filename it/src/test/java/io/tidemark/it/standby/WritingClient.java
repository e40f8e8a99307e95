package io.tidemark.it.standby;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;

/** An application that inserts rows at whichever node accepts them, and remembers those that were acknowledged. */
final class WritingClient implements AutoCloseable {
    private final Map<Integer, String> acknowledged = new ConcurrentHashMap<>();
    private final Thread thread;
    private volatile boolean closed;
    private volatile String lastNode = "";
    private int next;

    WritingClient(PatroniNodes nodes, List<String> names) {
        thread = new Thread(
                () -> {
                    while (!closed) {
                        names.forEach(name -> writeTo(nodes, name));
                    }
                },
                "writing-client");
        thread.setDaemon(true);
        thread.start();
    }

    private void writeTo(PatroniNodes nodes, String node) {
        try (Connection session = nodes.connect(node)) {
            while (!closed
                    && Cluster.text(session, "SELECT pg_is_in_recovery()").equals("f")) {
                Cluster.execute(session, "INSERT INTO written VALUES (" + ++next + ")");
                acknowledged.put(next, node);
                lastNode = node;
                LockSupport.parkNanos(20_000_000);
            }
        } catch (SQLException down) {
            // The next node is tried.
        }
        LockSupport.parkNanos(100_000_000);
    }

    /** Returns the node that has acknowledged the last row. */
    String leader() {
        return lastNode;
    }

    /** Fails unless this server has all rows that were acknowledged so far. Returns their number. */
    int requireAllIn(Connection session) throws SQLException {
        Map<Integer, String> missing = new TreeMap<>(acknowledged);
        int rows = missing.size();
        Cluster.texts(session, "SELECT id FROM written").forEach(id -> missing.remove(Integer.valueOf(id)));
        assertThat(missing).as("rows that were acknowledged, with their nodes").isEmpty();
        return rows;
    }

    @Override
    public void close() throws InterruptedException {
        closed = true;
        thread.join(10_000);
    }
}
