package io.tidemark.pipeline.archive.standby;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.QueryResult;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * What a standby says about itself. It has pg_tde's keys in memory, so it knows its positions while the KMS is away.
 *
 * @param received the end of the WAL that it has streamed or replayed
 * @param lastCommit the time of the last transaction that it has replayed since its start; null if there was none
 */
public record StandbyState(
        Request request,
        Lsn replayed,
        Lsn received,
        @Nullable Instant lastCommit) {
    public static final StandbyState UNKNOWN = new StandbyState(Request.UNKNOWN, Lsn.INVALID, Lsn.INVALID, null);

    private static final String POSITIONS = """
            SELECT coalesce(pg_catalog.pg_last_wal_replay_lsn(), '0/0'),
                   greatest(pg_catalog.pg_last_wal_receive_lsn(), pg_catalog.pg_last_wal_replay_lsn(), '0/0'),
                   extract(epoch FROM pg_catalog.pg_last_xact_replay_timestamp()) AS last_commit""";

    /** It changes nothing, and fails with {@link #PROMOTION_IS_ONGOING}. Source: PostgreSQL 15 to 19, xlogfuncs.c. */
    private static final String QUESTION =
            "SELECT pg_catalog.pg_wal_replay_resume() WHERE NOT pg_catalog.pg_is_wal_replay_paused()";

    private static final String PROMOTION_IS_ONGOING = "55000";

    /** Whether the server has taken a request for promotion. It removes the file {@code promote} at that moment. */
    public enum Request {
        NONE,
        TAKEN,
        UNKNOWN
    }

    /** Reads all but the request. */
    public static Mono<StandbyState> positions(PostgresConnection session) {
        return session.query(POSITIONS)
                .map(QueryResult::single)
                .map(row -> new StandbyState(
                        Request.UNKNOWN,
                        Lsn.parse(String.valueOf(row.text(0))),
                        Lsn.parse(String.valueOf(row.text(1))),
                        row.epoch("last_commit")));
    }

    /** Reads the request too. Use this only while the server waits for archive-get: otherwise it could end a pause that begins meanwhile. */
    public static Mono<StandbyState> ask(PostgresConnection session) {
        return positions(session)
                .flatMap(state -> session.query(QUESTION)
                        .thenReturn(Request.NONE)
                        .onErrorResume(
                                PostgresFailed.class,
                                refusal -> Mono.just(
                                        refusal.sqlState().equals(Optional.of(PROMOTION_IS_ONGOING))
                                                ? Request.TAKEN
                                                : Request.UNKNOWN))
                        .map(request -> new StandbyState(request, state.replayed, state.received, state.lastCommit)));
    }
}
