package io.tidemark.pipeline.rescue.scratch;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitCleanUp;
import static io.tidemark.pipeline.base.control.Await.awaitList;
import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.base.host.ShellWord;
import io.tidemark.pipeline.postgres.ConnectionSettings;
import io.tidemark.pipeline.postgres.Patience;
import io.tidemark.pipeline.postgres.PostgresClient;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.QueryResult;
import io.tidemark.pipeline.postgres.SessionMode;
import io.tidemark.pipeline.postgres.SessionSettings;
import io.tidemark.pipeline.postgres.SqlText;
import io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.search.names.WantedName;
import io.tidemark.pipeline.server.start.DatabaseTrial;
import io.tidemark.pipeline.server.start.ServerProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A server in a {@link ScratchPlace} that has reached its target. It trusts every session, because only the owner of the place can
 * reach its socket.
 */
public final class ScratchServer {
    /** A check of a large table is silent for hours. */
    private static final Patience PATIENCE = new Patience(Duration.ofDays(30), Duration.ofDays(30));

    private static final Duration TO_CLOSE = Duration.ofSeconds(5);
    /** These win over the settings of databases and roles. No trigger fires, no damaged page is passed over, and no error is logged, because it may quote a row. */
    private static final String SESSION =
            "-c default_transaction_read_only=on -c session_replication_role=replica -c zero_damaged_pages=off -c ignore_checksum_failure=off -c standard_conforming_strings=on -c row_security=off -c log_min_messages=log";

    private static final List<String> OF_READER = List.of(
            "default_transaction_read_only=on",
            "session_replication_role=replica",
            "zero_damaged_pages=off",
            "ignore_checksum_failure=off",
            "row_security=off",
            "log_min_messages=log",
            "event_triggers=off");

    private static final String SUPERUSERS =
            "SELECT rolname AS name FROM pg_catalog.pg_roles WHERE rolsuper AND rolcanlogin ORDER BY oid LIMIT 1";

    private final ScratchPlace place;
    private final RestorePlan plan;
    private final PostgresClient client;
    private final String superuser;
    private final TemporaryFiles temporary;
    /** The bytes of each database's name, which have no known encoding, by the name that people see. */
    private final Map<String, String> storedNames;

    private ScratchServer(
            ScratchPlace place,
            RestorePlan plan,
            PostgresClient client,
            TemporaryFiles temporary,
            String superuser,
            Map<String, String> storedNames) {
        this.temporary = temporary;
        this.storedNames = storedNames;
        this.place = place;
        this.plan = plan;
        this.client = client;
        this.superuser = superuser;
    }

    /**
     * Starts the server on the restored directory, and returns at once.
     *
     * @param settings from {@link ScratchSettings}
     */
    public static ServerProcess launch(ScratchPlace place, Path program, List<String> settings) {
        try {
            Files.writeString(place.root().resolve("pg_hba.conf"), "local all all trust\n");
            Files.writeString(place.root().resolve("pg_ident.conf"), "");
            // The restore leaves out a postgresql.conf that is a link.
            if (Files.notExists(place.data().resolve("postgresql.conf"))) {
                Files.writeString(place.data().resolve("postgresql.conf"), "");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        List<String> command =
                new ArrayList<>(List.of(program.toString(), "-D", place.data().toString()));
        settings.forEach(setting -> command.addAll(List.of("-c", setting)));
        return ServerProcess.launch(command, place.data(), place.root().resolve("server.log"));
    }

    /**
     * Finds a superuser in the server, which has ended its recovery.
     *
     * @param roles that may exist. Any of them will do that can log in, because it can read who is a superuser
     */
    public static ScratchServer open(
            ScratchPlace place, RestorePlan plan, PostgresClient client, TemporaryFiles temporary, List<String> roles) {
        temporary.closeDirectories(place.data());
        PostgresFailed first = null;
        for (String role : roles) {
            for (String database : List.of("postgres", "template1")) {
                try {
                    return new ScratchServer(place, plan, client, temporary, role, Map.of())
                            .in(database, SessionMode.SQL, "", session -> {
                                List<String> found = sharedNames(session, SUPERUSERS);
                                Map<String, String> databases = new HashMap<>();
                                sharedNames(session, "SELECT datname AS name FROM pg_catalog.pg_database")
                                        .forEach(name -> databases.put(ServerEncoding.shown(name), name));
                                return new ScratchServer(
                                        place,
                                        plan,
                                        client,
                                        temporary,
                                        found.isEmpty() ? role : found.get(0),
                                        databases);
                            });
                } catch (PostgresFailed refused) {
                    first = first == null ? refused : first;
                }
            }
        }
        throw new PostgresFailed(
                "the copy has recovered, but none of the roles " + String.join(", ", roles) + " can log in: "
                        + requireNonNull(first).getMessage(),
                "name one of its roles: --role NAME",
                first);
    }

    /** Reads names of roles or databases. Each has the encoding of the database in which it was created. */
    private static List<String> sharedNames(PostgresConnection session, String query) {
        return awaitList(
                session.rows(query).map(row -> ServerEncoding.SQL_ASCII.decode(requireNonNull(row.bytes("name")))));
    }

    /** Rolls back the prepared transactions whose locks would make sessions wait for ever, and returns their names. */
    public List<String> releaseLocks() {
        return PreparedTransactions.rollBackBlocking(this);
    }

    /**
     * Runs steps in a new session of the superuser, whose transactions are read-only. The server converts no text in any session, so
     * write names and rows to a file with {@link PostgresConnection#encoding}, and tell psql the name of that encoding.
     */
    public <T> T in(String database, Function<PostgresConnection, T> steps) {
        return in(database, SessionMode.SQL, ownOptions(), steps);
    }

    /** Does the same for SQL of the user, with the search path, the role and the other settings of the database. */
    <T> T asSetIn(String database, Function<PostgresConnection, T> steps) {
        ServerEncoding encoding = in(database, PostgresConnection::encoding);
        ConnectionSettings settings = settings(database, SESSION + temporary.options());
        return in(
                encoding.isConvertible() && !encoding.isKnown() ? settings : settings.withoutConversion(),
                SessionMode.USER_SQL,
                steps);
    }

    /**
     * Runs steps in a session of a new role, which may read all tables and nothing else. To plan a SELECT, PostgreSQL runs functions
     * from the table's indexes and constraints. They are the owner's code, and must not run as a superuser. Call it once for a server.
     *
     * @param settings as {@code name=value}
     */
    void asReaderIn(String database, List<String> settings, Consumer<PostgresConnection> steps) {
        String reader = "tidemark_reader_" + Integer.toHexString(place.root().hashCode());
        var unused = in(database, session -> {
            PreparedTransactions.rollBackAll(session);
            // Only a superuser may choose some of these settings. Those of a role win over those of the database.
            return await(session.query("CREATE ROLE " + reader
                    + " LOGIN BYPASSRLS IN ROLE pg_read_all_data; DO $$BEGIN EXECUTE format('GRANT CONNECT ON DATABASE %I TO "
                    + reader
                    + "; ALTER DATABASE %1$I RESET ALL; ALTER DATABASE %1$I CONNECTION LIMIT -1', current_database()); END$$"
                    + Stream.concat(
                                    settings.stream(),
                                    OF_READER.stream()
                                            .filter(setting -> major() >= 17 || !setting.startsWith("event_triggers")))
                            .map(setting ->
                                    "; ALTER ROLE " + reader + " SET " + setting.replaceFirst("=(.*)", " = '$1'"))
                            .collect(Collectors.joining())));
        });
        var unusedToo = new ScratchServer(place, plan, client, temporary, reader, storedNames)
                .in(database, SessionMode.SQL, "", session -> {
                    steps.accept(session);
                    return session;
                });
    }

    /** Returns the names of a table and its partitions, as far as they have rows of their own. Fails if there is no such table. */
    public List<String> storedTables(String database, WantedName name) {
        SourceTable table = SourceTable.find(this, List.of(database), name);
        table.requireStored();
        return table.stored();
    }

    /** Removes the files that came back without their content, so that a query fails instead of missing their rows. */
    public void removeHoles() {
        new FileProof(place, plan).removeHoles(this);
    }

    /** Fails unless the copy has all pages that are needed to read some tables, given by their names or OIDs. See {@link FileProof}. */
    public void requireFilesOf(PostgresConnection session, List<String> tables) {
        new FileProof(place, plan).require(session, tables);
    }

    /** Returns the databases that the user has named. */
    public List<String> wantedDatabases() {
        return plan.request().goal().databases();
    }

    /** Runs the trial of {@code restore --start}, also in the databases that allow no connections. */
    public DatabaseTrial.Outcome tryDatabases() {
        DatabaseTrial.Login login = (database, steps) -> {
            var unused = in(database, SessionMode.SQL, optionsWithLibraries(), session -> {
                steps.accept(session);
                return session;
            });
        };
        try (ClosedDatabases unused = ClosedDatabases.open(this)) {
            return new DatabaseTrial(DatabaseTrial.Subject.of(plan), List.of(login), DatabaseTrial.Purpose.REHEARSAL)
                    .run(List.of("postgres", "template1"));
        }
    }

    private String ownOptions() {
        return optionsWithLibraries() + " -c session_preload_libraries=";
    }

    private String optionsWithLibraries() {
        return SESSION + temporary.options() + " " + SessionSettings.asOptions(major())
                + (major() >= 17 ? " -c event_triggers=off" : "");
    }

    private int major() {
        return plan.draft().backup().cluster().postgres();
    }

    private <T> T in(String database, SessionMode mode, String options, Function<PostgresConnection, T> steps) {
        return in(settings(database, options).withoutConversion(), mode, steps);
    }

    private ConnectionSettings settings(String database, String options) {
        return ConnectionSettings.of(
                        Map.of(
                                "host",
                                place.root().toString(),
                                "port",
                                Integer.toString(ScratchSettings.PORT),
                                "user",
                                superuser,
                                "dbname",
                                "postgres",
                                "options",
                                options),
                        Map.of())
                .withDatabase(storedName(database));
    }

    private String storedName(String database) {
        return storedNames.getOrDefault(database, database);
    }

    private <T> T in(ConnectionSettings settings, SessionMode mode, Function<PostgresConnection, T> steps) {
        PostgresConnection session = await(client.connect(settings, mode));
        try {
            return steps.apply(session.within(PATIENCE));
        } finally {
            awaitCleanUp(TO_CLOSE, session.close());
        }
    }

    /** Returns the databases that came back with their data and accept connections. */
    public List<String> databases() {
        return List.copyOf(databasesByOid().values());
    }

    /** Returns the same by their OIDs, in the order of their names. */
    public Map<Long, String> databasesByOid() {
        String all =
                "SELECT oid, datname FROM pg_catalog.pg_database WHERE datallowconn AND datconnlimit <> -2 ORDER BY datname";
        return inAnyDatabase(session -> awaitList(session.rows(all))).stream()
                .filter(row -> !plan.databases().leftOut().containsKey(Long.valueOf(value(row, 0))))
                .collect(Collectors.toMap(
                        row -> Long.valueOf(value(row, 0)),
                        row -> ServerEncoding.guess(requireNonNull(row.bytes("datname"))),
                        (one, same) -> one,
                        LinkedHashMap::new));
    }

    /** Runs steps that read what all databases share. */
    <T> T inAnyDatabase(Function<PostgresConnection, T> steps) {
        try {
            return in("postgres", steps);
        } catch (PostgresFailed dropped) {
            return in("template1", steps);
        }
    }

    /** Returns a column that cannot be NULL. */
    public static String value(QueryResult.Row row, int column) {
        return requireNonNull(row.text(column));
    }

    /**
     * Returns the clause with which COPY appends to a file in the scratch directory. The server's programs run in the data directory.
     * The path is relative, because the whole one may have characters that the database's encoding lacks.
     */
    String copyTo(Path file) {
        return " TO PROGRAM "
                + SqlText.literal(
                        "command -p cat >>" + ShellWord.of(place.data().relativize(file)));
    }

    TemporaryFiles temporaryFiles() {
        return temporary;
    }

    public ScratchPlace place() {
        return place;
    }

    /** Returns the variables with which PostgreSQL's programs connect to a database of this server, for {@link ServerEncoding#SQL_ASCII}. */
    Map<String, String> variables(String database) {
        return Map.of(
                "PGHOST",
                place.root().toString(),
                "PGPORT",
                Integer.toString(ScratchSettings.PORT),
                "PGUSER",
                superuser,
                "PGDATABASE",
                storedName(database),
                "PGOPTIONS",
                ownOptions());
    }

    /** Returns the command with which a person connects. */
    public String psql() {
        return "psql -h " + ShellWord.of(place.root()) + " -p " + ScratchSettings.PORT + " -U "
                + ShellWord.of(superuser) + " -d postgres";
    }
}
