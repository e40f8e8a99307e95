package io.tidemark.pipeline.archive.receive;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitCleanUp;
import static io.tidemark.pipeline.base.control.Await.awaitDone;

import io.tidemark.crypto.CryptoException;
import io.tidemark.pipeline.base.config.ReceiveRules;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.postgres.ConnectionSettings;
import io.tidemark.pipeline.postgres.PostgresClient;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.SessionMode;
import io.tidemark.pipeline.postgres.Standbys;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.stage.Compress;
import io.tidemark.sinks.StoreException;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Streams a cluster's WAL for as long as it runs. After every failure it asks the hosts again, so it follows restarts and
 * promotions. It keeps nothing on its own host, and may be killed at any moment.
 */
public final class Receiver {
    private static final Duration SHORT_PAUSE = Duration.ofMillis(500);
    private static final Duration LONG_PAUSE = Duration.ofSeconds(5);

    /** A failover takes about so many rounds, and commits may be waiting meanwhile. */
    private static final int QUICK_ROUNDS = 60;

    private static final Duration CLOSING = Duration.ofSeconds(5);

    private final ReceiveRules rules;
    private final Supplier<ConnectionSettings> connection;
    private final List<Mono<Repository>> repositories;
    private final PostgresClient client;
    private final Tools tools;

    /** What was reported last. An outage is reported once, and not in every round. */
    private String reported = "";

    private int rounds;
    private boolean hasStreamed;

    /**
     * What a receiver needs of the process.
     *
     * @param tool the name of this program, for the facts of objects
     */
    public record Tools(
            Clock clock, Scheduler timer, Compress compress, String tool, EventLog events, Heartbeat heartbeat) {}

    /** What a receiver does if it cannot begin, and waiting would not help. */
    public enum Refusal {
        ENDS_IT,
        IS_REPORTED
    }

    /**
     * @param connection asked in each round, because certificates may be renewed; may read files
     * @param repositories each opens a required repository
     */
    public Receiver(
            ReceiveRules rules,
            Supplier<ConnectionSettings> connection,
            List<Mono<Repository>> repositories,
            PostgresClient client,
            Tools tools) {
        this.rules = rules;
        this.connection = connection;
        this.repositories = List.copyOf(repositories);
        this.client = client;
        this.tools = tools;
    }

    /** Runs until its thread is interrupted. */
    public void run(Refusal refusal) {
        for (boolean isFirst = true; ; isFirst = false) {
            List<RuntimeException> failures = new ArrayList<>();
            int hosts = round(failures);
            if (isFirst
                    && refusal == Refusal.ENDS_IT
                    && !hasStreamed
                    && failures.size() >= hosts
                    && failures.stream().allMatch(Receiver::needsAPerson)) {
                throw failures.get(0);
            }
            report(failures);
            if (failures.stream().allMatch(Receiver::isAnOutage)) {
                tools.heartbeat().resume();
            } else {
                tools.heartbeat().suspend();
            }
            awaitDone(Mono.delay(rounds++ < QUICK_ROUNDS ? SHORT_PAUSE : LONG_PAUSE, tools.timer()));
        }
    }

    /** Asks the hosts in turn, and streams from the first one that is fit. Returns how many hosts there are. */
    private int round(List<RuntimeException> failures) {
        List<ConnectionSettings> hosts = new ArrayList<>();
        attempt(failures, () -> {
            ConnectionSettings all = connection.get();
            all.hosts().forEach(host -> hosts.add(all.forReceiver(host, rules.slot())));
        });
        for (ConnectionSettings host : hosts) {
            attempt(failures, () -> streamFrom(host));
            if (rounds == 0 && hasStreamed) {
                break;
            }
        }
        return hosts.size();
    }

    private void attempt(List<RuntimeException> failures, Runnable steps) {
        tools.heartbeat().nextStepWithin(Heartbeat.WHILE_CONNECTING);
        try {
            steps.run();
        } catch (TidemarkException | StoreException | CryptoException failure) {
            failures.add(failure);
        }
    }

    /** Returns at once for a standby. */
    private void streamFrom(ConnectionSettings host) {
        PostgresConnection server = await(client.connect(host, SessionMode.STREAMING));
        try {
            if (!Primary.isStandby(server)) {
                streamFrom(server, host.forReceiver(host.hosts().get(0), Standbys.WATCHER + rules.slot()));
            }
        } finally {
            awaitCleanUp(CLOSING, server.close());
        }
    }

    private void streamFrom(PostgresConnection server, ConnectionSettings watcher) {
        try (Targets targets = Targets.open(repositories);
                StandbyWatch standbys = new StandbyWatch(mode -> client.connect(watcher, mode), rules, tools)) {
            StreamSession session =
                    new StreamSession(Primary.of(server, targets, tools), targets, standbys, rules, tools);
            try {
                session.run();
            } finally {
                if (session.hasBegun()) {
                    hasStreamed = true;
                    rounds = 0;
                    reported = "";
                }
            }
        }
    }

    /** A server that is down or starting, and a store that does not answer, may come back by themselves. */
    private static boolean needsAPerson(RuntimeException failure) {
        if (failure instanceof PostgresFailed refused) {
            // Class 28 is a refused login, and 42501 a missing privilege. Source: PostgreSQL 17, Appendix A.
            return refused.sqlState()
                    .filter(state -> state.startsWith("28") || state.equals("42501"))
                    .isPresent();
        }
        return !(failure instanceof StoreException store && store.isTransient()
                || failure instanceof TidemarkException ours && ours.isTransient());
    }

    /** Whether a server or a store is away. Classes 08 and 57 are a lost connection, and a server that starts or stops. */
    static boolean isAnOutage(RuntimeException failure) {
        return failure instanceof PostgresFailed refused
                ? refused.sqlState()
                        .map(state -> state.startsWith("08") || state.startsWith("57"))
                        .orElse(true)
                : !needsAPerson(failure);
    }

    private void report(List<RuntimeException> failures) {
        String why = failures.stream()
                .map(failure -> SystemWords.of(failure)
                        + (failure instanceof TidemarkException ours
                                ? ours.hint().map(hint -> " (" + hint + ")").orElse("")
                                : ""))
                .collect(Collectors.joining("; "));
        // Positions in the messages change from round to round.
        String kind = "why: " + why.replaceAll("[0-9A-Fa-f]+/[0-9A-Fa-f-]+", "");
        if (!kind.equals(reported)) {
            reported = kind;
            tools.events()
                    .report(
                            failures.isEmpty()
                                    ? Event.of(ReceiveEvent.NO_PRIMARY)
                                    : Event.of(ReceiveEvent.INTERRUPTED).with("why", why));
        }
    }
}
