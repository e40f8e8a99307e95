package io.tidemark.pipeline.restore.opening;

import static io.tidemark.pipeline.base.control.Await.await;
import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.event.Progress;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding;
import io.tidemark.pipeline.restore.files.SafeDirectory;
import io.tidemark.pipeline.restore.plan.LostState;
import io.tidemark.pipeline.restore.request.RestoreFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Makes a promoted server right while its {@link LoginGate} is closed: a copy is disconnected from other servers, and indexes are fitted to this host's
 * collations. It can be repeated after any interruption. Blocks.
 *
 * @param data the data directory
 */
public record Corrections(Path data, Set<Kind> kinds, Progress progress) {
    /** The statements that connect a copy again. */
    public static final String SCRIPT = "tidemark.connect.sql";

    /** A commit must not wait for a standby. A prepared transaction may hold a lock for ever. */
    private static final String SESSION =
            "SET synchronous_commit = local; SET default_transaction_read_only = off; SET lock_timeout = '10s';"
                    + " SELECT set_config(name, '0', false) FROM pg_settings WHERE name = 'transaction_timeout'";

    private static final String DATABASES =
            "SELECT oid, datname FROM pg_database WHERE datallowconn AND datconnlimit <> -2 ORDER BY 1";

    /** A variable carries the name, so that no name can end the line. */
    private static final String CONNECT = """
            SELECT 'dbname=' || chr(39) || replace(replace(datname, chr(92), repeat(chr(92), 2)), chr(39), chr(92) || chr(39)) || chr(39) AS db
            FROM pg_catalog.pg_database WHERE oid = %s \\gset
            \\connect -reuse-previous=on :db
            \\encoding %s
            SET standard_conforming_strings = on;
            """;

    public enum Kind {
        DISCONNECT,
        INDEXES
    }

    /** A superuser's way past the gate. */
    public interface Sessions {
        /**
         * Runs steps in a new session, which converts no text. Does nothing if nobody can use the database, as without its locale.
         *
         * @param database the bytes of its name, as {@link ServerEncoding#SQL_ASCII} decodes them; null for any database
         */
        void in(@Nullable String database, Consumer<PostgresConnection> steps);
    }

    /** Returns what the user should know. */
    public List<String> run(Sessions sessions) {
        Map<String, String> databases = new LinkedHashMap<>();
        sessions.in(
                null,
                session -> await(session.query(DATABASES))
                        .rows()
                        .forEach(row -> databases.put(
                                requireNonNull(row.text(0)),
                                ServerEncoding.SQL_ASCII.decode(requireNonNull(row.bytes("datname"))))));
        List<String> notes = new ArrayList<>();
        Set<String> disconnected = new TreeSet<>();
        databases.forEach((oid, name) -> sessions.in(name, session -> {
            await(session.query(SESSION));
            String shown = ServerEncoding.shown(name);
            if (kinds.contains(Kind.DISCONNECT)) {
                disconnect(session, oid)
                        .forEach(one -> disconnected.add(ServerEncoding.shown(one.object()) + " in " + shown));
            }
            if (kinds.contains(Kind.INDEXES)) {
                notes.addAll(new CollatedIndexes(session, shown, progress).correct());
            }
        }));
        if (!disconnected.isEmpty()) {
            notes.add("these lead nowhere in the copy: " + LostState.named(disconnected));
        }
        return notes;
    }

    /** The way back is durable first. */
    private List<Disconnection> disconnect(PostgresConnection session, String database) {
        List<Disconnection> all = Disconnection.all(session);
        if (all.isEmpty()) {
            return all;
        }
        String statements =
                String.format(Locale.ROOT, CONNECT, database, session.encoding().name())
                        + all.stream().map(one -> one.mend() + ";\n").collect(Collectors.joining());
        Path script = data.resolve(SCRIPT);
        try {
            if (Files.notExists(script)) {
                Files.createFile(
                        script, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            }
            Files.write(
                    script, session.encoding().encode(statements), StandardOpenOption.APPEND, StandardOpenOption.SYNC);
            SafeDirectory.sync(data);
        } catch (IOException e) {
            throw RestoreFailure.writing(SCRIPT, e);
        }
        Disconnection.carryOut(session, all);
        return all;
    }
}
