package io.tidemark.pipeline.server.start;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.QueryResult.Row;
import io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding;
import io.tidemark.pipeline.restore.plan.LostState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/** The libraries without which the stored columns of one database cannot be read. Blocks. */
final class ColumnLibraries {
    /**
     * Each row has a library, one of its functions, and a column that needs it. A value is printed by the functions of all types within
     * it. Every column also needs the access method of its table.
     */
    private static final String NEEDS = """
        WITH RECURSIVE parts (whole, part) AS (
            SELECT oid, typbasetype FROM pg_type WHERE typbasetype <> 0
            UNION ALL SELECT oid, typelem FROM pg_type WHERE typelem <> 0
            UNION ALL SELECT reltype, atttypid FROM pg_class c JOIN pg_attribute ON attrelid = c.oid WHERE reltype <> 0 AND attnum > 0
            UNION ALL SELECT rngtypid, rngsubtype FROM pg_range
            UNION ALL SELECT rngmultitypid, rngtypid FROM pg_range),
        needs (type, function) AS (
            SELECT t.oid, p.oid FROM pg_type t JOIN pg_proc p ON p.oid = typoutput WHERE prolang = 13
            UNION SELECT whole, function FROM needs JOIN parts ON part = type),
        stored AS (SELECT oid, relam FROM pg_class WHERE relkind IN ('r', 'm') AND relpersistence <> 't')
        SELECT probin, p.oid, name FROM (
            SELECT function, format('%s.%I', attrelid::regclass, attname) AS name
            FROM needs JOIN pg_attribute ON atttypid = type JOIN stored ON stored.oid = attrelid
            UNION ALL SELECT amhandler::oid, stored.oid::regclass::text FROM stored JOIN pg_am a ON a.oid = relam) used
        JOIN pg_proc p ON p.oid = function WHERE prolang = 13""";

    private record Users(SortedSet<String> functions, SortedSet<String> columns) {}

    private final PostgresConnection session;
    private final SortedMap<String, Users> libraries = new TreeMap<>();

    ColumnLibraries(PostgresConnection session) {
        this.session = session;
        for (Row row : await(session.query(NEEDS)).rows()) {
            Users users = libraries.computeIfAbsent(
                    requireNonNull(row.text(0)), any -> new Users(new TreeSet<>(), new TreeSet<>()));
            users.functions().add(requireNonNull(row.text(1)));
            users.columns().add(ServerEncoding.shown(requireNonNull(row.text(2))));
        }
    }

    boolean has(String library) {
        return libraries.containsKey(library);
    }

    /** Returns a sentence for each library whose file is missing. */
    List<String> missing(Predicate<String> isMissing) {
        return libraries.keySet().stream()
                .filter(isMissing)
                .map(library -> unreadable(library) + ", which this host lacks")
                .toList();
    }

    /** Asks the server to load each library, and returns a message for each failure. An installed library fails if one that it depends on is missing. */
    List<String> notLoaded() {
        List<String> failures = new ArrayList<>();
        libraries.forEach((library, users) -> users.functions().stream()
                .flatMap(function -> failureToLoad(function).stream())
                .findFirst()
                .ifPresent(why -> failures.add(unreadable(library) + ": " + why)));
        return failures;
    }

    /** The validator looks for a function as a call does, and does not run it. Source: PostgreSQL 15 to 18, pg_proc.c. */
    private Optional<String> failureToLoad(String function) {
        try {
            awaitDone(session.query("SELECT fmgr_c_validator(" + function + ")"));
            return Optional.empty();
        } catch (PostgresFailed failure) {
            String message = String.valueOf(failure.getMessage());
            return Optional.of(message.substring(Math.max(0, message.indexOf("ERROR"))));
        }
    }

    private String unreadable(String library) {
        return LostState.named(requireNonNull(libraries.get(library)).columns())
                + " cannot be read without the library " + library;
    }
}
