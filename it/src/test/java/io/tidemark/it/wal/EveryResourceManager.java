package io.tidemark.it.wal;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.pipeline.postgres.wal.RmgrId;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Collectors;

/** Statements that make a server write records of all its resource managers, and most types of records. */
final class EveryResourceManager {
    private static final List<String> STATEMENTS = List.of(
            // so many transactions that their states and times need more than one page
            "CREATE TABLE counted (number integer)",
            "DO $$ BEGIN FOR i IN 1 .. 33000 LOOP BEGIN INSERT INTO counted VALUES (i); EXCEPTION WHEN division_by_zero THEN END; END LOOP; END $$",
            "CREATE TABLE everything (id serial PRIMARY KEY, word text, place point, words tsvector, numbers integer[])",
            "INSERT INTO everything (word, place, words, numbers) SELECT 'w' || i, point(i % 97, i % 89), to_tsvector('simple', 'w' || i || ' v' || i % 50), ARRAY[i, i % 7] "
                    + "FROM generate_series(1, 1000) i",
            "CREATE INDEX ON everything USING hash (word)",
            "CREATE INDEX ON everything USING gin (words)",
            "CREATE INDEX ON everything USING gist (place)",
            "CREATE INDEX ON everything USING spgist (place)",
            "CREATE INDEX ON everything USING brin (id) WITH (pages_per_range = 1, autosummarize = off)",
            "CREATE EXTENSION bloom",
            "CREATE INDEX ON everything USING bloom (id)",
            "INSERT INTO everything (word, place, words, numbers) SELECT 'x' || i, point(i % 83, i % 79), to_tsvector('simple', 'x' || i), ARRAY[i] "
                    + "FROM generate_series(1, 1000) i",
            "UPDATE everything SET word = word || 'y', place = point(1, id) WHERE id % 3 = 0",
            "DELETE FROM everything WHERE id % 2 = 0 OR id > 1500",
            "VACUUM everything",
            "SELECT brin_summarize_new_values('everything_id_idx')",
            "INSERT INTO everything (word, place) SELECT 'z', point(i, i) FROM generate_series(1, 500) i",
            // Two transactions lock one row, because a subtransaction counts as another transaction.
            "BEGIN; SELECT 1 FROM everything WHERE id = 1 FOR KEY SHARE; SAVEPOINT a; UPDATE everything SET word = 'm' WHERE id = 1; COMMIT",
            "SELECT pg_replication_origin_create('elsewhere')",
            "SELECT pg_replication_origin_advance('elsewhere', '0/1234')",
            "SELECT pg_replication_origin_drop('elsewhere')",
            "SET allow_in_place_tablespaces = on",
            "CREATE TABLESPACE beside LOCATION ''",
            "CREATE TABLE there (number integer) TABLESPACE beside",
            "DROP TABLE there",
            "DROP TABLESPACE beside",
            "CREATE DATABASE copied STRATEGY file_copy",
            "DROP DATABASE copied",
            "VACUUM FULL pg_class",
            "TRUNCATE everything",
            "DROP TABLE everything, counted");

    private EveryResourceManager() {}

    /** Fails unless records of all resource managers were compared. */
    static void requireAll(List<InspectedRecord> inspected) {
        // Compares only the names: there are too many records to print.
        assertThat(inspected.stream().map(InspectedRecord::resourceManager).collect(Collectors.toSet()))
                .containsAll(RmgrId.names());
    }

    static void write(Connection session) throws SQLException {
        for (String statement : STATEMENTS) {
            Cluster.execute(session, statement);
        }
    }
}
