package io.tidemark.pipeline.server.corrections;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.pipeline.base.event.Progress;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding;
import io.tidemark.pipeline.repository.stage.SmallFile;
import io.tidemark.pipeline.restore.plan.LostState;
import io.tidemark.pipeline.restore.request.RestoreFailure;
import io.tidemark.pipeline.restore.settings.Gate;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Makes a promoted server right while its {@link Gate} is closed: a copy is disconnected from other servers, and indexes and partitions are fitted to this
 * host's collations. It can be repeated after any interruption. One use. Blocks.
 */
public final class Corrections {
    /** The statements that connect a copy again. */
    public static final String SCRIPT = "tidemark.connect.sql";

    /** A commit must not wait for a standby. A prepared transaction may hold a lock for ever. */
    private static final String SESSION =
            "SET synchronous_commit = local; SET default_transaction_read_only = off; SET lock_timeout = '10s';"
                    + " SELECT set_config(name, '0', false) FROM pg_settings WHERE name = 'transaction_timeout'";

    /** A variable carries the name, so that no name can end the line. */
    private static final String CONNECT = """
            SELECT 'dbname=' || chr(39) || replace(replace(datname, chr(92), repeat(chr(92), 2)), chr(39), chr(92) || chr(39)) || chr(39) AS db
            FROM pg_catalog.pg_database WHERE oid = %s \\gset
            \\connect -reuse-previous=on :db
            \\encoding %s
            SET standard_conforming_strings = on;
            """;

    private final Path data;
    private final Set<Kind> kinds;
    private final Sessions sessions;
    private final Consumer<DatabaseStates> saving;
    private DatabaseStates states;

    public enum Kind {
        DISCONNECT,
        COLLATIONS
    }

    /** A superuser's way past the gate. */
    public interface Sessions {
        /**
         * Runs steps in a new session, which converts no text.
         *
         * @param database the bytes of its name, as {@link ServerEncoding#SQL_ASCII} decodes them; null for any database
         * @return why nobody can enter the database, as without its locale; empty if the steps have run
         * @throws NoLogin if all logins are refused for another reason than the database
         */
        Optional<String> in(@Nullable String database, Consumer<PostgresConnection> steps);
    }

    /**
     * @param data the data directory
     * @param saving makes each new state durable
     */
    public Corrections(
            Path data, Set<Kind> kinds, Sessions sessions, DatabaseStates states, Consumer<DatabaseStates> saving) {
        this.data = data;
        this.kinds = kinds;
        this.sessions = sessions;
        this.states = states;
        this.saving = saving;
    }

    /** Returns whether a database that can be entered has something to correct. It changes no database. */
    public boolean areNeeded() {
        AtomicBoolean isFound = new AtomicBoolean();
        for (Database database : databases()) {
            if (database.allowsConnections() && !isFound.get()) {
                var unused = sessions.in(database.name(), session -> {
                    isFound.set((kinds.contains(Kind.COLLATIONS)
                                    && ChangedCollations.in(session).isPresent())
                            || (kinds.contains(Kind.DISCONNECT)
                                    && !Disconnection.all(session).isEmpty()));
                    nameRemaining(session, database);
                });
            }
        }
        return isFound.get();
    }

    /** Leaves each database right, or closed. */
    public void run(Progress progress) {
        List<Database> all = databases();
        for (long dropped : states.unchecked().keySet()) {
            if (all.stream().noneMatch(database -> database.oid() == dropped)) {
                save(states.withUnchecked(dropped, null));
            }
        }
        for (Database database : all) {
            long oid = database.oid();
            if (!database.allowsConnections()) {
                if (!states.unchecked().containsKey(oid)) {
                    save(states.withClosedByOrigin(oid));
                }
                setAllowsConnections(oid, "true");
            }
            DatabaseStates.Unchecked unchecked = sessions.in(
                            database.name(), session -> correct(session, database, progress))
                    .filter(any -> !kinds.isEmpty())
                    .map(why -> new DatabaseStates.Unchecked(ServerEncoding.shown(database.name()), why))
                    .orElse(null);
            save(states.withUnchecked(oid, unchecked));
            if (unchecked != null || states.closedByOrigin().contains(oid)) {
                setAllowsConnections(oid, "false");
            }
        }
    }

    private List<Database> databases() {
        return Database.all(sessions).stream()
                .filter(database -> !states.emptied().contains(database.oid()))
                .toList();
    }

    /** Unlike a connection limit, this keeps background workers and superusers out too. */
    private void setAllowsConnections(long database, String value) {
        var unused = sessions.in(null, session -> {
            await(session.query(SESSION));
            await(session.query("UPDATE pg_database SET datallowconn = " + value + " WHERE oid = " + database));
        });
    }

    private void correct(PostgresConnection session, Database database, Progress progress) {
        await(session.query(SESSION));
        if (kinds.contains(Kind.DISCONNECT)) {
            disconnect(session, database);
            nameRemaining(session, database);
        }
        if (kinds.contains(Kind.COLLATIONS)) {
            new ChangedCollations(session, ServerEncoding.shown(database.name()), progress, () -> Gate.isClosed(data))
                    .correct(note -> save(states.withNote(note)));
        }
    }

    private void nameRemaining(PostgresConnection session, Database database) {
        if (kinds.contains(Kind.DISCONNECT)) {
            note("these can still reach other servers from the copy: ", Disconnection.remaining(session), database);
        }
    }

    private void note(String heading, List<String> objects, Database database) {
        if (!objects.isEmpty()) {
            save(states.withNote(heading
                    + LostState.named(objects.stream()
                            .distinct()
                            .map(one -> ServerEncoding.shown(one) + " in " + ServerEncoding.shown(database.name()))
                            .toList())));
        }
    }

    private void save(DatabaseStates next) {
        if (!next.equals(states)) {
            saving.accept(next);
            states = next;
        }
    }

    /** Writes the script that connects again before it disconnects. The script has the statements in reverse order. */
    private void disconnect(PostgresConnection session, Database database) {
        List<Disconnection> all = Disconnection.all(session);
        if (all.isEmpty()) {
            return;
        }
        StringBuilder statements = new StringBuilder(String.format(
                Locale.ROOT, CONNECT, database.oid(), session.encoding().name()));
        for (int i = all.size() - 1; i >= 0; i--) {
            statements.append(all.get(i).mend()).append(";\n");
        }
        Path script = data.resolve(SCRIPT);
        try {
            if (Files.notExists(script)) {
                SmallFile.create(script, new byte[0], "rw-------");
            }
            ByteArrayOutputStream whole = new ByteArrayOutputStream();
            Files.copy(script, whole);
            whole.write(session.encoding().encode(statements.toString()));
            SmallFile.replace(script, whole.toByteArray());
        } catch (IOException e) {
            throw RestoreFailure.writing(SCRIPT, e);
        }
        note(
                "these are switched off in the copy: ",
                all.stream().map(Disconnection::object).toList(),
                database);
        Disconnection.carryOut(session, all);
    }
}
