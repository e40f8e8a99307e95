package io.tidemark.pipeline.search.before;

import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.postgres.wal.RowChange;
import io.tidemark.pipeline.search.names.RemovedObject.How;
import io.tidemark.pipeline.search.names.RemovedObjects;
import io.tidemark.pipeline.search.names.WantedName;
import io.tidemark.pipeline.search.rows.WantedRows;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The statement that a restore is to undo, as the user typed it or copied it from a log: {@code DROP TABLE IF EXISTS
 * shop.orders CASCADE;}.
 *
 * @param how what it does
 * @param wanted the object's name
 * @param children whether a DELETE or an UPDATE reaches partitions
 * @param since it is searched for from this time on
 * @param column the one that an ALTER TABLE drops; null for other statements
 * @param hasCondition whether the user has written a WHERE, which no search can use
 */
public record UndoneStatement(
        How how,
        WantedName wanted,
        WantedRows.Children children,
        Instant since,
        @Nullable String column,
        boolean hasCondition,
        Remedy remedy,
        Reach reach) {

    /** How far the search must go. */
    public enum Reach {
        /** To the last WAL of the server, if that answers. */
        SERVER,
        ARCHIVE
    }

    /** What the user does about the statement. The options that name a transaction depend on it. */
    public enum Remedy {
        RESTORE,
        UNDO_SCRIPT
    }

    private static final String EXPECTED =
            "write it as in SQL: --before 'drop table shop.orders', 'truncate orders', 'drop database crm', 'drop schema shop',"
                    + " 'alter table orders drop column note', 'delete from orders' or 'update orders'";

    private static final String IDENTIFIER = "(?:(?:[uU]&)?\"(?:[^\"]|\"\")*+\"|[\\w$\\P{ASCII}]++)";

    /** A DELETE or an UPDATE up to the end of the table's name. The rest is ignored, because the WAL does not contain statements. */
    private static final Pattern OF_ROWS = Pattern.compile(
            "\\s*(?:(?<delete>delete\\s+from)|update)(?<only>\\s+only(?=[\\s\"]))?+(?=[\\s\"])\\s*(?<name>" + IDENTIFIER
                    + "(?:\\s*\\.\\s*" + IDENTIFIER + ")*+)(?=[\\s;*]|$)",
            Pattern.CASE_INSENSITIVE);

    private static final Pattern WHERE = Pattern.compile("\\bwhere\\b", Pattern.CASE_INSENSITIVE);

    /** An ALTER TABLE up to the first column that it drops. */
    private static final Pattern OF_COLUMN = Pattern.compile(
            "\\s*alter\\s+table(?:\\s+if\\s+exists)?+(?:\\s+only(?=[\\s\"]))?+\\s*(?<name>" + IDENTIFIER
                    + "(?:\\s*\\.\\s*"
                    + IDENTIFIER + ")*+)[\\s*]*+(?:[^;]*?,\\s*)??drop\\b(?!\\s+constraint\\b)(?:\\s+column\\b)?+"
                    + "(?:\\s+if\\s+exists\\b)?+\\s*(?<column>" + IDENTIFIER + ")(?=[\\s;,]|$)",
            Pattern.CASE_INSENSITIVE);

    private UndoneStatement(How how, WantedName wanted) {
        this(
                how,
                wanted,
                WantedRows.Children.INCLUDED,
                Instant.MIN,
                null,
                /* hasCondition= */ false,
                Remedy.RESTORE,
                Reach.SERVER);
    }

    /** The part of the statement before the name. */
    private static final Pattern BEGINNING = Pattern.compile(
            "\\s*(?:(?<truncate>truncate)(?:\\s+table)?|drop\\s+(?<kind>(?:materialized\\s+|foreign\\s+)?(?:table|view)|sequence|database|schema))"
                    + "(?:\\s+if\\s+exists)?(?:\\s+only)?(?=[\\s\"])",
            Pattern.CASE_INSENSITIVE);

    /** The part that may follow the name. */
    private static final Pattern END = Pattern.compile(
            "(?:\\s*\\*)?(?:\\s+(?:restart|continue)\\s+identity)?(?:\\s+(?:cascade|restrict))?(?:\\s+(?:with\\s*)?\\(\\s*force\\s*\\))?[\\s;]*$",
            Pattern.CASE_INSENSITIVE);

    /** @throws UsageError if the text is not a DROP, TRUNCATE, DELETE or UPDATE of a named object */
    public static UndoneStatement parse(String text) {
        Matcher rows = OF_ROWS.matcher(text);
        if (rows.lookingAt()) {
            return ofRows(text, rows);
        }
        Matcher column = OF_COLUMN.matcher(text);
        if (column.lookingAt()) {
            return ofColumn(text, column);
        }
        Matcher beginning = BEGINNING.matcher(text);
        if (!beginning.lookingAt()) {
            throw new UsageError(
                    "--before '" + text + "' is not a DROP, TRUNCATE, DELETE or UPDATE of a named object", EXPECTED);
        }
        String behind = text.substring(beginning.end());
        Matcher end = END.matcher(behind);
        String name = end.find() ? behind.substring(0, end.start()) : behind;
        String kind =
                beginning.group("kind") == null ? "" : beginning.group("kind").toLowerCase(Locale.ROOT);
        try {
            return switch (kind) {
                case "database" -> new UndoneStatement(How.DATABASE_DROPPED, WantedName.ofDatabase(name));
                case "schema" -> new UndoneStatement(How.DROPPED, WantedName.ofSchema(name, null));
                case "" -> new UndoneStatement(How.TRUNCATED, WantedName.ofRelation(name, null));
                default -> new UndoneStatement(How.DROPPED, WantedName.ofRelation(name, null));
            };
        } catch (IllegalArgumentException refused) {
            throw new UsageError(
                    "--before '" + text + "': " + refused.getMessage(),
                    name.contains(",") ? "name only one of them: all were removed at the same moment" : EXPECTED,
                    refused);
        }
    }

    private static UndoneStatement ofRows(String text, Matcher found) {
        try {
            return new UndoneStatement(
                    found.group("delete") == null ? How.ROWS_UPDATED : How.ROWS_DELETED,
                    WantedName.ofRelation(found.group("name"), null),
                    found.group("only") == null ? WantedRows.Children.INCLUDED : WantedRows.Children.LEFT_OUT,
                    Instant.MIN,
                    null,
                    WHERE.matcher(text).find(found.end()),
                    Remedy.RESTORE,
                    Reach.SERVER);
        } catch (IllegalArgumentException refused) {
            throw new UsageError("--before '" + text + "': " + refused.getMessage(), EXPECTED, refused);
        }
    }

    private static UndoneStatement ofColumn(String text, Matcher found) {
        try {
            return new UndoneStatement(
                    How.COLUMN_DROPPED,
                    WantedName.ofRelation(found.group("name"), null),
                    WantedRows.Children.INCLUDED,
                    Instant.MIN,
                    WantedName.ofRelation(found.group("column"), null).name(),
                    /* hasCondition= */ false,
                    Remedy.RESTORE,
                    Reach.SERVER);
        } catch (IllegalArgumentException refused) {
            throw new UsageError("--before '" + text + "': " + refused.getMessage(), EXPECTED, refused);
        }
    }

    /** Returns the same statement, for which only the WAL from a time on is searched. */
    public UndoneStatement notBefore(Instant time) {

        return new UndoneStatement(how, wanted, children, time, column, hasCondition, remedy, reach);
    }

    /** Returns the same statement in a database, unless it names one itself. */
    public UndoneStatement in(String database) {
        return wanted.database() != null
                ? this
                : new UndoneStatement(how, wanted.in(database), children, since, column, hasCondition, remedy, reach);
    }

    public UndoneStatement with(Remedy other) {
        return new UndoneStatement(how, wanted, children, since, column, hasCondition, other, reach);
    }

    public UndoneStatement with(Reach other) {
        return new UndoneStatement(how, wanted, children, since, column, hasCondition, remedy, other);
    }

    /** Returns what the statement does to single rows; empty for a DROP or a TRUNCATE. */
    public Optional<RowChange.Kind> rows() {
        return how.isOfRows()
                ? Optional.of(how == How.ROWS_DELETED ? RowChange.Kind.DELETED : RowChange.Kind.UPDATED)
                : Optional.empty();
    }

    boolean isOf(RemovedObjects removed) {
        Instant time = removed.time();
        return (time == null || !time.isBefore(since))
                && !partOf(removed).objects().isEmpty();
    }

    /** A transaction may truncate a table, and then drop it. */
    RemovedObjects partOf(RemovedObjects removed) {
        return removed.with(
                removed.objects().stream().filter(one -> one.how() == how).toList());
    }

    /** For messages: {@code drop of shop.orders}. */
    @Override
    public String toString() {
        return switch (how) {
                    case TRUNCATED -> "truncate ";
                    case DROPPED, DATABASE_DROPPED -> "drop of ";
                    case COLUMN_DROPPED -> "drop of column " + column + " of ";
                    case ROWS_DELETED -> "delete from ";
                    case ROWS_UPDATED -> "update of ";
                }
                + wanted;
    }
}
