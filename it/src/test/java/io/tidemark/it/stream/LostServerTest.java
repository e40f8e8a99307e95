package io.tidemark.it.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Effort;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.PlaintextSearch;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.cluster.WalReceiver;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.ScratchDirectory;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * A server is killed under load, and its directory is deleted. Each time it is restored in its place, and goes on with a new
 * timeline, which the receiver must follow. In every second round the receiver is killed too, as if it had run on the same host.
 */
@ExtendWith(TestEnvironment.Provided.class)
final class LostServerTest {
    private static final String SECRET = "plaintext-of-a-row";
    private static final int CLIENTS = 3;

    private final Cluster cluster;
    private final Random random = new Random(37_100);
    private final AtomicLong numbers = new AtomicLong();

    LostServerTest(TestEnvironment environment) {
        cluster = Cluster.of(environment);
        // A restore in place makes the data directory anew.
        environment.scratch().account().give(cluster.directory());
    }

    @AfterEach
    void cleanUp() {
        cluster.close();
    }

    @Test
    void synchronousReceiver_losesNoAcknowledgedCommit() throws Exception {
        lose(Map.of("synchronous_standby_names", "tidemark"), "--synchronous");
    }

    @Test
    void receiver_losesNothingThatItHasConfirmed() throws Exception {
        lose(Map.of());
    }

    @Test
    void restoreInPlace_keepsTheSettingsThatWereChangedAfterTheBackup() throws Exception {
        cluster.initRepositories();
        PostgresServer server = cluster.newServerWith(new Ledger(37_101));
        try (Connection session = server.connect()) {
            Cluster.execute(session, "ALTER SYSTEM SET work_mem = '9MB'");
            cluster.backup(server);
            Cluster.execute(session, "ALTER SYSTEM SET synchronous_standby_names = tidemark");
        }
        server.stop();

        cluster.run("restore", "--in-place");

        assertThat(server.dataDirectory().resolve("postgresql.auto.conf"))
                .content()
                .contains("synchronous_standby_names = 'tidemark'", "work_mem = '9MB'");
    }

    private void lose(Map<String, String> settings, String... options) throws Exception {
        cluster.initRepositories();
        PostgresServer server = cluster.newServer(settings, "--wal-segsize=1");
        server.start();
        WalReceiver receiver = WalReceiver.start(cluster, server, options);
        try (Connection session = server.connect()) {
            Cluster.execute(session, "CREATE TABLE acknowledged (id bigint PRIMARY KEY, filler text)");
        }
        cluster.backup(server);
        for (int round = 0; round < Effort.scaled(2, 20); round++) {
            Map<Long, Long> acknowledged = new ConcurrentHashMap<>();
            List<Thread> clients = load(server, acknowledged);
            Set<Long> confirmed = confirmedUnderLoad(server, acknowledged);
            // The kill comes at any moment between two pieces.
            LockSupport.parkNanos(random.nextInt(2000) * 1_000_000L);
            if (round % 2 == 1) {
                cluster.killProcesses(List.of("receive"));
            }
            Cluster.kill(server);
            for (Thread client : clients) {
                client.join();
            }
            long killed = Collections.max(acknowledged.values());
            requireNoPlaintext();
            ScratchDirectory.delete(server.dataDirectory());
            cluster.run("restore", "--in-place");
            server.start();
            Set<Long> lost = lost(server, acknowledged.keySet());
            System.out.printf(
                    Locale.ROOT,
                    "%s round %d: %d of %d acknowledged commits are lost, those of the last %d ms%n",
                    List.of(options),
                    round,
                    lost.size(),
                    acknowledged.size(),
                    lost.stream()
                            .mapToLong(id -> (killed - acknowledged.get(id)) / 1_000_000)
                            .max()
                            .orElse(0));
            assertThat(lost).noneMatch(settings.isEmpty() ? confirmed::contains : acknowledged::containsKey);
            if (round % 2 == 1) {
                receiver = WalReceiver.start(cluster, server, options);
            }
            WalReceiver.name(cluster, server);
        }
        receiver.close();
        cluster.run("verify");
    }

    /** @param acknowledged gets the time at which each commit has returned */
    private List<Thread> load(PostgresServer server, Map<Long, Long> acknowledged) {
        List<Thread> clients = new ArrayList<>();
        for (int i = 0; i < CLIENTS; i++) {
            clients.add(new Thread(
                    () -> {
                        try (Connection session = server.connect()) {
                            while (true) {
                                long id = numbers.incrementAndGet();
                                Cluster.execute(
                                        session,
                                        "INSERT INTO acknowledged VALUES (" + id + ", repeat('" + SECRET + "', 50))");
                                acknowledged.put(id, System.nanoTime());
                                LockSupport.parkNanos(5_000_000);
                            }
                        } catch (SQLException serverIsKilled) {
                            return;
                        }
                    },
                    "client"));
            clients.get(i).start();
        }
        return clients;
    }

    private static Set<Long> confirmedUnderLoad(PostgresServer server, Map<Long, Long> acknowledged)
            throws SQLException {
        Cluster.await(server, () -> acknowledged.size() > 200, "the clients write");
        Set<Long> confirmed = Set.copyOf(acknowledged.keySet());
        try (Connection session = server.connect()) {
            WalReceiver.awaitStored(session);
        }
        return confirmed;
    }

    private void requireNoPlaintext() throws IOException {
        if (cluster.isEncrypted()) {
            assertThat(PlaintextSearch.in(cluster.directory().resolve("data"), Pattern.compile(SECRET)))
                    .isEmpty();
        }
    }

    private static Set<Long> lost(PostgresServer server, Set<Long> acknowledged) throws SQLException {
        try (Connection session = server.connect()) {
            Cluster.awaitPromotion(session);
            Set<Long> lost = new HashSet<>(acknowledged);
            Cluster.texts(session, "SELECT id FROM acknowledged").forEach(id -> lost.remove(Long.valueOf(id)));
            return lost;
        }
    }
}
