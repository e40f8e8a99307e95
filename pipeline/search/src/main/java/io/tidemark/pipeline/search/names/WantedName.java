package io.tidemark.pipeline.search.names;

import static io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding.mayBeGuessedAs;

import java.util.Collections;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The name that a person searches for.
 *
 * @param database null for any
 * @param schema null for any
 * @param name null for any
 */
public record WantedName(
        What what,
        @Nullable String database,
        @Nullable String schema,
        @Nullable String name) {
    /** Matches everything. */
    public static final WantedName ANY = new WantedName(What.ANYTHING, null, null, null);

    private static final String DEFAULT_SCHEMA = "public";

    /** The kind of object that is wanted. */
    public enum What {
        ANYTHING,
        RELATION,
        /** The relations that were dropped together with their schema. */
        SCHEMA,
        DATABASE
    }

    /**
     * Parses the name of a relation as SQL spells it: {@code orders} in the default schema, {@code shop.orders}, {@code
     * crm.shop."Odd Name"}.
     *
     * @param database used if the text has no database; null for any
     * @throws IllegalArgumentException naming the reason
     */
    public static WantedName ofRelation(String text, @Nullable String database) {
        List<String> parts = SqlIdentifiers.parse(text);
        return switch (parts.size()) {
            case 1 -> new WantedName(What.RELATION, database, DEFAULT_SCHEMA, parts.get(0));
            case 2 -> new WantedName(What.RELATION, database, parts.get(0), parts.get(1));
            case 3 -> new WantedName(What.RELATION, parts.get(0), parts.get(1), parts.get(2));
            default ->
                throw new IllegalArgumentException("'" + text + "' has " + parts.size()
                        + " parts, expected schema.table or database.schema.table");
        };
    }

    /**
     * Parses the name of a database.
     *
     * @throws IllegalArgumentException naming the reason
     */
    public static WantedName ofDatabase(String text) {
        return new WantedName(What.DATABASE, single(text, "database"), null, null);
    }

    /**
     * Parses the name of a schema. The result matches what was dropped together with the schema.
     *
     * @throws IllegalArgumentException naming the reason
     */
    public static WantedName ofSchema(String text, @Nullable String database) {
        List<String> parts = SqlIdentifiers.parse(text);
        return parts.size() == 2
                ? new WantedName(What.SCHEMA, parts.get(0), parts.get(1), null)
                : new WantedName(What.SCHEMA, database, single(text, "schema"), null);
    }

    /** Returns the same name in a database. */
    public WantedName in(String other) {
        return new WantedName(what, other, schema, name);
    }

    private static String single(String text, String what) {
        List<String> parts = SqlIdentifiers.parse(text);
        if (parts.size() > 1) {
            throw new IllegalArgumentException("'" + text + "' has " + parts.size() + " parts, and is to be a " + what);
        }
        return parts.get(0);
    }

    /** Whether a name is the wanted one. */
    enum Fit {
        NO,
        /** A part of the name is not known, and the others fit. */
        UNKNOWN,
        YES
    }

    Fit fit(@Nullable String inDatabase, RemovedObject object) {
        boolean isDatabase = object.how() == RemovedObject.How.DATABASE_DROPPED;
        if (what != What.ANYTHING && (what == What.DATABASE) != isDatabase) {
            return Fit.NO;
        }
        return fit(inDatabase, object.schema(), object.name());
    }

    /** Each part is null if it is not known. */
    Fit fit(@Nullable String inDatabase, @Nullable String inSchema, @Nullable String found) {
        return Collections.min(List.of(part(database, inDatabase), part(schema, inSchema), part(name, found)));
    }

    private static Fit part(@Nullable String typed, @Nullable String found) {
        if (typed == null || mayBeGuessedAs(typed, found)) {
            return Fit.YES;
        }
        return found == null ? Fit.UNKNOWN : Fit.NO;
    }

    /**
     * Returns a number that is small for similar names, for hints. Each different letter counts two and another schema one;
     * upper and lower case count nothing.
     */
    public int distance(RemovedObject object) {
        String found = object.name();
        String sought = what == What.DATABASE ? database : name;
        if (sought == null || found == null) {
            return Integer.MAX_VALUE;
        }
        int letters = edits(sought.toLowerCase(Locale.ROOT), found.toLowerCase(Locale.ROOT));
        return 2 * letters + (schema == null || schema.equals(object.schema()) ? 0 : 1);
    }

    private static int edits(String a, String b) {
        int[] row = new int[b.length() + 1];
        for (int j = 0; j <= b.length(); j++) {
            row[j] = j;
        }
        for (int i = 1; i <= a.length(); i++) {
            int diagonal = row[0];
            row[0] = i;
            for (int j = 1; j <= b.length(); j++) {
                int changed = diagonal + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.min(changed, 1 + Math.min(row[j], row[j - 1]));
            }
        }
        return row[b.length()];
    }

    /** Returns the name as SQL spells it. */
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        for (String part : new String[] {database, schema, name}) {
            if (part != null) {
                text.append(text.length() == 0 ? "" : ".").append(SqlIdentifiers.quote(part));
            }
        }
        return text.length() == 0 ? "anything" : text.toString();
    }
}
