package io.tidemark.pipeline.rescue.scratch;

import io.tidemark.pipeline.postgres.SqlText;
import java.util.List;
import java.util.stream.Collectors;

/** Pieces of SQL that the parts of a script share. Pure. */
final class ScriptText {
    /** A statement that works under any search path, and sets the one for Tidemark's and pg_dump's own statements. */
    static final String SAFE_PATH = "SET search_path = " + SearchPath.SAFE + ";\n";

    /** A setting in which the script keeps the search path of production. */
    static final String KEPT_PATH = "tidemark.search_path";

    /** Sets the search path of production. */
    static final String PATH_FOR_ROWS = pathBeginningWith("");

    /** Does the same for pg_dump's definitions, which name the objects of pg_catalog without their schema. */
    static final String PATH_FOR_DEFINITIONS = pathBeginningWith("pg_catalog");

    private ScriptText() {}

    /** Returns statements that set the search path of production, after some other schemas. */
    static String pathBeginningWith(String first) {
        String path = (first.isEmpty() ? "" : SqlText.literal(first + ", ") + " || ") + "current_setting('" + KEPT_PATH
                + "')";
        return SAFE_PATH + block("BEGIN PERFORM set_config('search_path', " + path + ", false); END");
    }

    /** Returns a text in dollar quotes, which stand on lines of their own. */
    static String dollarQuoted(String text) {
        return SqlText.dollarQuoted("\n" + text + "\n");
    }

    /** Returns the statement that runs a block of PL/pgSQL. */
    static String block(String body) {
        return "DO " + dollarQuoted(body) + ";\n";
    }

    /** Returns an array of relations, which are given with their schemas and quoted for SQL. */
    static String relations(List<String> names) {
        return names.stream().map(SqlText::literal).collect(Collectors.joining(", ", "ARRAY[", "]::regclass[]"));
    }
}
