package io.tidemark.pipeline.search.before;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.postgres.wal.MadeNames;
import io.tidemark.pipeline.postgres.wal.MadeWal;
import io.tidemark.pipeline.postgres.wal.RowChange;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.log.MadeArchive;
import io.tidemark.pipeline.repository.catalog.view.WalEnds;
import io.tidemark.pipeline.runtime.server.ServerAnswer;
import io.tidemark.pipeline.search.names.RemovedObjects;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class TurningPointSearchTest {
    private static final Instant NOON = Instant.parse("2026-11-22T12:00:00Z");

    private final MadeArchive archive = new MadeArchive();
    private final MadeWal wal = MadeWal.ofDefaults();
    private final MadeNames names = new MadeNames(wal);

    @BeforeEach
    void makeATable() {
        names.database(700, 5, "crm");
        names.schema(701, 5, 2200, "public");
        names.relation(702, 5, 16400, 2200, "orders", 'r');
    }

    @AfterEach
    void close() {
        archive.close();
    }

    @Test
    void severalDrops_mustBeChosenFrom_andEarlierOnesAreListed() {
        Lsn first = wal.dropTable(710, NOON, 5, 16400, 16400);
        names.relation(711, 5, 16420, 2200, "orders", 'r');
        wal.commit(711, NOON.plusSeconds(1));
        Lsn second = wal.dropTable(712, NOON.plusSeconds(2), 5, 16420, 16420);
        wal.commit(713, NOON.plusSeconds(3));
        wal.switched();
        wal.abort(714, NOON.plusSeconds(4));
        wal.switched();
        wal.commit(715, NOON.plusSeconds(5));

        assertThatThrownBy(() -> find("drop table orders")).hasMessageContaining("2 transactions match");
        TurningPoint found = find(
                UndoneStatement.parse("drop table orders"), all -> all.listed().get(0));

        assertThat(found.position()).isEqualTo(second);
        assertThat(found.along()).isEqualTo(TimelineId.FIRST);
        assertThat(found.later()).isEqualTo(2);
        assertThat(found.laterUntil()).isEqualTo(NOON.plusSeconds(5));
        assertThat(found.others()).extracting(TurningPoint.Other::position).containsExactly(first);
    }

    @Test
    void unknownName_isRefused_withSimilarNames() {
        wal.dropTable(710, NOON, 5, 16400, 16400);

        for (String statement : List.of("drop table order", "truncate orders", "drop database crm")) {
            assertThatThrownBy(() -> find(statement))
                    .isInstanceOfSatisfying(
                            RefusedForSafety.class,
                            refused -> assertThat(refused.hint().orElse("")).contains("dropped public.orders"))
                    .hasMessageContaining("000000010000000000000001");
        }
    }

    @Test
    void onlyDelete_isTaken_withoutAQuestion() {
        names.rows(710, 5, 16400, RowChange.Kind.UPDATED, 5);
        wal.commit(710, NOON);
        names.rows(711, 5, 16400, RowChange.Kind.DELETED, 40);
        Lsn commit = wal.commit(711, NOON.plusSeconds(1));
        wal.commit(712, NOON.plusSeconds(2));

        TurningPoint found = find("DELETE FROM orders WHERE id > 0;");

        assertThat(found.position()).isEqualTo(commit);
        assertThat(Candidates.rows(found.removed())).isEqualTo(40);
        assertThat(found.removed().databaseName()).isEqualTo("crm");
        assertThat(found.later()).isEqualTo(1);
    }

    @Test
    void severalDeletes_areNeverGuessed_andTheLargestAndTheNewestAreOffered() {
        names.rows(710, 5, 16400, RowChange.Kind.DELETED, 400);
        Lsn accident = wal.commit(710, NOON);
        for (int xid = 711; xid <= 730; xid++) {
            names.rows(xid, 5, 16400, RowChange.Kind.DELETED, 731 - xid);
            wal.commit(xid, NOON.plusSeconds(xid - 710));
        }
        UndoneStatement statement = UndoneStatement.parse("delete from orders");

        assertThatThrownBy(() -> find(statement, Candidates.Choice.NOBODY))
                .hasMessageContaining("21 transactions match")
                .extracting(TurningPointSearchTest::wholeText)
                .asString()
                .contains("--lsn " + accident + " --exclusive");
        assertThat(find(statement, candidates -> {
                            assertThat(candidates.listed())
                                    .extracting(RemovedObjects::xid)
                                    .hasSize(11)
                                    .startsWith(730L, 719L)
                                    .endsWith(710L);
                            return candidates.listed().get(10);
                        })
                        .position())
                .isEqualTo(accident);
        assertThat(find(statement.notBefore(NOON.plusSeconds(20)), Candidates.Choice.NOBODY)
                        .removed()
                        .xid())
                .isEqualTo(730);
    }

    @Test
    void onlyDelete_isNotTaken_whileAnotherOneHasNoEnd() {
        names.rows(710, 5, 16400, RowChange.Kind.DELETED, 1);
        wal.commit(710, NOON);
        names.rows(711, 5, 16400, RowChange.Kind.DELETED, 400);

        assertThatThrownBy(() -> find("delete from orders"))
                .isInstanceOf(RefusedForSafety.class)
                .hasMessageContaining("there may be more: transaction 711");
        assertThatThrownBy(() -> find("update orders"))
                .extracting(TurningPointSearchTest::wholeText)
                .asString()
                .contains("no committed update of public.orders", "pg_switch_wal");
        assertThatThrownBy(() -> find("update order"))
                .extracting(TurningPointSearchTest::wholeText)
                .asString()
                .contains("no table of that name");
    }

    @Test
    void dropBeforeAnUpgrade_isFound_ifTheNewSystemHasNone() {
        assertThat(findAfterAnUpgrade(later -> {}).system()).isEqualTo(MadeArchive.SYSTEM);
    }

    @Test
    void dropBeforeAnUpgrade_isNotTaken_ifTheNewSystemHasOneAndADoubt() {
        assertThatThrownBy(() -> findAfterAnUpgrade(later -> {
                    later.dropTable(810, NOON.plusSeconds(10), 5, 16400, 16400);
                    later.dropTable(811, NOON.plusSeconds(11), 5, 16999, 16999);
                }))
                .isInstanceOf(RefusedForSafety.class)
                .hasMessageContaining("there may be more: transaction 811");
    }

    @Test
    void dropBeforeAnUpgrade_isNotTaken_ifTheNewSystemMayHaveOne() {
        assertThatThrownBy(() -> findAfterAnUpgrade(later -> later.dropTable(811, NOON, 5, 16999, 16999)))
                .extracting(TurningPointSearchTest::wholeText)
                .asString()
                .contains("transaction 811", "--system-identifier " + MadeArchive.SYSTEM);
    }

    private TurningPoint findAfterAnUpgrade(Consumer<MadeWal> afterwards) {
        wal.dropTable(710, NOON, 5, 16400, 16400);
        archive.put(wal, TimelineId.FIRST);
        MadeWal later = MadeWal.ofDefaults().ofSystem(MadeWal.SYSTEM + 1);
        MadeNames laterNames = new MadeNames(later);
        laterNames.database(800, 5, "crm");
        laterNames.schema(801, 5, 2200, "public");
        laterNames.relation(802, 5, 16400, 2200, "orders", 'r');
        afterwards.accept(later);
        SystemIdentifier upgraded = new SystemIdentifier(MadeWal.SYSTEM + 1);
        archive.upgradeTo(upgraded);
        archive.put(later, TimelineId.FIRST);
        return TurningPointSearch.find(
                archive.repository(),
                List.of(upgraded, MadeArchive.SYSTEM),
                new TurningPointSearch.Along(null, /* chosen= */ false, ServerAnswer.NOT_ASKED),
                UndoneStatement.parse("drop table orders"),
                Candidates.Choice.NOBODY,
                archive.cpu());
    }

    private TurningPoint find(String statement) {
        return find(UndoneStatement.parse(statement), Candidates.Choice.NOBODY);
    }

    private TurningPoint find(UndoneStatement statement, Candidates.Choice choice) {
        if (archive.store().names().isEmpty()) {
            archive.put(wal, TimelineId.FIRST);
        }
        try {
            return TurningPointSearch.of(
                            "paris",
                            archive.log(),
                            new WalEnds(archive.log()).spans(null),
                            null,
                            ServerAnswer.NOT_ASKED,
                            archive.cpu())
                    .map(search -> search.find(statement, choice))
                    .orElseThrow();
        } catch (StatementAbsent absent) {
            throw absent.refusal();
        }
    }

    private static String wholeText(Throwable failure) {
        TidemarkException ours = (TidemarkException) failure;
        return ours.getMessage() + ours.details() + ours.hint().orElse("");
    }
}
