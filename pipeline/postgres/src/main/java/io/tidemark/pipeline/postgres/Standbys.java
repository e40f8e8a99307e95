package io.tidemark.pipeline.postgres;

import io.tidemark.crypto.postgres.Lsn;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * The standbys of a primary at one moment, and which of them could confirm commits in the place of a receiver of WAL. Source: PostgreSQL 17,
 * syncrep.c.
 *
 * @param candidates the standbys that the server can wait for, in the order in which it prefers them
 */
public record Standbys(SynchronousStandbys setting, List<Standby> candidates) {
    /** A receiver that is not synchronous has an SQL session whose application name is this text and its own name. */
    public static final String WATCHER = "receive ";

    /** A role without pg_read_all_stats sees the name of a standby, and nulls in the other columns. */
    private static final String QUERY = """
        SELECT pg_catalog.current_setting('synchronous_standby_names') AS names, r.application_name, r.flush_lsn, r.replay_lsn,
               EXISTS (SELECT FROM pg_catalog.pg_stat_get_activity(NULL) w
                       WHERE w.application_name = pg_catalog.left('%s' || r.application_name, 63)) AS yields
        FROM (SELECT) one LEFT JOIN pg_catalog.pg_stat_replication r
          ON r.state IN ('streaming', 'stopping') AND r.flush_lsn IS NOT NULL
             OR r.state IS NULL AND r.application_name NOT IN ('pg_basebackup', 'pg_receivewal', 'tidemark')
        ORDER BY r.sync_state = 'sync' DESC, r.pid""".replace("%s", WATCHER);

    /**
     * @param flushed null if the session's role may not see it
     * @param yields whether this is a receiver that would leave commits to others. Two of them must not rely on each other
     */
    public record Standby(
            String name, @Nullable Lsn flushed, @Nullable Lsn replayed, boolean yields) {}

    public Standbys {
        candidates = candidates.stream()
                .filter(one -> setting.includes(one.name()))
                .sorted(Comparator.comparingInt(one -> setting.place(one.name())))
                .toList();
    }

    /** Asks the server through an SQL session. */
    public static Mono<Standbys> of(PostgresConnection connection) {
        return connection
                .query(QUERY)
                .map(result -> new Standbys(
                        SynchronousStandbys.parse(
                                String.valueOf(result.rows().get(0).text("names"))),
                        result.rows().stream()
                                .filter(row -> row.text("application_name") != null)
                                .map(row -> new Standby(
                                        String.valueOf(row.text("application_name")),
                                        lsn(row.text("flush_lsn")),
                                        lsn(row.text("replay_lsn")),
                                        "t".equals(row.text("yields"))))
                                .toList()));
    }

    private static @Nullable Lsn lsn(@Nullable String text) {
        return text == null ? null : Lsn.parse(text);
    }

    /** Returns the standbys that would confirm commits without a receiver; none if they are too few. */
    public List<Standby> inPlaceOf(String receiver) {
        List<Standby> others = candidates.stream()
                .filter(one -> !one.yields() && !one.name().equals(receiver))
                .toList();
        if (others.size() < setting.needed()) {
            return List.of();
        }
        return setting.method() == SynchronousStandbys.Method.FIRST ? others.subList(0, setting.needed()) : others;
    }

    /** Whether the server certainly prefers enough other standbys to a receiver. */
    public boolean outrank(String receiver) {
        List<Standby> others = inPlaceOf(receiver);
        return setting.method() == SynchronousStandbys.Method.FIRST
                && !others.isEmpty()
                && others.stream()
                        .allMatch(one -> one.flushed() != null && setting.place(one.name()) < setting.place(receiver));
    }

    /** Returns the position up to which commits would return without a receiver; empty if that is not known. */
    public Optional<Lsn> reachedWithout(String receiver, Function<Standby, @Nullable Lsn> position) {
        return inPlaceOf(receiver).stream()
                .flatMap(one -> Stream.ofNullable(position.apply(one)))
                .sorted(Comparator.<Lsn>reverseOrder())
                .skip(setting.needed() - 1L)
                .findFirst();
    }
}
