package io.tidemark.pipeline.backup.source;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.postgres.BaseBackupCommand.CheckpointMode;
import io.tidemark.pipeline.postgres.Patience;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.QueryResult;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * A backup between {@code pg_backup_start} and {@code pg_backup_stop}, while somebody copies the server's files. The server
 * forgets the backup when the session ends, so the session is used for nothing else. One call at a time.
 *
 * <p>Source: PostgreSQL 17, Making a Base Backup Using the Low Level API.
 */
interface HeldBackup {
    /** Returns where replay begins. */
    Lsn start();

    /** Checks the session. Fails with {@code PostgresFailed} if it is lost, and the backup with it. */
    Mono<Void> alive();

    /**
     * Ends the backup on the server, which may still have to archive its WAL. Fails if the server was promoted, or does not
     * know the backup any more.
     */
    Mono<Stopped> stop();

    /** Ends the session. If {@link #stop} was not called, the server forgets the backup. */
    Mono<Void> close();

    /**
     * What a copy needs besides the files.
     *
     * @param label content of {@code backup_label}
     * @param tablespaceMap content of {@code tablespace_map}; null if there are no tablespaces outside the data directory
     */
    record Stopped(Lsn stop, String label, @Nullable String tablespaceMap) {}

    /** Superusers may call the two functions, and so may roles to which they were granted. */
    String MAY_HOLD = "select has_function_privilege('pg_catalog.pg_backup_start(text,boolean)', 'execute')"
            + " and has_function_privilege('pg_catalog.pg_backup_stop(boolean)', 'execute') as may";

    /**
     * Starts a backup. The server writes a checkpoint first, which may take minutes.
     *
     * @param session given, and used for nothing else; closed on failure
     * @param label must not contain quotes
     */
    static Mono<HeldBackup> begin(
            PostgresConnection session, String label, CheckpointMode checkpoint, Patience patience) {
        String start = "select pg_backup_start('" + label + "', " + (checkpoint == CheckpointMode.FAST) + ") as start";
        return session.within(patience)
                .query(start)
                .<HeldBackup>map(result -> new OfSession(session, lsn(result, "start")))
                .onErrorResume(e -> session.close().then(Mono.error(e)));
    }

    private static Lsn lsn(QueryResult result, String column) {
        try {
            return Lsn.parse(Objects.requireNonNullElse(result.single().text(column), ""));
        } catch (IllegalArgumentException e) {
            throw new PostgresFailed("the server does not say where the backup's WAL is: " + e.getMessage(), e);
        }
    }

    record OfSession(PostgresConnection session, Lsn start) implements HeldBackup {
        @Override
        public Mono<Void> alive() {
            return session.query("select 1").then();
        }

        @Override
        public Mono<Stopped> stop() {
            return session.query("select lsn, labelfile, spcmapfile from pg_backup_stop(wait_for_archive => false)")
                    .map(result -> {
                        String map = result.single().text("spcmapfile");
                        return new Stopped(
                                lsn(result, "lsn"),
                                Objects.requireNonNullElse(result.single().text("labelfile"), ""),
                                map == null || map.isEmpty() ? null : map);
                    });
        }

        @Override
        public Mono<Void> close() {
            return session.close().onErrorComplete();
        }
    }
}
