package io.tidemark.it.rescue;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** A drawn schema with the table {@code item}, and drawn work on it. Rows whose ID is a multiple of 3 are those that a DELETE takes. */
final class DrawnSchema {
    final String name;
    final String item;
    final boolean hasKey;
    final Shape shape;
    final boolean hasTrigger;
    final boolean hasOldRows;

    private final Random random;
    private final boolean isFrom18;
    private int nextId = 1000;

    enum Shape {
        PLAIN,
        PARTITIONED,
        INHERITED
    }

    DrawnSchema(String name, Random random, int major) {
        this.name = name;
        this.item = name + ".item";
        this.random = random;
        this.isFrom18 = major >= 18;
        this.hasKey = random.nextInt(3) > 0;
        this.shape = Shape.values()[random.nextInt(3)];
        this.hasTrigger = random.nextBoolean();
        this.hasOldRows = random.nextBoolean();
    }

    /** Returns the statements that make it. */
    String create() {
        String key = hasKey ? ", PRIMARY KEY (id, part)" : "";
        List<String> all = new ArrayList<>(List.of(
                "CREATE SCHEMA @ AUTHORIZATION keeper",
                "CREATE TYPE @.mood AS ENUM ('sad', 'ok', 'glad')",
                "CREATE TABLE @.other (id integer PRIMARY KEY, mood @.mood)",
                "CREATE TABLE @.item (id integer, part integer, n serial, name text, mood @.mood DEFAULT 'ok', price numeric, moods @.mood[],"
                        + " touched integer DEFAULT 0, note text DEFAULT 'none'" + key + ")"
                        + (shape == Shape.PARTITIONED ? " PARTITION BY LIST (part)" : "")));
        if (shape == Shape.PARTITIONED) {
            all.add("CREATE TABLE @.first PARTITION OF @.item FOR VALUES IN (0)");
            all.add("CREATE TABLE @.second PARTITION OF @.item FOR VALUES IN (1)");
        }
        all.add(rows("@.item", 1, 60, "i % 2", hasOldRows));
        if (!hasKey) {
            all.add(rows("@.item", 1, 9, "i % 2", hasOldRows));
        }
        if (hasOldRows) {
            all.add(
                    "ALTER TABLE @.item ADD CONSTRAINT priced CHECK (price > 0) NOT VALID; COMMENT ON CONSTRAINT priced ON @.item IS 'new'");
            all.add(
                    isFrom18 && random.nextInt(4) > 0
                            ? "ALTER TABLE @.item ADD CONSTRAINT named NOT NULL name NOT VALID"
                            : "");
        }
        // A table that is made now has these constraints as valid ones.
        if (shape != Shape.PLAIN) {
            all.add(
                    shape == Shape.PARTITIONED
                            ? "CREATE TABLE @.third PARTITION OF @.item FOR VALUES IN (2)"
                            : "CREATE TABLE @.third (" + (hasKey ? key.substring(2) : "") + ") INHERITS (@.item)");
            all.add(rows("@.third", 61, 90, "2", /* breaksConstraints= */ false));
        }
        if (hasTrigger) {
            all.add(
                    "CREATE FUNCTION @.touch() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.touched := NEW.touched + 1; RETURN NEW; END'");
            all.add("CREATE TRIGGER touch BEFORE INSERT OR UPDATE ON @.item FOR EACH ROW EXECUTE FUNCTION @.touch()");
        }
        all.add("CREATE VIEW @.cheap AS SELECT id, name FROM @.item WHERE price < 9");
        sometimes(
                all,
                "GRANT SELECT (id, name), INSERT ON @.item TO clerk; GRANT SELECT ON @.cheap TO clerk WITH GRANT OPTION");
        sometimes(all, "ALTER TABLE @.item OWNER TO keeper");
        sometimes(all, "ALTER DEFAULT PRIVILEGES IN SCHEMA @ GRANT SELECT ON TABLES TO web");
        sometimes(
                all,
                "ALTER DEFAULT PRIVILEGES GRANT ALL ON TABLES TO web; ALTER DEFAULT PRIVILEGES GRANT USAGE ON SCHEMAS TO web;"
                        + " ALTER DEFAULT PRIVILEGES GRANT USAGE ON SEQUENCES TO web");
        sometimes(
                all,
                "CREATE PUBLICATION changes FOR TABLE @.other, ONLY @.item (id, part, name) WHERE (id > 5)"
                        + " WITH (publish = insert, publish_via_partition_root)");
        return String.join(";\n", all).replace("@", name);
    }

    private void sometimes(List<String> all, String statement) {
        all.add(random.nextBoolean() ? statement : "");
    }

    private static String rows(String table, int first, int last, String part, boolean breaksConstraints) {
        String old = "CASE WHEN " + breaksConstraints + " AND i % 12 = 0 THEN ";
        return "INSERT INTO " + table + " (id, part, n, name, mood, price, moods, note) SELECT i, " + part + ", i, "
                + old
                + "NULL ELSE E'it''s\\t\"' || i END, (enum_range(NULL::@.mood))[1 + i % 3], " + old
                + "-1 ELSE i + 0.5 END, enum_range(NULL::@.mood), nullif('note ' || i, 'note 7') FROM generate_series("
                + first + ", " + last + ") i";
    }

    /** Returns an INSERT of a new row. */
    String insert() {
        int id = nextId++;
        return "INSERT INTO " + item + " (id, part, n, name, price) VALUES (" + id + ", " + id % 2 + ", " + id
                + ", 'later', 1)";
    }

    /** Returns a statement that gives a value of the enum another label, or lets two values swap theirs. */
    String relabel() {
        String rename = "ALTER TYPE " + name + ".mood RENAME VALUE ";
        return random.nextBoolean()
                ? rename + "'sad' TO 'blue'"
                : rename + "'sad' TO 'x'; " + rename + "'ok' TO 'sad'; " + rename + "'x' TO 'ok'";
    }
}
