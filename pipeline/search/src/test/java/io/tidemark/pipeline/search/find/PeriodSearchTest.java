package io.tidemark.pipeline.search.find;

import static io.tidemark.pipeline.postgres.wal.RowChange.Kind.UPDATED;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.postgres.wal.MadeNames;
import io.tidemark.pipeline.postgres.wal.MadeWal;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.log.MadeArchive;
import io.tidemark.pipeline.repository.catalog.view.WalEnds;
import io.tidemark.pipeline.search.names.WantedName;
import io.tidemark.pipeline.search.rows.RowSearch;
import io.tidemark.pipeline.search.rows.WantedRows;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A story is the WAL in words: a transaction's number and what it does, or {@code /} for the next segment. {@code 1:commit@12} commits at second 12, and the period
 * is from second 10 to 20.
 */
@Tag("slow")
final class PeriodSearchTest {
    private static final Instant NOON = Instant.parse("2026-11-22T12:00:00Z");
    private static final int DATABASE = 5;
    private static final int ORDERS = 16_400;
    private static final int ITEMS = 16_410;
    private static final int NEW_FILE = 16_440;

    private final MadeArchive archive = new MadeArchive();
    private final MadeWal wal = MadeWal.ofDefaults();
    private final MadeNames names = new MadeNames(wal);
    private final Map<Lsn, Integer> commits = new HashMap<>();
    private final Map<Integer, List<Integer>> dropped = new HashMap<>();
    private final Map<Integer, List<Integer>> removedFiles = new HashMap<>();
    private int firstXid = 700;
    private int file = ORDERS;

    @AfterEach
    void close() {
        archive.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
        # story; the transactions of the period; the first and the last commit of any table
        1:update 1:commit@5 / 2:update 2:commit@10 3:update 3:commit@20 / 4:update 4:commit@21; 2: 1 row, 3: 1 row; 2 3
        1:update 1:update / 2:other 2:commit@5 / 3:other 3:commit@6 / 1:update 1:commit@12;      1: 3 rows;          1 1
        1:other 2:update / 1:other 1:commit@5 / 3:commit@6 / 2:commit@12;                        2: 1 row;           2 2
        1:update / 2:commit@5 / 3:commit@6 / 1:prepared@12;                            1: 1 row;           1 1
        1:update / 2:commit@5 / 1:abort@12 3:commit@13;                                          ;                   3 3
        1:commit@11 2:update 2:commit@12 3:update / 4:commit@19 / 5:commit@25 / 3:commit@26;     2: 1 row;           1 4
        1:update 2:update 2:commit@21 1:commit@20 3:commit@22;                                   1: 1 row;           1 1
        1:commit@5 / 2:update 2:commit@25;                                                       ;
        1:truncate 1:commit@11 / 2:update 2:commit@12;      1: truncated table crm.public.orders, 2: 1 row;          1 2
        1:truncate 1:update / 2:commit@5 / 1:commit@11;     1: 1 row truncated table crm.public.orders;              1 1
        1:truncate 1:commit@5 / 2:update 2:commit@12;       2: 1 row;                                                2 2
        1:commit@5 / 2:rewrite 2:commit@12;                 2: rewrote table crm.public.orders;                      2 2
        1:commit@5 / 2:drop 2:commit@12;                    2: dropped table crm.public.orders;                      2 2
        1:commit@5 / 2:dropOther 2:commit@12;               ;                                                        2 2
        """)
    void period_hasTheTransactionsThatCommitInIt_withAllTheirRecords(String story, String expected, String ends) {
        requirePeriod(story, expected, ends);
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
        1:update / 2:commit@5 / 7:commit@6 / 1:commit@12 8:update 8:commit@13; 1: 1 row, 8: 1 row; 1 8
        1:commit@4 / 7:update / 8:commit@6 / 7:commit@12;                      7: 1 row;           7 7
        """)
    void idsThatWrapAround_hideNoTransaction(String story, String expected, String ends) {
        firstXid = -4;
        requirePeriod(story, expected, ends);
    }

    private void requirePeriod(String story, String expected, String ends) {
        names.database(firstXid, DATABASE, "crm");
        names.relation(firstXid, DATABASE, ORDERS, 2200, "orders", 'r');
        names.relation(firstXid, DATABASE, ITEMS, 2200, "items", 'r');
        wal.commit(firstXid, NOON);
        wal.switched();
        for (String word : story.split(" ", -1)) {
            write(word.split("[:@]", -1));
        }
        archive.putInspected(wal, facts -> facts);
        Inventory inventory = new Inventory(archive.objects(), MadeArchive.SYSTEM);
        ArchivedPath path = ArchivedPath.all(archive.log(), inventory, new WalEnds(archive.log()).spans(null))
                .get(0);
        PeriodSearch search =
                new PeriodSearch(archive.log(), path, new TimeWindow(NOON.plusSeconds(10), NOON.plusSeconds(20)));
        List<String> found = new ArrayList<>();

        search.ofTable(
                new RowSearch(archive.log(), inventory, path.spans(), archive.cpu()),
                WantedRows.everything(WantedName.ofRelation("orders", null)),
                commit -> found.add(commits.get(commit.lsn()) + ":"
                        + (commit.tables().isEmpty()
                                ? ""
                                : " " + commit.of(UPDATED) + (commit.of(UPDATED) == 1 ? " row" : " rows"))
                        + (commit.ddl().isEmpty() ? "" : " " + commit.ddl().get(0))));

        assertThat(String.join(", ", found)).isEqualTo(expected == null ? "" : expected);
        assertThat(search.commits()
                        .map(both -> commits.get(both.first()) + " " + commits.get(both.last()))
                        .orElse(null))
                .isEqualTo(ends);
    }

    private void write(String[] parts) {
        if (parts[0].equals("/")) {
            wal.switched();
            return;
        }
        int number = Integer.parseInt(parts[0]);
        int xid = firstXid + number;
        Instant time = NOON.plusSeconds(parts.length < 3 ? 0 : Integer.parseInt(parts[2]));
        switch (parts[1]) {
            case "update" -> names.rows(xid, DATABASE, file, UPDATED, 1);
            case "other" -> names.rows(xid, DATABASE, ITEMS, UPDATED, 1);
            case "abort" -> wal.abort(xid, time);
            case "prepared" -> commits.put(wal.longCommitPrepared(xid, time, 0), number);
            case "drop" -> remove(number, List.of(ORDERS), ORDERS);
            case "dropOther" -> remove(number, List.of(ITEMS), ITEMS);
            case "truncate" -> newFile(number, List.of());
            case "rewrite" -> {
                names.rewriting(xid, DATABASE, NEW_FILE, 2200, "pg_temp_16400", 'r', ORDERS);
                newFile(number, List.of(NEW_FILE));
                names.changed(xid, DATABASE, NEW_FILE, 2200, "pg_temp_16400", ORDERS);
            }
            default ->
                commits.put(
                        removedFiles.containsKey(number)
                                ? wal.removal(xid, time, DATABASE, dropped.get(number), removedFiles.get(number))
                                : wal.commit(xid, time),
                        number);
        }
    }

    private void newFile(int number, List<Integer> relations) {
        names.changed(firstXid + number, DATABASE, ORDERS, 2200, "orders", NEW_FILE);
        remove(number, relations, ORDERS);
        file = NEW_FILE;
    }

    private void remove(int number, List<Integer> relations, int removedFile) {
        dropped.put(number, relations);
        removedFiles.put(number, List.of(removedFile));
    }
}
