package io.tidemark.pipeline.archive.promotion;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitCleanUp;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.sequential;

import io.tidemark.pipeline.archive.standby.StandbyState;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.QueryResult;
import io.tidemark.pipeline.postgres.RunningServer;
import io.tidemark.pipeline.postgres.ShortProgram;
import io.tidemark.pipeline.postgres.SqlText;
import io.tidemark.pipeline.postgres.startup.ServerConfiguration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import reactor.core.publisher.Mono;

/**
 * Steers the replay of a standby on this host. It uses signals where {@code pg_ctl} does, so that the role needs privileges only to lift a pause
 * or a delay. Closing it puts both back. The methods block.
 */
final class ReplayControl implements AutoCloseable {
    private static final String DELAY = "recovery_min_apply_delay";

    private final Path directory;
    private final Mono<PostgresConnection> sessions;
    private final Consumer<String> progress;
    private final List<String> undo = new ArrayList<>();

    /** @param sessions opens one for each subscriber. Replay may end a session, so none is kept */
    ReplayControl(Path directory, Mono<PostgresConnection> sessions, Consumer<String> progress) {
        this.directory = directory;
        this.sessions = sessions;
        this.progress = progress;
    }

    StandbyState state() {
        return await(Mono.usingWhen(sessions, StandbyState::positions, PostgresConnection::close)
                .retry(2));
    }

    boolean isInRecovery() {
        return value("SELECT pg_catalog.pg_is_in_recovery()").equals("t");
    }

    void liftPauseAndDelay() throws IOException {
        if (!value("SHOW " + DELAY).equals("0")) {
            String back = ServerConfiguration.read(directory.resolve("postgresql.auto.conf")).entries().stream()
                    .filter(entry -> entry.name().equals(DELAY))
                    .map(entry -> "ALTER SYSTEM SET " + DELAY + " = " + SqlText.literal(entry.value()))
                    .reduce("ALTER SYSTEM RESET " + DELAY, (earlier, later) -> later);
            change("ALTER SYSTEM SET " + DELAY + " = 0", back);
            progress.accept("the delay is lifted; if this command is killed, put it back: " + back + ";");
        }
        if (value("SELECT pg_catalog.pg_is_wal_replay_paused()").equals("t")) {
            change("SELECT pg_catalog.pg_wal_replay_resume()", "SELECT pg_catalog.pg_wal_replay_pause()");
            progress.accept("the pause is lifted");
        }
        signal("HUP");
    }

    private void change(String statement, String back) {
        // The answer may be lost although the statement has run.
        undo.add(back);
        try {
            awaitDone(query(statement));
        } catch (PostgresFailed failure) {
            if (failure.sqlState().isEmpty()) {
                throw failure;
            }
            undo.remove(back);
            throw new PostgresFailed(
                    "the standby cannot catch up, and is not promoted: " + failure.getMessage(),
                    "run this as a superuser, and then this command again: " + statement + ";",
                    failure);
        }
    }

    /** Lets the server ask the archive now. It does not while its WAL receiver lives, however silent that is. A reload ends its sleep. */
    void wake() throws IOException {
        long receiver = Long.parseLong(value("SELECT coalesce(max(pid), 0) FROM pg_catalog.pg_stat_wal_receiver"));
        if (RunningServer.run(directory).filter(run -> run.hasStarted(receiver)).isPresent()) {
            ProcessHandle.of(receiver).ifPresent(ProcessHandle::destroy);
        }
        signal("HUP");
    }

    /** Source: PostgreSQL 17, {@code do_promote} (pg_ctl.c). */
    void requestPromotion() throws IOException {
        Files.write(directory.resolve("promote"), new byte[0]);
        signal("USR1");
    }

    private void signal(String name) throws IOException {
        String postmaster = RunningServer.on(directory)
                .orElseThrow(() -> new PostgresFailed("the server on " + directory + " has stopped"))
                .toString();
        if (ShortProgram.answer(List.of("sh", "-c", "kill -s \"$0\" \"$1\"", name, postmaster), Map.of())
                .isEmpty()) {
            throw new IOException("cannot send SIG" + name + " to process " + postmaster);
        }
    }

    private String value(String sql) {
        return String.valueOf(await(query(sql).retry(2)).single().text(0));
    }

    private Mono<QueryResult> query(String sql) {
        return Mono.usingWhen(sessions, session -> session.query(sql), PostgresConnection::close);
    }

    /** Puts pause and delay back. A promotion passes over both. */
    void putBack() {
        for (String statement : undo) {
            Mono<?> reload = sequential(() -> {
                signal("HUP");
                return statement;
            });
            awaitCleanUp(
                    Duration.ofSeconds(10),
                    query(statement)
                            .then(reload)
                            .doOnError(failure -> progress.accept(
                                    "run this as a superuser, because it has failed here: " + statement + ";"))
                            .onErrorComplete());
        }
        undo.clear();
    }

    @Override
    public void close() {
        putBack();
    }
}
