package io.tidemark.pipeline.backup.source;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.keys.tde.TdeConnection;
import io.tidemark.pipeline.keys.tde.TdeSource;
import io.tidemark.pipeline.postgres.ArchiverState;
import io.tidemark.pipeline.postgres.BaseBackupCommand;
import io.tidemark.pipeline.postgres.BaseBackupCommand.CheckpointMode;
import io.tidemark.pipeline.postgres.BaseBackupMessage;
import io.tidemark.pipeline.postgres.ConnectionSettings;
import io.tidemark.pipeline.postgres.Patience;
import io.tidemark.pipeline.postgres.PostgresClient;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.SessionMode;
import io.tidemark.pipeline.postgres.TimelineHistoryFile;
import io.tidemark.pipeline.postgres.wal.KnownPostgres;
import io.tidemark.pipeline.repository.catalog.manifest.BackupOrigin;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Objects;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * The connections of an online backup, all to one server: a replication connection for the backup itself, and an SQL connection
 * for everything that the replication protocol cannot answer.
 *
 * @param server what the server said of itself when the backup began
 * @param tde reads pg_tde's key files over the SQL connection
 * @param another opens a further SQL connection
 */
record ConnectedSession(
        PostgresConnection replication,
        PostgresConnection sql,
        OnlineServer server,
        TdeSource tde,
        Mono<PostgresConnection> another)
        implements ServerSession {
    /** The role needs a privilege to see the size of a database. */
    private static final String DATABASE_BYTES =
            "select coalesce(sum(case when has_database_privilege(oid, 'connect') then pg_database_size(oid) else 0 end), 0)"
                    + " from pg_database";

    private static final String IN_PLACE_TABLESPACES =
            "select spcname from pg_tablespace where pg_tablespace_location(oid) like 'pg_tblspc/%' order by oid";

    /**
     * The server is silent until its checkpoint is done. A spread checkpoint takes up to checkpoint_timeout, which may be a
     * day.
     */
    private static final Patience PATIENCE = new Patience(Duration.ofHours(25), Duration.ofMinutes(10));

    /**
     * Opens both connections. Fails with {@code PostgresFailed}.
     *
     * @param files reads pg_tde's key files
     */
    static Mono<ServerSession> open(PostgresClient client, ConnectionSettings settings, Scheduler files) {
        return client.connect(settings, SessionMode.SQL)
                .flatMap(sql -> client.connect(settings, SessionMode.REPLICATION)
                        .flatMap(replication -> replication
                                .identifySystem()
                                .doOnNext(identified -> {
                                    requireOneServer(sql, replication);
                                    KnownPostgres.requireForBackup(
                                            sql.server().where(), sql.server().majorVersion());
                                })
                                .flatMap(identified -> requireLinkedTablespaces(sql)
                                        .then(Mono.defer(() -> OnlineServer.ask(sql, identified))))
                                .<ServerSession>map(server -> new ConnectedSession(
                                        replication,
                                        sql,
                                        server,
                                        new TdeConnection(sql, files),
                                        client.connect(settings, SessionMode.SQL)))
                                .onErrorResume(e -> replication.close().then(Mono.error(e))))
                        .onErrorResume(e -> sql.close().then(Mono.error(e))));
    }

    /**
     * Refuses in-place tablespaces, which are directories in {@code pg_tblspc}, on PostgreSQL 15: it leaves them out of a base
     * backup without a warning. Later versions send them. Source: PostgreSQL 15, {@code do_pg_backup_start} (xlog.c).
     */
    private static Mono<Void> requireLinkedTablespaces(PostgresConnection sql) {
        return sql.server().majorVersion() > 15
                ? Mono.empty()
                : sql.query(IN_PLACE_TABLESPACES)
                        .filter(found -> !found.rows().isEmpty())
                        .flatMap(found -> Mono.error(new RefusedForSafety(
                                "tablespace " + found.rows().get(0).text("spcname") + " of "
                                        + sql.server().where()
                                        + " is in the data directory (allow_in_place_tablespaces): PostgreSQL "
                                        + sql.server().majorVersion() + " would leave it out of the backup",
                                "move its contents to another tablespace and drop it, or back up the stopped server's directory"
                                        + " (--from-directory), which has it")));
    }

    private static void requireOneServer(PostgresConnection sql, PostgresConnection replication) {
        if (!sql.server().where().equals(replication.server().where())) {
            throw new PostgresFailed("two connections led to two servers, "
                    + sql.server().where() + " and " + replication.server().where());
        }
    }

    @Override
    public Mono<Long> databaseBytes() {
        return sql.query(DATABASE_BYTES)
                .map(result -> Objects.requireNonNullElse(result.single().text(0), "0"))
                .map(Long::parseLong);
    }

    @Override
    public Flux<BaseBackupMessage> baseBackup(BaseBackupCommand command) {
        return replication.within(PATIENCE).baseBackup(command);
    }

    @Override
    public Mono<Boolean> mayHold() {
        return sql.query(HeldBackup.MAY_HOLD)
                .map(result -> "t".equals(result.single().text("may")));
    }

    @Override
    public Mono<HeldBackup> hold(String label, CheckpointMode checkpoint) {
        return another.flatMap(session -> Mono.fromRunnable(() -> requireOneServer(sql, session))
                .then(Mono.defer(() -> HeldBackup.begin(session, label, checkpoint, PATIENCE))));
    }

    @Override
    public Mono<Void> close() {
        return Mono.whenDelayError(replication.close(), sql.close()).onErrorComplete();
    }

    @Override
    public Mono<TimelineHistoryFile> history(TimelineId timeline) {
        return replication.timelineHistory(timeline);
    }

    @Override
    public Mono<Instant> now() {
        return sql.query("select extract(epoch from clock_timestamp()) as now")
                .mapNotNull(result -> result.single().epoch("now"))
                .switchIfEmpty(Mono.error(() -> new PostgresFailed("the server did not report its time")));
    }

    @Override
    public Mono<Lsn> replayed() {
        return sql.query("select pg_last_wal_replay_lsn()")
                .mapNotNull(result -> result.single().text(0))
                .map(Lsn::parse);
    }

    @Override
    public Mono<byte[]> wal(WalSegmentName segment, long offset, int length) {
        // Asking first keeps an error out of the server's log.
        return sql.query(
                        "select has_function_privilege('pg_catalog.pg_read_binary_file(text, bigint, bigint, boolean)', 'execute')")
                .filter(may -> "t".equals(may.single().text(0)))
                .flatMap(may -> sql.query("select encode(pg_read_binary_file('pg_wal/" + segment + "', " + offset + ", "
                        + length + ", true), 'hex')"))
                .mapNotNull(result -> result.single().text(0))
                .map(HexFormat.of()::parseHex);
    }

    @Override
    public HostFiles files() {
        return HostFiles.through(sql);
    }

    @Override
    public Mono<String> archiver() {
        return server.origin() == BackupOrigin.STANDBY
                ? Mono.just(
                        "its primary archives it, and only when the segment is full: select pg_switch_wal() there"
                                + " if it is idle. A backup that may read the standby's pg_wal does not wait for the last segment")
                : ArchiverState.read(sql).map(ArchiverState::words);
    }
}
