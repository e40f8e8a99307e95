package io.tidemark.it.rescue;

import java.util.List;
import java.util.Random;

/**
 * Clients and their purchases with a drawn design, for mistakes in which keys pass from one row to another. Later work finds a client
 * by its name, so it means the same client whatever the mistake has done to the keys. The word SHOP stands for the schema.
 */
final class DrawnClients {
    static final List<String> TABLES = List.of("SHOP.client", "SHOP.purchase");

    /** Says whose each purchase is. */
    static final String OWNERS =
            "(SELECT p.no, c.name FROM SHOP.purchase p LEFT JOIN SHOP.client c ON c.id = p.client)";

    private final Random random;
    private int fresh = 1000;

    DrawnClients(Random random) {
        this.random = random;
    }

    private String oneOf(String... all) {
        return all[random.nextInt(all.length)];
    }

    /** @param bytes in hex; they are valid in the encoding of the database */
    String create(String bytes) {
        boolean partitioned = random.nextBoolean();
        return """
                CREATE TABLE SHOP.client (id integer PRIMARY KEY, name text, credit integer, visits integer, stamp text, raw text,
                    boss integer, score integer GENERATED ALWAYS AS (credit + visits) STORED) %s;
                %s
                CREATE TABLE SHOP.purchase (no integer %s, client integer REFERENCES SHOP.client ON UPDATE %s ON DELETE %s,
                    amount integer DEFAULT 1, note text);
                CREATE FUNCTION SHOP.stamp() RETURNS trigger LANGUAGE plpgsql AS $f$ BEGIN
                    NEW.stamp := concat(NEW.stamp, '+');
                    RETURN NEW;
                END $f$;
                CREATE TRIGGER stamp BEFORE %s UPDATE OF credit ON SHOP.client FOR EACH ROW EXECUTE FUNCTION SHOP.stamp();
                ALTER TABLE SHOP.client ENABLE %s TRIGGER stamp;
                INSERT INTO SHOP.client (id, name, credit, visits, raw, boss)
                    SELECT i, 'client ' || i, i, 0, convert_from('\\x%s', getdatabaseencoding()), nullif(i / 4, 0) FROM generate_series(1, 12) i;
                INSERT INTO SHOP.purchase SELECT i, i %% 10 + 1 FROM generate_series(1, 20) i;
                %s
                """.formatted(
                        partitioned ? "PARTITION BY RANGE (id)" : "",
                        partitioned
                                ? "CREATE TABLE SHOP.low PARTITION OF SHOP.client FOR VALUES FROM (0) TO (6); CREATE TABLE SHOP.high PARTITION OF SHOP.client DEFAULT;"
                                : "",
                        oneOf("PRIMARY KEY", "PRIMARY KEY", ""),
                        oneOf("CASCADE", "CASCADE", "SET NULL"),
                        oneOf("CASCADE", "SET NULL"),
                        oneOf("", "INSERT OR"),
                        oneOf("", "ALWAYS"),
                        bytes,
                        partitioned
                                ? ""
                                : oneOf(
                                        "",
                                        "ALTER TABLE SHOP.client ADD FOREIGN KEY (boss) REFERENCES SHOP.client ON UPDATE CASCADE ON DELETE SET NULL;"));
    }

    private String some(String column) {
        return " %s %% %d = %d".formatted(column, 2 + random.nextInt(4), random.nextInt(2));
    }

    /** Returns one statement of the mistake. */
    String mistake() {
        fresh += 10;
        // The keys take a detour, because PostgreSQL checks each row at once.
        String rekey =
                "UPDATE SHOP.client SET id = id - 500 WHERE id BETWEEN -50 AND 50; UPDATE SHOP.client SET id = %s WHERE id < -100;";
        return switch (random.nextInt(9)) {
            case 0 -> rekey.formatted("id + 499");
            case 1 -> rekey.formatted("(id + 500) # 1");
            case 2 -> "DELETE FROM SHOP.client WHERE" + some("id") + ";";
            case 3, 4 -> "UPDATE SHOP.client SET credit = 0 WHERE" + oneOf(" true", some("id")) + ";";
            case 5 -> "UPDATE SHOP.purchase SET amount = amount + 5 WHERE" + some("no") + ";";
            case 6 -> "UPDATE SHOP.purchase SET client = (SELECT max(id) FROM SHOP.client) WHERE" + some("no") + ";";
            case 7 -> "COPY SHOP.purchase (no) FROM PROGRAM 'seq %d %d';".formatted(fresh, fresh + 3);
            default ->
                "WITH gone AS (DELETE FROM SHOP.client WHERE" + some("id")
                        + " RETURNING *) INSERT INTO SHOP.client (id, name) SELECT id, name || ' anew' FROM gone;";
        };
    }

    /** Returns later work on rows that the mistake may have changed too. It uses no value that the mistake has written. */
    String laterWork() {
        fresh += 10;
        String client = " name = 'client %d'".formatted(1 + random.nextInt(12));
        String known = client + " AND name IN (SELECT name FROM live.client INTERSECT SELECT name FROM twin.client)";
        return switch (random.nextInt(8)) {
            case 0, 1 -> "INSERT INTO SHOP.purchase SELECT " + fresh + ", id FROM SHOP.client WHERE" + known;
            case 2, 3 -> "UPDATE SHOP.client SET visits = visits + 1 WHERE" + known;
            case 4 ->
                "UPDATE SHOP.purchase SET note = 'paid' WHERE" + some("no")
                        + " AND no IN (SELECT no FROM live.purchase INTERSECT SELECT no FROM twin.purchase)";
            case 5 -> "UPDATE SHOP.client SET id = " + fresh + " WHERE" + known;
            case 6 ->
                "ALTER TABLE SHOP.%s ADD c%d text[] DEFAULT '{a,b}'".formatted(oneOf("client", "purchase"), fresh);
            default -> "INSERT INTO SHOP.client (id, name) VALUES (%d, 'new %<d')".formatted(fresh);
        };
    }
}
