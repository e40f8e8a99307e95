package io.tidemark.pipeline.search.rows;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.postgres.wal.RowChange.Kind.DELETED;
import static io.tidemark.pipeline.postgres.wal.RowChange.Kind.INSERTED;
import static io.tidemark.pipeline.postgres.wal.RowChange.Kind.UPDATED;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.postgres.wal.MadeNames;
import io.tidemark.pipeline.postgres.wal.MadeWal;
import io.tidemark.pipeline.postgres.wal.RowChange;
import io.tidemark.pipeline.postgres.wal.log.ChangedFiles;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.postgres.wal.log.RelationLengths;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.log.MadeArchive;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.catalog.view.WalEnds;
import io.tidemark.pipeline.search.names.WantedName;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
final class RowSearchTest {

    private static final Instant NOON = Instant.parse("2026-11-22T12:00:00Z");
    private static final int ORDERS = 16400;
    private static final int ITEMS = 16410;

    private final MadeArchive archive = new MadeArchive();
    private final MadeWal wal = MadeWal.ofDefaults();
    private final MadeNames names = new MadeNames(wal);
    private final List<String> doubts = new ArrayList<>();

    @BeforeEach
    void makeTables() {
        names.database(700, 5, "crm");
        names.relation(700, 5, ORDERS, 2200, "orders", 'r');
        names.relation(700, 5, 16403, 99, "pg_toast_16400", 't');
        names.relation(700, 5, ITEMS, 2200, "items", 'r');
        wal.commit(700, NOON);
    }

    @AfterEach
    void close() {
        archive.close();
    }

    @Test
    void rows_areCountedByKind_withoutToastAndOtherTables() {
        names.copy(710, 5, ORDERS, 300);
        names.rows(710, 5, ORDERS, INSERTED, 2);
        names.delete(710, 5, ORDERS, 0x08);
        names.rows(710, 5, 16403, DELETED, 50);
        names.rows(710, 5, ITEMS, DELETED, 9);
        names.rows(710, 6, ORDERS, DELETED, 8);
        names.rows(710, 5, ORDERS, UPDATED, 4);
        names.rows(710, 5, ORDERS, DELETED, 5);
        Lsn commit = wal.commit(710, NOON);

        assertThat(found("orders")).containsExactly("710 crm.public.orders 301/4/5");
        assertThat(search().ofTransaction(new TreeSet<>(Set.of(710L)), wal.start(), commit)
                        .tables())
                .map(RowSearchTest::words)
                .containsExactly(
                        "crm.public.orders 301/4/5",
                        "crm.public.items 0/0/9",
                        "file 6/16400 (its name is not known) 0/0/8");
    }

    @Test
    void rollbacks_countNothing_andSubtransactionsCountForTheirParent() {
        names.rows(710, 5, ORDERS, DELETED, 100);
        wal.abort(710, NOON);
        names.rows(712, 5, ORDERS, DELETED, 20);
        wal.abort(712, NOON);
        names.rows(713, 5, ORDERS, DELETED, 3);
        wal.switched();
        wal.commit(800, NOON);
        wal.switched();
        wal.commitWith(711, NOON, 713);

        assertThat(found("orders")).containsExactly("711 crm.public.orders 0/0/3");
        assertThat(doubts).isEmpty();
    }

    @Test
    void transactionWithoutAnEnd_isADoubt() {
        names.rows(710, 5, ORDERS, DELETED, 100);

        assertThat(found("orders")).isEmpty();
        assertThat(doubts).singleElement().asString().contains("transaction 710", "not in the archive");
    }

    @Test
    void rewrittenTable_isFollowedIntoItsNewFile_andCopiedRowsAreNoInserts() {
        names.rewriting(710, 5, 16440, 2200, "pg_temp_16400", 'r', ORDERS);
        names.rows(710, 5, 16440, INSERTED, 500);
        names.changed(710, 5, ORDERS, 2200, "orders", 16440);
        names.changed(710, 5, 16440, 2200, "pg_temp_16400", ORDERS);
        names.rows(710, 5, 16440, INSERTED, 1);
        wal.commit(710, NOON);
        wal.switched();
        names.rows(711, 5, 16440, DELETED, 501);
        wal.commit(711, NOON);

        assertThat(found("orders")).containsExactly("710 crm.public.orders 1/0/0", "711 crm.public.orders 0/0/501");
    }

    @Test
    void rewriteAndRenameThatAreRolledBackInALaterSegment_hideNoDelete() {
        names.rewriting(710, 5, 16440, 2200, "pg_temp_16400", 'r', ORDERS);
        names.changed(710, 5, ORDERS, 2200, "other", 16440);
        names.changed(710, 5, 16440, 2200, "pg_temp_16400", ORDERS);
        wal.switched();
        wal.abort(710, NOON);
        wal.switched();
        names.rows(711, 5, ORDERS, DELETED, 7);
        wal.commit(711, NOON);

        assertThat(found("orders")).containsExactly("711 crm.public.orders 0/0/7");
        assertThat(found("other")).isEmpty();
    }

    /** The metadata of 1.3.0 lacks a changed row whose index entry has gone into a list. */
    @Test
    void rewrittenTable_isFollowed_evenWithoutTheRowThatGivesItTheFile() {
        names.rewriting(710, 5, 16440, 2200, "pg_temp_16400", 'r', ORDERS);
        wal.removal(710, NOON, 5, List.of(16440), List.of(ORDERS));
        wal.switched();
        names.rows(711, 5, 16440, DELETED, 501);
        wal.commit(711, NOON);

        assertThat(found("orders")).containsExactly("711 crm.public.orders 0/0/501");
    }

    @Test
    void rowsInAFileThatNothingNames_areUnsure_inASegmentOfTheirOwnToo() {
        wal.switched();
        names.rows(710, 5, 17000, DELETED, 9);
        wal.commit(710, NOON);
        names.rows(711, 5, 17001, DELETED, 9);
        wal.abort(711, NOON);
        UnsureChanges unsure = new UnsureChanges();

        search().ofTable(
                        WantedRows.of(WantedName.ofRelation("orders", null), WantedRows.Children.INCLUDED, DELETED),
                        Lsn.INVALID,
                        LogSpan.END,
                        unsure);

        assertThat(unsure.doubts()).singleElement().asString().contains("transaction 710", "9 deleted in file 5/17000");
    }

    @Test
    void partitionsOfAllLevels_count_andAMovedRowIsOneUpdate() {
        names.relation(710, 5, 16500, 2200, "events", 'p');
        names.relation(710, 5, 16510, 2200, "y2026", 'p');
        names.relation(710, 5, 16520, 2200, "jan", 'r');
        names.relation(710, 5, 16530, 2200, "feb", 'r');
        wal.switched();
        names.attach(710, 5, 16520, 16510);
        names.attach(710, 5, 16530, 16510);
        names.attach(710, 5, 16510, 16500);
        wal.commit(710, NOON);
        wal.switched();
        names.delete(711, 5, 16520, 0x10);
        names.rows(711, 5, 16530, INSERTED, 1);
        wal.commit(711, NOON);
        wal.switched();
        names.rows(712, 5, 16520, DELETED, 2);
        names.rows(712, 5, 16530, DELETED, 6);
        wal.commit(712, NOON);

        assertThat(found("events"))
                .containsExactly("711 crm.public.jan 0/1/0", "712 crm.public.feb 0/0/6, crm.public.jan 0/0/2");
        assertThat(found("events", WantedRows.Children.INCLUDED, Set.of(UPDATED)))
                .containsExactly("711 crm.public.jan 0/1/0");
        assertThat(found("events", WantedRows.Children.INCLUDED, Set.of(DELETED)))
                .singleElement()
                .asString()
                .startsWith("712");
        assertThat(found("events", WantedRows.Children.LEFT_OUT, Set.of(DELETED)))
                .isEmpty();
    }

    @Test
    void metadata_namesTheChangedFiles_andSegmentsOfOtherTablesAreNotRead() {
        wal.switched();
        names.copy(710, 5, ORDERS, 3);
        names.rows(710, 5, ITEMS, DELETED, 1);
        wal.commit(710, NOON);
        List<ChangedFiles> changed = new ArrayList<>();
        // With metadata that names no file, only a search that reads the segment can find the rows.
        archive.putInspected(wal, facts -> {
            changed.add(facts.changed());
            return with(facts, ChangedFiles.NONE);
        });

        assertThat(changed)
                .containsExactly(
                        ChangedFiles.NONE,
                        new ChangedFiles(
                                List.of(16400L),
                                List.of(),
                                List.of(16410L),
                                new RelationLengths(
                                        List.of(new RelationLengths.Length(5, 16400, 1)),
                                        List.of(),
                                        /* isShortened= */ false)));
        assertThat(found("orders")).isEmpty();
    }

    @Test
    void segmentsOfAnOlderVersion_areRead() {
        wal.switched();
        names.rows(710, 5, ORDERS, DELETED, 4);
        wal.commit(710, NOON);
        archive.putInspected(wal, facts -> with(facts, ChangedFiles.UNKNOWN));

        assertThat(await(archive.objects().facts(ObjectNames.segment(MadeArchive.SYSTEM, segment(2))))
                        .json()
                        .toString())
                .doesNotContain("changed");
        assertThat(found("orders")).containsExactly("710 crm.public.orders 0/0/4");
    }

    @ParameterizedTest
    @ValueSource(ints = {8, 16, 24, 32, 40, 48, 64, 72, 80, 88, 96, 104})
    void deleteAndCommitAtTheEndOfASegment_areFound(int room) {
        wal.fillUntil(room);
        names.rows(710, 5, ORDERS, DELETED, 1);
        wal.commit(710, NOON);

        assertThat(found("orders")).containsExactly("710 crm.public.orders 0/0/1");
    }

    @Test
    void missingSegment_isADoubt() {
        wal.switched();
        names.rows(710, 5, ORDERS, DELETED, 100);
        wal.commit(710, NOON);
        wal.switched();
        names.rows(711, 5, ORDERS, DELETED, 1);
        wal.commit(711, NOON);
        archive.putInspected(wal, facts -> facts);
        awaitDone(archive.store().delete(ObjectNames.segment(MadeArchive.SYSTEM, segment(2))));

        assertThat(found("orders")).containsExactly("711 crm.public.orders 0/0/1");
        assertThat(doubts).containsExactly("segment " + segment(2) + " is missing or cannot be read");
    }

    private static WalSegmentName segment(int number) {
        return new WalSegmentName(TimelineId.FIRST, 0, number);
    }

    private static LogFacts with(LogFacts facts, ChangedFiles changed) {
        return new LogFacts(
                facts.records(),
                facts.xids(),
                facts.ends(),
                facts.parameters(),
                facts.restorePoints(),
                facts.checkpoints(),
                facts.newTimelines(),
                facts.removals(),
                facts.databaseRemovals(),
                facts.tablespaceChanges(),
                facts.names(),
                facts.transactions(),
                facts.damage(),
                facts.cut(),
                changed,
                null);
    }

    private List<String> found(String table) {
        return found(table, WantedRows.Children.INCLUDED, EnumSet.allOf(RowChange.Kind.class));
    }

    private List<String> found(String table, WantedRows.Children children, Set<RowChange.Kind> kinds) {
        List<String> found = new ArrayList<>();
        doubts.addAll(search().ofTable(
                        new WantedRows(WantedName.ofRelation(table, null), children, kinds, /* withDdl= */ false),
                        Lsn.INVALID,
                        LogSpan.END,
                        commit -> found.add(commit.xid() + " "
                                + commit.tables().stream()
                                        .map(RowSearchTest::words)
                                        .collect(Collectors.joining(", "))))
                .doubts());
        return found;
    }

    private static String words(TableRows rows) {
        return rows.table() + " " + rows.inserted() + "/" + rows.updated() + "/" + rows.deleted();
    }

    private RowSearch search() {
        if (archive.store().names().isEmpty()) {
            archive.putInspected(wal, facts -> facts);
        }
        return new RowSearch(
                archive.log(),
                new Inventory(archive.objects(), MadeArchive.SYSTEM),
                new WalEnds(archive.log()).spans(null),
                archive.cpu());
    }
}
