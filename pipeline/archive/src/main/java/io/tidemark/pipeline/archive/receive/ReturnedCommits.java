package io.tidemark.pipeline.archive.receive;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.postgres.PostgresConnection;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds a position before which no commit waits for a standby, for a role that may not see the positions of standbys. A transaction stays
 * visible while its commit waits. So a position is passed once all transactions have ended that ran just after it was written.
 */
final class ReturnedCommits {
    /** A long transaction must not hold the slot back. By default, the server gives up a silent standby after this time too. */
    private static final Duration LONGEST_WAIT = Duration.ofMinutes(1);

    private static final String RUNNING = """
        SELECT backend_xid FROM pg_catalog.pg_stat_activity WHERE backend_xid IS NOT NULL
        UNION ALL SELECT transaction FROM pg_catalog.pg_prepared_xacts""";

    private final Set<String> awaited = new HashSet<>();
    private Lsn passed = Lsn.INVALID;
    private Lsn next = Lsn.INVALID;
    private long since;

    /** @param received what the server has sent before this call */
    Lsn position(PostgresConnection connection, Lsn received, long nanos) {
        Set<String> running = await(connection.query(RUNNING)).rows().stream()
                .map(row -> String.valueOf(row.text(0)))
                .collect(Collectors.toSet());
        awaited.retainAll(running);
        if (awaited.isEmpty() || nanos - since >= LONGEST_WAIT.toNanos()) {
            passed = next;
            next = received;
            since = nanos;
            awaited.addAll(running);
        }
        return passed;
    }
}
