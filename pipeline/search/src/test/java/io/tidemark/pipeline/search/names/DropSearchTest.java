package io.tidemark.pipeline.search.names;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.postgres.wal.MadeNames;
import io.tidemark.pipeline.postgres.wal.MadeWal;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.log.MadeArchive;
import io.tidemark.pipeline.repository.catalog.view.WalEnds;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the search with names from the log alone. A scenario of the module {@code it} tests it with names from a backup. */
final class DropSearchTest {
    private static final Instant NOON = Instant.parse("2026-11-22T12:00:00Z");

    private final MadeArchive archive = new MadeArchive();
    private final MadeWal wal = MadeWal.ofDefaults();
    private final MadeNames names = new MadeNames(wal);

    @BeforeEach
    void makeADatabase() {
        names.database(700, 5, "crm");
        names.schema(701, 5, 2200, "public");
        names.schema(701, 5, 16390, "shop");
        names.relation(702, 5, 16400, 16390, "orders", 'r');
        names.relation(702, 5, 16401, 16390, "orders_pkey", 'i');
        names.relation(703, 5, 16410, 2200, "orders", 'r');
    }

    @AfterEach
    void close() {
        archive.close();
    }

    @Test
    void drops_areFoundByTheNamesThatTheTablesHadThen_theNewestFirst() {
        Lsn first = wal.removal(710, NOON, 5, List.of(16401, 16400), List.of(16400, 16401));
        names.relation(711, 5, 16420, 16390, "orders", 'r');
        names.changed(712, 5, 16420, 16390, "orders_old", 16420);
        wal.commit(712, NOON);
        Lsn renamed = wal.removal(713, NOON.plusSeconds(1), 5, List.of(16420), List.of(16420));

        assertThat(found(WantedName.ANY)).containsExactly("dropped shop.orders_old", "dropped shop.orders");
        assertThat(search(WantedName.ofRelation("Shop.ORDERS", null)))
                .extracting(RemovedObjects::lsn)
                .containsExactly(first);
        assertThat(search(WantedName.ofRelation("crm.shop.\"orders_old\"", null)))
                .extracting(RemovedObjects::lsn)
                .containsExactly(renamed);
        assertThat(found(WantedName.ofRelation("orders", "crm"))).isEmpty();
        assertThat(found(WantedName.ofRelation("shop.orders", "other"))).isEmpty();
    }

    @Test
    void truncation_isReported_butRewrittenTablesAreNot() {
        names.changed(720, 5, 16400, 16390, "orders", 16430);
        names.changed(720, 5, 16401, 16390, "orders_pkey", 16431);
        wal.removal(720, NOON, 5, List.of(), List.of(16401, 16400));
        // As after REINDEX.
        names.changed(721, 5, 16401, 16390, "orders_pkey", 16432);
        wal.removal(721, NOON, 5, List.of(), List.of(16431));
        // As after VACUUM FULL.
        names.rewriting(722, 5, 16440, 16390, "pg_temp_16400", 'r', 16400);
        names.changed(722, 5, 16400, 16390, "orders", 16440);
        names.changed(722, 5, 16440, 16390, "pg_temp_16400", 16430);
        wal.removal(722, NOON, 5, List.of(16440), List.of(16430));
        names.changed(723, 5, 16400, 16390, "orders", 16450);
        wal.removal(723, NOON, 5, List.of(), List.of(16440));

        assertThat(found(WantedName.ANY)).containsExactly("truncated shop.orders", "truncated shop.orders");
        assertThat(search(WantedName.ANY)).extracting(RemovedObjects::xid).containsExactly(723L, 720L);
    }

    @Test
    void tableCreatedAndDroppedInOneTransaction_andTemporaryTable_areNotReported() {
        names.relation(730, 5, 16460, 2200, "scratch", 'r');
        wal.removal(730, NOON, 5, List.of(16460), List.of(16460));
        wal.removal(731, NOON, 5, List.of(16470), List.of());

        assertThat(found(WantedName.ANY)).isEmpty();
    }

    @Test
    void tableWithoutAKnownName_isReportedByItsOid() {
        wal.removal(740, NOON, 5, List.of(16999), List.of(17001));

        assertThat(found(WantedName.ANY)).containsExactly("dropped a relation with OID 16999 whose name is not known");
        assertThat(found(WantedName.ofRelation("orders", null))).isEmpty();
    }

    @Test
    void commitWithThousandsOfTables_isReportedCompletely_evenAcrossSegments() {
        List<Integer> tables = IntStream.range(20_000, 23_000).boxed().toList();
        tables.forEach(table -> names.relation(745, 5, table, 16390, "t" + table, 'r'));
        while ((1 << 20) - wal.bytes().length % (1 << 20) > 40_000) {
            wal.record(21, 0, new byte[30_000]);
        }
        wal.removal(746, NOON, 5, tables, tables);

        assertThat(found(WantedName.ofRelation("shop.t20000", null))).containsExactly("dropped shop.t20000");
        assertThat(found(WantedName.ANY)).hasSize(3000);
    }

    @Test
    void renameThatIsRolledBack_changesNoName() {
        names.changed(750, 5, 16400, 16390, "renamed", 16400);
        wal.abort(750, NOON);
        wal.removal(751, NOON, 5, List.of(16400, 16401), List.of(16400, 16401));

        assertThat(found(WantedName.ANY)).containsExactly("dropped shop.orders");
    }

    @Test
    void renameThatIsRolledBackInALaterSegment_orThatACrashHasEnded_changesNoName() {
        names.changed(750, 5, 16400, 16390, "renamed", 16400);
        names.changed(751, 5, 16410, 2200, "crashed", 16410);
        wal.switched();
        wal.abort(750, NOON);
        wal.removal(752, NOON, 5, List.of(16400, 16410), List.of(16400, 16410));

        assertThat(found(WantedName.ANY)).containsExactly("dropped public.orders", "dropped shop.orders");
    }

    /** The record of the update and its three index entries are in different segments. */
    @ParameterizedTest
    @ValueSource(ints = {8, 32, 72, 80, 104, 144, 176, 224, 264})
    void renameAtTheEndOfASegment_isKnown(int room) {
        wal.commit(703, NOON);
        wal.fillUntil(room);
        names.changed(750, 5, 16400, 16390, "renamed", 16400);
        wal.commit(750, NOON);
        wal.removal(751, NOON, 5, List.of(16400), List.of(16400));

        assertThat(found(WantedName.ANY)).containsExactly("dropped shop.renamed");
    }

    @Test
    void droppedDatabase_isReportedWithTheTimeOfTheCommit() {
        Lsn files = wal.dropDatabase(760, NOON, 5);

        assertThat(search(WantedName.ofDatabase("CRM"))).singleElement().satisfies(found -> {
            assertThat(found.isDatabase()).isTrue();
            assertThat(found.lsn()).isEqualTo(files);
            assertThat(found.time()).isEqualTo(NOON);
            assertThat(found.databaseName()).isEqualTo("crm");
        });
        assertThat(search(WantedName.ofRelation("crm", null))).isEmpty();
    }

    private List<String> found(WantedName wanted) {
        return search(wanted).stream()
                .flatMap(one -> one.objects().stream())
                .map(object -> object.how() + " " + object)
                .toList();
    }

    private List<RemovedObjects> search(WantedName wanted) {
        if (archive.store().names().isEmpty()) {
            archive.put(wal, TimelineId.FIRST);
        }
        return new DropSearch(archive.log(), new Inventory(archive.objects(), MadeArchive.SYSTEM), archive.cpu())
                .newestFirst(new WalEnds(archive.log()).spans(null), wanted)
                .toList();
    }
}
