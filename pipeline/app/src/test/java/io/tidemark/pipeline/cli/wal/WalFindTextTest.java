package io.tidemark.pipeline.cli.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.cli.TestCommands;
import io.tidemark.pipeline.cli.console.GlobalOptions;
import io.tidemark.pipeline.cli.console.GlobalOptions.Verbosity;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.json.Json;
import io.tidemark.pipeline.search.WalQueryOperation;
import io.tidemark.pipeline.search.find.LogEvent;
import io.tidemark.pipeline.search.find.LogQuery;
import io.tidemark.pipeline.search.find.LogSearch;
import io.tidemark.pipeline.search.find.TimeWindow;
import io.tidemark.pipeline.search.find.WrittenTransaction;
import io.tidemark.pipeline.search.names.WantedName;
import io.tidemark.pipeline.search.rows.TransactionDdl;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class WalFindTextTest {
    private static final Instant NOON = Instant.parse("2026-11-22T12:00:00Z");
    private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");
    private static final GlobalOptions OPTIONS = new GlobalOptions("it's.conf", List.of(), null, Verbosity.NORMAL);

    private static LogEvent commit(long xid, Instant time) {
        return new LogEvent(
                LogEvent.Kind.COMMIT, new WalLocation(TimelineId.FIRST, new Lsn(xid)), xid, time, List.of(), null);
    }

    private static LogEvent point(String name, Instant time) {
        return new LogEvent(
                LogEvent.Kind.RESTORE_POINT,
                new WalLocation(TimelineId.FIRST, new Lsn(0x3000060)),
                0,
                time,
                List.of(name),
                new TimelineId(2));
    }

    private static WalFindText text(LogQuery query, LogEvent... events) {
        LogSearch.Reach reach =
                new LogSearch.Reach(new SystemIdentifier(7), NOON, NOON.plusSeconds(90), new TreeMap<>());
        return new WalFindText(
                new WalQueryOperation.Searched("paris", reach, LogQuery.Found.of(List.of(events)), null),
                query,
                OPTIONS,
                BERLIN);
    }

    private static String printed(WalFindText text) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        PrintStream stream = new PrintStream(out, true, StandardCharsets.UTF_8);
        text.print(TestCommands.output(stream), TestCommands.output(stream));
        return out.toString(StandardCharsets.UTF_8);
    }

    private static LogQuery points() {
        return new LogQuery.RestorePoints("", TimeWindow.ALL, 5);
    }

    @Test
    void commitsAroundATime_endWithTheRestoreToIt() {
        LogQuery query = new LogQuery.AroundTime(NOON.plusSeconds(30), 5);

        assertThat(printed(text(query, commit(745, NOON), commit(746, NOON.plusSeconds(60)))))
                .isEqualTo("""
                time                       timeline  LSN    xid  what
                2026-11-22 13:00:00+01:00  1         0/2E9  745  commit
                2026-11-22 13:01:00+01:00  1         0/2EA  746  commit

                Searched the WAL in repository "paris", whose transactions ended from 2026-11-22 13:00:00+01:00 to 2026-11-22 13:01:30+01:00.

                to restore to 2026-11-22 13:00:30+01:00:
                  tidemark --config 'it'\\''s.conf' restore --to DIR --time '2026-11-22 12:00:30Z'
                """);
    }

    /** PostgreSQL cannot know that it has reached a time after the last commit. */
    @Test
    void timeAfterTheLastCommit_endsWithTheRestoreToThatCommit_andATimeBeforeTheFirstWithNone() {
        LogQuery future = new LogQuery.AroundTime(NOON.plusSeconds(3600), 5);
        LogQuery past = new LogQuery.AroundTime(NOON.minusSeconds(3600), 5);

        assertThat(printed(text(future, commit(745, NOON))))
                .contains("to restore to the last commit in the archive")
                .endsWith("restore --to DIR\n");
        assertThat(printed(text(past, commit(745, NOON)))).doesNotContain("restore --to");
    }

    @Test
    void nameOfARestorePoint_isQuotedForTheShell_andNeverReachesTheTerminalRaw() {
        assertThat(printed(text(points(), point("it's \"b\"", NOON))))
                .contains("restore point \"it's \"b\"\"")
                .endsWith("restore --to DIR --name 'it'\\''s \"b\"' --timeline 2\n");
        assertThat(printed(text(points(), point("x\u001b[2J\r\u202e", NOON))))
                .contains("restore point \"x\\u001b[2J\\u000d\\u202e\"")
                .endsWith("restore --to DIR --lsn 0/3000060 --timeline 2\n")
                .doesNotContain("\u001b", "\r", "\u202e");
        assertThat(printed(text(points(), point("a", NOON), point("a", NOON.plusSeconds(1)))))
                .as("the name stands for the first of the two")
                .endsWith("--lsn 0/3000060 --timeline 2\n");
        assertThat(printed(text(new LogQuery.RestorePoints("", TimeWindow.ALL, 1), point("a", NOON))))
                .as("there may be an older one of that name")
                .endsWith("--lsn 0/3000060 --timeline 2\n");
    }

    @Test
    void dropOfManyTables_endsWithTheRestoreToThePositionBefore() {
        LogEvent loss = new LogEvent(
                LogEvent.Kind.DROP,
                new WalLocation(TimelineId.FIRST, new Lsn(0x3000060)),
                747,
                NOON,
                List.of("crm.shop.orders", "crm.shop.\"a\u001b[2J\"", "c", "d"),
                null);

        assertThat(printed(text(new LogQuery.Losses(WantedName.ANY, TimeWindow.ALL, 5), loss)))
                .contains("  747  dropped crm.shop.orders, crm.shop.\"a\\u001b[2J\", c and 1 more\n")
                .contains("the last moment with crm.shop.orders, ")
                .endsWith("restore --to DIR --lsn 0/3000060 --exclusive\n")
                .doesNotContain("\u001b");
    }

    /** {@code restore --before} itself searches for the newest match, and shows what else would be lost. */
    @Test
    void dropOfOneTable_endsWithARestoreBeforeTheStatement() {
        LogEvent loss = new LogEvent(
                LogEvent.Kind.TRUNCATE,
                new WalLocation(TimelineId.FIRST, new Lsn(0x3000060)),
                747,
                NOON,
                List.of("crm.shop.\"it's\""),
                null);
        TimeWindow past = new TimeWindow(Instant.MIN, NOON.plusSeconds(1));

        assertThat(printed(text(new LogQuery.Losses(WantedName.ANY, TimeWindow.ALL, 5), loss)))
                .endsWith("restore --to DIR --before 'truncate crm.shop.\"it'\\''s\"'\n");
        assertThat(printed(text(new LogQuery.Losses(WantedName.ANY, past, 5), loss)))
                .as("there may be a newer one")
                .endsWith("restore --to DIR --lsn 0/3000060 --exclusive\n");
    }

    @Test
    void transaction_saysHowItEnded_andOnlyACommitCanBeRestoredTo() {
        assertThat(printed(text(WrittenTransaction.Outcome.COMMITTED)))
                .contains("  745  committed; wrote 1.0 MiB in 7 records from 0/3000000 on, with 2 subtransactions\n")
                .contains("restore --to DIR --xid 745 --exclusive\n")
                .endsWith("restore --to DIR --xid 745\n");
        assertThat(printed(text(WrittenTransaction.Outcome.ABORTED)))
                .contains("rolled back; wrote")
                .doesNotContain("restore --to");
    }

    private static WalFindText text(WrittenTransaction.Outcome outcome) {
        WrittenTransaction one = new WrittenTransaction(
                745,
                outcome,
                new WalLocation(TimelineId.FIRST, new Lsn(0x3000000)),
                new WalLocation(TimelineId.FIRST, new Lsn(0x3000060)),
                NOON,
                7,
                1 << 20,
                2,
                null,
                List.of(),
                TransactionDdl.NONE,
                /* rowsComplete= */ true);
        LogSearch.Reach reach = new LogSearch.Reach(new SystemIdentifier(7), NOON, NOON, new TreeMap<>());
        return new WalFindText(
                new WalQueryOperation.Searched("paris", reach, LogQuery.Found.ofTransactions(List.of(one)), null),
                new LogQuery.OfTransaction(745),
                OPTIONS,
                BERLIN);
    }

    @Test
    void emptyResult_saysWhichWalWasSearched() {
        assertThat(printed(text(points())))
                .startsWith("found no restore point\n\nSearched the WAL in repository \"paris\"")
                .contains("from 2026-11-22 13:00:00+01:00 to 2026-11-22 13:01:30+01:00")
                .contains("WAL that is missing was not searched")
                .doesNotContain("tidemark restore");
        assertThat(printed(text(new LogQuery.RestorePoints("x\u001b[2J", TimeWindow.ALL, 5))))
                .startsWith("found no restore point \"x\\u001b[2J\" (");
    }

    @Test
    void json_hasTheSame() {
        assertThat(Json.of(text(points(), point("a\"b", NOON)).json()))
                .hasToString("{\"repository\":\"paris\",\"system\":\"7\",\"from\":\"2026-11-22T12:00:00.000000Z\","
                        + "\"to\":\"2026-11-22T12:01:30.000000Z\",\"events\":[{\"event\":\"restore-point\","
                        + "\"time\":\"2026-11-22T12:00:00.000000Z\",\"timeline\":1,\"lsn\":\"0/3000060\",\"name\":\"a\\\"b\"}],"
                        + "\"restore\":[\"tidemark --config 'it'\\\\''s.conf' restore --to DIR --name 'a\\\"b' --timeline 2\"],"
                        + "\"notes\":[]}");
    }

    @Test
    void questionsThatExcludeEachOther_areRefusedWithTheirOptions() {
        WalFindOptions asked = new WalFindOptions();
        asked.time = "15:00";
        asked.restorePoint = "";
        Clock clock = Clock.fixed(NOON, BERLIN);

        assertThatThrownBy(() -> asked.query(clock))
                .isInstanceOf(UsageError.class)
                .hasMessageContaining("--time, --restore-point");
        asked.time = null;
        asked.from = "12:30";
        asked.to = "12:00";
        assertThatThrownBy(() -> asked.query(clock)).hasMessageContaining("--to 12:00 is before --from 12:30");
    }
}
