package io.tidemark.pipeline.rescue.undo;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.postgres.wal.heap.RelationKind;
import io.tidemark.pipeline.search.names.Ddl;
import io.tidemark.pipeline.search.names.TableNames;
import io.tidemark.pipeline.search.names.WantedName;
import io.tidemark.pipeline.search.rows.TableRows;
import io.tidemark.pipeline.search.rows.TransactionDdl;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** In each case the transaction has updated a row of the tables a and b, and has run DDL on a. */
final class MigrationTest {
    private static final List<TableRows> ROWS =
            List.of(new TableRows(table("a"), 0, 1, 0), new TableRows(table("b"), 0, 1, 0));

    private static TableNames.Table table(String name) {
        return new TableNames.Table(new TableNames.Id(5, name.hashCode()), "shop", "public", name);
    }

    private static TransactionDdl ddl(String actions) {
        return new TransactionDdl(
                Stream.of(actions.split(" ", -1))
                        .map(action -> new Ddl(
                                Ddl.Action.valueOf(action),
                                table("a"),
                                table("a"),
                                RelationKind.TABLE,
                                List.of(),
                                List.of()))
                        .toList(),
                List.of(),
                List.of());
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
        # the DDL; loaded beside; brought back; undone; undone in its other columns; lines about the rest
        COLUMNS_DROPPED;           a;  ''; b;  a;  0
        COLUMNS_CHANGED REWRITTEN; a;  ''; b;  a;  0
        REWRITTEN;                 ''; ''; b;  a;  0
        TRUNCATED;                 ''; ''; ab; ''; 0
        TRUNCATED COLUMNS_DROPPED; a;  ''; b;  a;  1
        DROPPED;                   ''; a;  b;  ''; 0
        DROPPED CREATED;           a;  ''; b;  ''; 1
        CREATED;                   ''; ''; b;  ''; 1
        RENAMED;                   a;  ''; b;  ''; 2
        """)
    void eachTable_hasItsWayBack_orIsNamed(
            String actions, String altered, String dropped, String undone, String inColumns, int rest) {
        Migration migration = Migration.of(7, ddl(actions), ROWS);

        assertThat(Stream.of(
                                migration.altered(),
                                migration.dropped(),
                                migration.withRows(),
                                migration.alteredWithRows())
                        .map(tables -> tables.stream().map(WantedName::name).reduce("", String::concat)))
                .containsExactly(altered, dropped, undone, inColumns);
        assertThat(migration.rest()).hasSize(rest);
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
        # the DDL; whether it prevents the undo of all tables; of a; of a's unaltered columns
        TRUNCATED;       false; false; false
        COLUMNS_CHANGED; true;  false; false
        COLUMNS_DROPPED; true;  true;  false
        REWRITTEN;       true;  true;  false
        RENAMED;         true;  true;  true
        DROPPED;         true;  true;  true
        """)
    void ddl_isRefusedWithoutARecovery_onlyIfThatIsCertain(
            String action, boolean ofAll, boolean ofA, boolean ofColumns) {
        List<WantedName> a = List.of(WantedName.ofRelation("a", null));
        List<WantedName> b = List.of(WantedName.ofRelation("b", null));

        assertThat(Stream.of(
                                new Undo.Request(List.of(), null, UndoneColumns.WHOLE_ROWS),
                                new Undo.Request(a, null, UndoneColumns.WHOLE_ROWS),
                                new Undo.Request(a, null, UndoneColumns.UNALTERED),
                                new Undo.Request(b, null, UndoneColumns.WHOLE_ROWS))
                        .map(request -> Migration.prevents(ddl(action), request)))
                .containsExactly(ofAll, ofA, ofColumns, false);
    }
}
