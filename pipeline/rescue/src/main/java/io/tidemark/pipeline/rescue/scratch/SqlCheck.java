package io.tidemark.pipeline.rescue.scratch;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;

import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.postgres.QueryResult;
import io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One of the user's checks: a query that must return one row, whose first column is true.
 *
 * @param name what reports call it
 */
public record SqlCheck(String name, String database, String query) {
    private static final Pattern IN_DATABASE =
            Pattern.compile("(?s)\\s*(?:\"((?:[^\"]|\"\")+)\"|([\\p{L}\\p{N}_][\\p{L}\\p{N}_.$-]*)):\\s(.*)");
    private static final int LONGEST_VALUE = 200;

    /**
     * Reads {@code DATABASE: QUERY}, or a query alone.
     *
     * @param otherwise the database if the text names none
     */
    public static SqlCheck parse(String name, String text, String otherwise) {
        Matcher named = IN_DATABASE.matcher(text);
        SqlCheck check = named.matches()
                ? new SqlCheck(
                        name,
                        named.group(1) == null ? named.group(2) : named.group(1).replace("\"\"", "\""),
                        named.group(3))
                : new SqlCheck(name, otherwise, text);
        if (check.query.isBlank()) {
            throw new UsageError(
                    "check " + name + " has no query", "write it as: 'shop: SELECT count(*) > 0 FROM orders'");
        }
        return check;
    }

    /** Runs the query in a session of its own, so that no check changes the settings of another. */
    public CheckResult run(ScratchServer server) {
        try {
            return judged(server.asSetIn(database, session -> {
                // After its first query, a transaction cannot become read-write any more.
                awaitDone(session.query("BEGIN READ ONLY; SELECT 1"));
                return await(session.query(query));
            }));
        } catch (PostgresFailed failure) {
            List<String> findings = new ArrayList<>(List.of(String.valueOf(failure.getMessage())));
            server.temporaryFiles().advice(failure).ifPresent(findings::add);
            return new CheckResult(name, database, /* passed= */ false, findings);
        }
    }

    private CheckResult judged(QueryResult result) {
        if (result.rows().size() != 1 || result.columns().isEmpty()) {
            return new CheckResult(
                    name,
                    database,
                    /* passed= */ false,
                    List.of("returned " + result.rows().size() + " rows, expected one whose first column is true"));
        }
        QueryResult.Row row = result.single();
        List<String> findings = new ArrayList<>();
        boolean passed = "t".equals(row.text(0));
        if (!passed) {
            findings.add("returned " + ("f".equals(row.text(0)) ? "false" : shown(row.text(0))) + ", expected true");
        }
        for (int column = 1; column < result.columns().size(); column++) {
            findings.add(result.columns().get(column) + " = " + shown(row.text(column)));
        }
        return new CheckResult(name, database, passed, findings);
    }

    private static String shown(@Nullable String stored) {
        String value = stored == null ? null : ServerEncoding.shown(stored);
        return value == null
                ? "NULL"
                : value.length() > LONGEST_VALUE ? value.substring(0, LONGEST_VALUE) + "…" : value;
    }
}
