package io.tidemark.pipeline.archive.receive;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitCleanUp;
import static io.tidemark.pipeline.base.control.Await.within;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.base.config.ReceiveRules;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventKind;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.SessionMode;
import io.tidemark.pipeline.postgres.Standbys;
import io.tidemark.pipeline.postgres.SynchronousStandbys;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Follows synchronous_standby_names and the other standbys, and decides the {@link CommitRole}. A stream cannot ask questions, so this has a
 * session of its own. A failure of that session never ends the stream. For one thread.
 */
final class StandbyWatch implements AutoCloseable {
    private static final Duration WHILE_COMMITS_MAY_WAIT = Duration.ofMillis(250);
    private static final Duration WHILE_QUIET = Duration.ofSeconds(2);
    private static final Duration WITHOUT_SQL = Duration.ofSeconds(10);
    private static final Duration PATIENCE = Duration.ofSeconds(5);
    /** A smart shutdown waits for all SQL sessions, and accepts no new ones. */
    private static final Duration SESSION_LIFE = Duration.ofSeconds(30);
    /** For so long after its last answer, the server is taken to have its standbys still. */
    private static final Duration MEMORY = Duration.ofMinutes(1);

    private final Function<SessionMode, Mono<PostgresConnection>> connect;
    private final ReceiveRules rules;
    private final Receiver.Tools tools;
    private final ReturnedCommits returned = new ReturnedCommits();

    private @Nullable PostgresConnection session;
    /** Why the last look has failed; null if it has not. */
    private @Nullable PostgresFailed failure;

    private @Nullable EventKind reported;
    private CommitRole role = CommitRole.NONE;
    private Lsn flushed = Lsn.INVALID;
    private Lsn applied = Lsn.INVALID;
    private long opened;
    private long looked;
    private long answered;

    StandbyWatch(Function<SessionMode, Mono<PostgresConnection>> connect, ReceiveRules rules, Receiver.Tools tools) {
        this.connect = connect;
        this.rules = rules;
        this.tools = tools;
    }

    /** Takes the first look. The setting alone decides if the server refuses the session. */
    void begin(SynchronousStandbys setting) {
        role = isSynchronous() ? CommitRole.CONFIRMS : alone(setting);
        look(Lsn.INVALID);
    }

    CommitRole role() {
        return role;
    }

    /** Returns how far the other standbys have confirmed commits, while the receiver yields. */
    Lsn flushed() {
        return flushed;
    }

    /** Does the same for commits with {@code synchronous_commit = remote_apply}. */
    Lsn applied() {
        return applied;
    }

    /** Returns the nanoseconds until the next look is due. */
    long untilDue(Lsn received) {
        if (isSynchronous()) {
            return Long.MAX_VALUE;
        }
        boolean mayWait = (role == CommitRole.YIELDS || role == CommitRole.RESERVE) && received.isAfter(flushed);
        Duration pause = isRefused() ? WITHOUT_SQL : mayWait && failure == null ? WHILE_COMMITS_MAY_WAIT : WHILE_QUIET;
        return looked + pause.toNanos() - nanos();
    }

    /** A standby may have returned, or the setting may have changed. Then a confirmation would release commits that the standby lacks. */
    void lookBeforeConfirming(Lsn received) {
        if (failure == null && role != CommitRole.YIELDS) {
            look(received);
        }
    }

    void look(Lsn received) {
        if (isSynchronous()) {
            return;
        }
        // Each refused login is a line in the server's log, so it is repeated only if the answer matters.
        if (!isRefused() || role != CommitRole.NONE) {
            failure = failureOf(() -> ask(received));
        }
        if (failure != null) {
            close();
            if (role == CommitRole.RESERVE || role == CommitRole.YIELDS && nanos() - answered >= MEMORY.toNanos()) {
                role = CommitRole.CONFIRMS;
            }
            if (role != CommitRole.YIELDS) {
                var unused = failureOf(this::askForTheSetting);
            }
        }
        looked = nanos();
        report();
    }

    private void ask(Lsn received) {
        PostgresConnection sql = session;
        if (sql == null || nanos() - opened >= SESSION_LIFE.toNanos()) {
            // Other receivers know this one by its session, so the old one ends after the new one has begun.
            sql = await(connect.apply(SessionMode.SQL));
            close();
            session = sql;
            opened = nanos();
        }
        Standbys standbys = await(Standbys.of(sql));
        answered = nanos();
        role = CommitRole.of(standbys, rules.slot());
        Optional<Lsn> seen = standbys.reachedWithout(rules.slot(), Standbys.Standby::flushed);
        if (seen.isPresent()) {
            flushed = seen.get();
            applied = standbys.reachedWithout(rules.slot(), Standbys.Standby::replayed)
                    .orElse(Lsn.INVALID);
        } else if (role == CommitRole.YIELDS) {
            flushed = returned.position(sql, received, nanos());
            applied = flushed;
        }
    }

    private void askForTheSetting() {
        PostgresConnection replication = await(connect.apply(SessionMode.REPLICATION));
        try {
            role = alone(SynchronousStandbys.parse(await(replication.show("synchronous_standby_names"))));
        } finally {
            end(replication);
        }
    }

    private CommitRole alone(SynchronousStandbys setting) {
        return CommitRole.of(new Standbys(setting, List.of()), rules.slot());
    }

    private static @Nullable PostgresFailed failureOf(Runnable steps) {
        try {
            boolean inTime = within(
                    PATIENCE,
                    () -> {
                        steps.run();
                        return true;
                    },
                    () -> false);
            return inTime ? null : new PostgresFailed("no answer within " + PATIENCE.toSeconds() + " s");
        } catch (PostgresFailed failed) {
            return failed;
        } catch (TidemarkException other) {
            return new PostgresFailed(SystemWords.of(other), other);
        }
    }

    /** Classes 53 and 57 are a lack of connections and a shutdown, which pass. Source: PostgreSQL 17, Appendix A. */
    private boolean isRefused() {
        return failure != null
                && failure.sqlState().filter(state -> !state.startsWith("5")).isPresent();
    }

    private void report() {
        EventKind kind = switch (role) {
            case NONE, RESERVE -> null;
            case YIELDS -> ReceiveEvent.YIELDING;
            case CONFIRMS -> failure == null ? ReceiveEvent.COMMITS_WAIT : ReceiveEvent.STANDBYS_UNKNOWN;
        };
        if (kind != null && !kind.equals(reported)) {
            Event event = Event.of(kind).with("slot", rules.slot());
            tools.events().report(failure == null ? event : event.with("why", SystemWords.of(failure)));
        }
        reported = kind;
    }

    private boolean isSynchronous() {
        return rules.commits() == ReceiveRules.Commits.WAIT;
    }

    private long nanos() {
        return tools.timer().now(TimeUnit.NANOSECONDS);
    }

    private void end(PostgresConnection connection) {
        awaitCleanUp(
                PATIENCE,
                connection.close().timeout(Duration.ofSeconds(1), tools.timer()).onErrorComplete());
    }

    @Override
    public void close() {
        if (session != null) {
            end(session);
            session = null;
        }
    }
}
