package io.tidemark.pipeline.server.start;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.within;
import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.PreloadedLibraries;
import io.tidemark.pipeline.postgres.QueryResult.Row;
import io.tidemark.pipeline.postgres.startup.ServerConfiguration;
import io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding;
import io.tidemark.pipeline.restore.host.HostLibraries;
import io.tidemark.pipeline.restore.host.HostNeeds;
import io.tidemark.pipeline.restore.host.ServerPrograms;
import io.tidemark.pipeline.restore.plan.LostState;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Logs in to each database of a server that has reached its target. It reads only catalogs, and needs no privilege. A refused login
 * says nothing about a database, which is then "not checked". One use. Blocks.
 */
public final class DatabaseTrial {
    /**
     * Errors that no other role would be spared: a missing locale has the code of an internal error or of an invalid value, a missing
     * library that of a missing file. Source: PostgreSQL 15 to 18, {@code CheckMyDatabase} (postinit.c).
     */
    private static final Pattern OF_THE_DATABASE = Pattern.compile("XX...|58...|22023|0A000");

    /** A limit of -2 marks a database that was being dropped, of which the plan speaks. */
    private static final String DATABASES =
            "SELECT oid, datname, datallowconn FROM pg_database WHERE datconnlimit <> -2 AND datname <> 'template0' ORDER BY 2";

    private static final String PREPARED =
            "SELECT quote_literal(gid) || ' in ' || database FROM pg_prepared_xacts ORDER BY prepared";

    private static final String UNLOGGED =
            "SELECT current_database() || '.' || nspname || '.' || relname FROM pg_class c"
                    + " JOIN pg_namespace n ON n.oid = relnamespace WHERE relpersistence = 'u' AND relkind = 'r'";

    private static final String LIBRARIES =
            "SELECT DISTINCT probin FROM pg_proc WHERE prolang = 13 AND probin IS NOT NULL ORDER BY 1";

    private static final String USED_COLLATIONS = " FROM pg_collation c WHERE collprovider IN ('c', 'i') AND EXISTS"
            + " (SELECT FROM pg_depend WHERE refclassid = 'pg_collation'::regclass AND refobjid = c.oid)";

    /** Each row has a collation, the version that its indexes were built with, this host's, and the statement that records the latter. */
    private static final String VERSIONS = "SELECT 'the default collation', datcollversion,"
            + " pg_database_collation_actual_version(oid), format('ALTER DATABASE %I REFRESH COLLATION VERSION', datname),"
            + " quote_ident(datname) FROM pg_database WHERE datname = current_database() AND datcollversion IS NOT NULL"
            + " UNION ALL SELECT 'collation ' || oid::regcollation, collversion, pg_collation_actual_version(oid),"
            + " format('ALTER COLLATION %s REFRESH VERSION', oid::regcollation), quote_ident(current_database())"
            + USED_COLLATIONS + " AND collversion IS NOT NULL";

    private final Subject subject;
    private final List<Login> logins;
    private final Purpose purpose;
    private final Map<String, String> settings;
    private final HostLibraries host;

    private final SortedSet<String> usable = new TreeSet<>();
    private final SortedMap<String, String> unusable = new TreeMap<>();
    private final SortedMap<String, String> notChecked = new TreeMap<>();
    private final SortedMap<String, Boolean> allowsLogin = new TreeMap<>();
    private final SortedMap<String, SortedSet<String>> notPreloaded = new TreeMap<>();
    private final SortedSet<String> unlogged = new TreeSet<>();
    private final List<String> notes = new ArrayList<>();

    /** One way into the databases of the server. */
    public interface Login {
        /** Runs steps in a new session. */
        void in(String database, Consumer<PostgresConnection> steps);
    }

    /** What the server was started for. */
    public enum Purpose {
        /** It stays. Columns that cannot be read are a note, and so is a database that is not checked. */
        SERVICE(Duration.ofSeconds(30)),
        /** It must prove the backup, so both make a database unusable. The server loads the libraries of the columns. */
        REHEARSAL(Duration.ofMinutes(10));

        /** A lock of a prepared transaction, or of one that is open at a pause, may hold a query up for ever. */
        private final Duration patience;

        Purpose(Duration patience) {
            this.patience = patience;
        }
    }

    /**
     * The server that is tried.
     *
     * @param emptied the OIDs of the databases that came back without their data
     * @param libraries those that the origin has preloaded, and that this server should load too
     */
    public record Subject(Path directory, Set<Long> emptied, List<String> libraries) {
        public static Subject of(RestorePlan plan) {
            return new Subject(plan.directory(), plan.databases().leftOut().keySet(), HostNeeds.ofOrigin(plan));
        }
    }

    /** @param logins are tried in this order */
    public DatabaseTrial(Subject subject, List<Login> logins, Purpose purpose) {
        this.subject = subject;
        this.logins = logins;
        this.purpose = purpose;
        this.settings = settingsOf(subject.directory());
        this.host = HostLibraries.of(
                new ServerPrograms(null, subject.directory(), "").ofOrigin().orElse(null),
                setting("dynamic_library_path"));
    }

    private static Map<String, String> settingsOf(Path directory) {
        try {
            return ServerConfiguration.ofLastStart(directory);
        } catch (IOException unreadable) {
            return Map.of();
        }
    }

    private String setting(String name) {
        return settings.getOrDefault(name, "");
    }

    /**
     * What the trial has found.
     *
     * @param unusable the reason for each such database
     */
    public record Outcome(List<String> usable, Map<String, String> unusable, List<String> notes) {}

    /** @param first databases in which the list of all may be read */
    public Outcome run(List<String> first) {
        String synchronous = setting("synchronous_standby_names");
        if (!synchronous.isBlank()) {
            notes.add(
                    "all commits wait until a standby or Tidemark's receiver connects, because synchronous_standby_names is '"
                            + synchronous
                            + "'. To go on without them: ALTER SYSTEM SET synchronous_standby_names = ''; SELECT pg_catalog.pg_reload_conf();");
        }
        if (first.stream().noneMatch(database -> succeeds(database, this::readCluster))) {
            notChecked.entrySet().stream()
                    .min((one, other) -> first.indexOf(one.getKey()) - first.indexOf(other.getKey()))
                    .ifPresent(refusal -> notes.add(
                            "the databases were not checked, so log in to each yourself: " + refusal.getValue()));
            return new Outcome(List.of(), unusable, notes);
        }
        unusable.clear();
        notChecked.clear();
        allowsLogin.forEach((database, isAllowed) -> {
            if (!isAllowed) {
                notChecked.put(database, "it allows no connections");
            } else if (succeeds(database, session -> examine(database, session)) && !unusable.containsKey(database)) {
                usable.add(database);
            }
        });
        notPreloaded.forEach((library, databases) -> notes.add("the server does not preload " + library
                + " as the origin did, so its extension may fail in " + LostState.named(databases)
                + ": add it to shared_preload_libraries, and restart the server"));
        if (!unlogged.isEmpty()) {
            notes.add("unlogged tables are empty: " + LostState.named(unlogged));
        }
        if (!notChecked.isEmpty()) {
            notes.add("not checked: " + (notChecked.size() == 1 ? "database " : "databases ")
                    + LostState.named(notChecked.keySet()) + (notChecked.size() == 1 ? ": " : "; the first of them: ")
                    + notChecked.get(notChecked.firstKey()));
        }
        return new Outcome(List.copyOf(usable), unusable, notes);
    }

    private void readCluster(PostgresConnection session) {
        for (Row row : rows(session, DATABASES)) {
            if (!subject.emptied().contains(Long.parseLong(text(row, 0)))) {
                allowsLogin.put(
                        ServerEncoding.guess(requireNonNull(row.bytes("datname"))),
                        text(row, 2).equals("t"));
            }
        }
        List<String> prepared = texts(session, PREPARED);
        if (!prepared.isEmpty()) {
            notes.add("prepared transactions hold their locks again: " + LostState.named(prepared)
                    + ". End each with COMMIT PREPARED or ROLLBACK PREPARED, as its transaction manager has decided");
        }
    }

    private void examine(String database, PostgresConnection session) {
        unlogged.addAll(texts(session, UNLOGGED));
        ColumnLibraries columns = new ColumnLibraries(session);
        judgeLibraries(database, texts(session, LIBRARIES), columns);
        if (purpose == Purpose.REHEARSAL) {
            columns.notLoaded().forEach(why -> addUnusable(database, why));
        } else {
            columns.missing(host::lacks).forEach(why -> notes.add("database " + database + ": " + why));
        }
        for (Row row : rows(session, VERSIONS)) {
            if (row.text(2) != null && !text(row, 1).equals(row.text(2))) {
                notes.add("in database " + database + ", " + text(row, 0) + " has changed from version " + text(row, 1)
                        + " to " + text(row, 2)
                        + ", so indexes on text may give wrong results. Run there: REINDEX DATABASE "
                        + text(row, 4) + "; " + text(row, 3) + ";");
            }
        }
        // PostgreSQL loads the locale of a column's collation only when it compares.
        for (String collation : texts(
                session,
                "SELECT oid::regcollation" + USED_COLLATIONS + " AND has_schema_privilege(collnamespace, 'USAGE')")) {
            await(session.query("SELECT 'a' < 'b' COLLATE " + collation));
        }
    }

    /** @param used the libraries of the database's functions */
    private void judgeLibraries(String database, List<String> used, ColumnLibraries columns) {
        List<String> preloaded = subject.libraries();
        List<String> missing = used.stream().filter(host::lacks).toList();
        if (!missing.isEmpty()) {
            String lack = "its functions need " + LostState.named(missing) + ", which this host lacks";
            // A preloaded library takes part in ordinary statements. Without another one, only its own functions fail.
            if (missing.stream().anyMatch(library -> isAmong(library, preloaded))) {
                addUnusable(database, lack);
            } else if (!missing.stream().allMatch(columns::has)) {
                notes.add("database " + database + ": " + lack);
            }
        }
        List<String> loaded = new PreloadedLibraries(setting("shared_preload_libraries")).all();
        used.stream()
                .filter(library ->
                        !missing.contains(library) && isAmong(library, preloaded) && !isAmong(library, loaded))
                .forEach(library -> notPreloaded
                        .computeIfAbsent(PreloadedLibraries.plainName(library), any -> new TreeSet<>())
                        .add(database));
    }

    private void addUnusable(String database, String why) {
        unusable.merge(database, why, (first, next) -> first + "; " + next);
    }

    /** Some libraries only load the real one, whose name has a version: timescaledb and timescaledb-2.17.2. */
    private static boolean isAmong(String library, List<String> preloaded) {
        String name = PreloadedLibraries.plainName(library);
        return preloaded.stream()
                .map(PreloadedLibraries::plainName)
                .anyMatch(loaded -> name.equals(loaded) || name.startsWith(loaded + "-"));
    }

    /** Runs the steps with the first login that is accepted. Records why if that fails. */
    private boolean succeeds(String database, Consumer<PostgresConnection> steps) {
        Optional<String> refusal = within(
                purpose.patience,
                () -> refusal(database, steps),
                () -> Optional.of("no answer within " + purpose.patience.toSeconds() + " s"));
        refusal.filter(why -> !unusable.containsKey(database))
                .ifPresent(why -> (purpose == Purpose.REHEARSAL ? unusable : notChecked).put(database, why));
        return refusal.isEmpty();
    }

    private Optional<String> refusal(String database, Consumer<PostgresConnection> steps) {
        List<String> refusals = new ArrayList<>();
        for (Login login : logins) {
            AtomicBoolean isLoggedIn = new AtomicBoolean();
            try {
                login.in(database, session -> {
                    isLoggedIn.set(true);
                    steps.accept(session);
                });
                return Optional.empty();
            } catch (TidemarkException failure) {
                String why = String.valueOf(failure.getMessage());
                refusals.add(why);
                if (keepsEverybodyOut(failure)) {
                    addUnusable(database, why);
                    break;
                }
                if (isLoggedIn.get()) {
                    return Optional.of(why);
                }
            }
        }
        return refusals.stream().min(Comparator.comparing(why -> why.contains("event_triggers")));
    }

    static boolean keepsEverybodyOut(TidemarkException failure) {
        return failure instanceof PostgresFailed error
                && OF_THE_DATABASE.matcher(error.sqlState().orElse("")).matches();
    }

    private static List<Row> rows(PostgresConnection session, String sql) {
        return await(session.query(sql)).rows();
    }

    private static List<String> texts(PostgresConnection session, String sql) {
        return rows(session, sql).stream().map(row -> text(row, 0)).toList();
    }

    private static String text(Row row, int column) {
        return requireNonNull(row.text(column));
    }
}
