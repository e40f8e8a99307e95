package io.tidemark.it.rescue;

import java.util.List;
import java.util.Random;

/**
 * A schema with a drawn design, and drawn statements for it. Each statement touches the rows of one group alone, so the work on two
 * groups is independent. The word SHOP in a statement stands for the schema.
 */
final class DrawnShop {
    static final String PARENT = "SHOP.\"pa'rent \"\"$$\"\"\"";
    static final List<String> TABLES = List.of(PARENT, "SHOP.child", "SHOP.log");

    /** The only row of this group is locked by others while the bad transaction updates it. */
    static final int SHARED_GROUP = 2;

    private static final int GROUP_SIZE = 100_000;

    private final Random random;
    private final boolean hasIdentity;
    private final boolean hasTextKey;
    private int numbers;

    DrawnShop(Random random) {
        this.random = random;
        this.hasTextKey = random.nextInt(3) == 0;
        this.hasIdentity = !hasTextKey && random.nextBoolean();
    }

    private String oneOf(String... all) {
        return all[random.nextInt(all.length)];
    }

    String create() {
        String key = hasTextKey ? "text" : "bigint";
        boolean partitioned = random.nextBoolean();
        return """
                CREATE SCHEMA SHOP;
                CREATE TABLE %1$s (id %2$s %3$s %4$s, n integer, gone integer, pos integer UNIQUE %5$s, doc json, "long\nname" text,
                    real float8, at timestamptz, raw bytea, list text[], twice integer GENERATED ALWAYS AS (n * 2) STORED,
                    grp integer GENERATED ALWAYS AS (n / %10$d) STORED);
                ALTER TABLE %1$s DROP gone;
                CREATE TABLE SHOP.child (n integer, part integer, parent %2$s REFERENCES %1$s (id) ON UPDATE CASCADE ON DELETE %6$s,
                    spot point, PRIMARY KEY (n, part)) %7$s;
                %8$s
                CREATE TABLE SHOP.log (what text, doc json);
                CREATE FUNCTION SHOP.note() RETURNS trigger LANGUAGE plpgsql AS $f$ BEGIN
                    INSERT INTO SHOP.log VALUES (concat_ws(' ', current_setting('shop.step', true), TG_OP, OLD.n, NEW.n), OLD.doc);
                    RETURN NULL;
                END $f$;
                CREATE TRIGGER note AFTER INSERT OR UPDATE OR DELETE ON %1$s FOR EACH ROW EXECUTE FUNCTION SHOP.note();
                ALTER TABLE %1$s ENABLE %9$s TRIGGER note;
                """.formatted(
                                PARENT,
                                key,
                                hasIdentity ? "GENERATED ALWAYS AS IDENTITY" : "",
                                oneOf("PRIMARY KEY", "NOT NULL UNIQUE", "UNIQUE"),
                                oneOf("", "DEFERRABLE"),
                                oneOf("CASCADE", "SET NULL"),
                                partitioned ? "PARTITION BY LIST (part)" : "",
                                partitioned
                                        ? "CREATE TABLE SHOP.even PARTITION OF SHOP.child FOR VALUES IN (0); CREATE TABLE SHOP.odd PARTITION OF SHOP.child DEFAULT;"
                                        : "",
                                oneOf("", "ALWAYS"),
                                GROUP_SIZE)
                + step()
                + insert(0, 20)
                + step()
                + insert(1, 20)
                + step()
                + insert(SHARED_GROUP, 1);
    }

    /** The log has no key, and the number of a step tells its rows apart. */
    private String step() {
        return "SET shop.step = " + numbers++ + "; ";
    }

    private String key(String number) {
        return hasTextKey ? "E'k\\\\ \\t\"' || (" + number + ")" : "(" + number + ")";
    }

    private String insert(int group, int rows) {
        int first = group * GROUP_SIZE + numbers;
        numbers += rows;
        return """
                INSERT INTO %1$s (id, n, pos, doc, "long\nname", real, at, raw, list) OVERRIDING SYSTEM VALUE
                    SELECT %2$s, i, i, ('{"n":  ' || i || '}')::json,
                        CASE i %% 5 WHEN 0 THEN (SELECT string_agg(md5((i * j)::text), '') FROM generate_series(1, 300) j)
                            WHEN 1 THEN E'\\\\.\\n\\r(größer, "a")' WHEN 2 THEN '' END,
                        1.0::float8 / (i + 3), '2026-01-01 00:00:00.123456+01'::timestamptz + i * interval '1 h', int4send(i), ARRAY[NULL, 'NULL', i::text]
                    FROM generate_series(%3$d, %4$d) i;
                INSERT INTO SHOP.child SELECT i * 2 + j, j, %2$s, point(i, 0.1) FROM generate_series(%3$d, %4$d) i, generate_series(0, 1) j;
                """.formatted(PARENT, key("i"), first, first + rows - 1);
    }

    String statement(int group) {
        String some = " n %% %d = %d ".formatted(2 + random.nextInt(4), random.nextInt(2));
        String parents = " WHERE grp = " + group + " AND" + some + ";";
        String children = " WHERE n / %d = %d AND".formatted(2 * GROUP_SIZE, group) + some + ";";
        String mirror = " WHERE grp = " + group + ";";
        return step()
                + switch (random.nextInt(9)) {
                    case 0 -> "DELETE FROM " + PARENT + parents;
                    case 1 -> "UPDATE " + PARENT + " SET doc = '[" + numbers + "]', real = NULL" + parents;
                    case 2 -> "UPDATE " + PARENT + " SET \"long\nname\" = \"long\nname\" || '!'" + parents;
                    case 3 -> insert(group, 1 + random.nextInt(6));
                    case 4 ->
                        hasIdentity
                                ? "UPDATE " + PARENT + " SET n = n" + parents
                                : "UPDATE " + PARENT + " SET id = " + key("-n::bigint * 10000 - " + numbers) + parents;
                    case 5 -> "UPDATE SHOP.child SET part = 1 - least(part, 1), spot = NULL" + children;
                    case 6 -> "DELETE FROM SHOP.child" + children;
                    case 7 -> "SELECT FROM " + PARENT + parents.replace(";", oneOf(" FOR UPDATE;", " FOR SHARE;"));
                    // Neighbours swap their unique values.
                    default ->
                        "UPDATE " + PARENT + " SET pos = -pos - 1" + mirror + step() + "UPDATE " + PARENT
                                + " SET pos = CASE WHEN (-pos - 1) % " + GROUP_SIZE
                                + " < 10 THEN (-pos - 1) # 1 ELSE -pos - 1 END" + mirror;
                };
    }

    String updateOfSharedRow() {
        return step() + "UPDATE " + PARENT + " SET doc = '\"" + numbers + "\"' WHERE grp = " + SHARED_GROUP;
    }

    /** Returns a statement for the schema live that depends on what the bad transaction has done. It may find no row to work on. */
    String dependent() {
        String live = PARENT.replace("SHOP", "live");
        String twin = PARENT.replace("SHOP", "twin");
        String newcomer = "INSERT INTO " + live + " (id, n, pos) OVERRIDING SYSTEM VALUE SELECT %s, 999999, %s FROM "
                + twin + " t WHERE %3$s NOT IN (SELECT %3$s FROM " + live + ") LIMIT 1";
        return switch (random.nextInt(5)) {
            case 0 -> "UPDATE " + live + " SET real = 7 WHERE grp = " + SHARED_GROUP;
            case 1 -> newcomer.formatted("id", "999999", "id");
            case 2 -> newcomer.formatted(key("999999"), "pos", "pos");
            case 3 ->
                "INSERT INTO live.child SELECT -1, 0, id FROM " + live + " WHERE id NOT IN (SELECT id FROM " + twin
                        + ") LIMIT 1";
            default ->
                "DELETE FROM " + live
                        + " WHERE id = (SELECT parent FROM twin.child c WHERE n NOT IN (SELECT n FROM live.child)"
                        + " AND parent IN (SELECT id FROM " + live + ") LIMIT 1)";
        };
    }
}
