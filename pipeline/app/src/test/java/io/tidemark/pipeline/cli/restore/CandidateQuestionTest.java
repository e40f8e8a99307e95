package io.tidemark.pipeline.cli.restore;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.cli.TestCommands;
import io.tidemark.pipeline.cli.text.Confirmation;
import io.tidemark.pipeline.postgres.wal.heap.RelationKind;
import io.tidemark.pipeline.search.before.Candidates;
import io.tidemark.pipeline.search.before.UndoneStatement;
import io.tidemark.pipeline.search.names.RemovedObject;
import io.tidemark.pipeline.search.names.RemovedObjects;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.scheduler.Schedulers;

final class CandidateQuestionTest {

    private final ByteArrayOutputStream said = new ByteArrayOutputStream();
    private final PrintStream err = new PrintStream(said, true, StandardCharsets.UTF_8);
    private final Candidates candidates = new Candidates(
            UndoneStatement.parse("delete from orders"),
            List.of(deleted(712, 1), deleted(711, 5000)),
            2,
            List.of(),
            null,
            RemovedObjects::lsn);

    private static RemovedObjects deleted(long xid, long rows) {
        return new RemovedObjects(
                new WalSegmentName(TimelineId.FIRST, 0, 1),
                new Lsn(xid * 16),
                xid,
                Instant.EPOCH,
                5,
                "crm",
                List.of(new RemovedObject(
                        RemovedObject.How.ROWS_DELETED, 16400, RelationKind.TABLE, "public", "orders", 0, rows)));
    }

    private Confirmation typing(String text) {
        return new Confirmation(
                err, new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)), Schedulers.immediate());
    }

    @Test
    void number_choosesItsLine_andLeavesTheNextAnswer() {
        Confirmation person = typing("2\ny\n");

        assertThat(new CandidateQuestion(TestCommands.output(err), person)
                        .of(candidates)
                        .xid())
                .isEqualTo(711);
        awaitDone(person.ask("restore"));
        assertThat(said.toString(StandardCharsets.UTF_8))
                .contains(
                        "1 row of public.orders was deleted",
                        "5000 rows of public.orders were deleted in database crm",
                        "--lsn 0/2C70 --exclusive",
                        "[1-2]");
    }

    @Test
    void forAnUndoScript_listAndHint_nameOptionsThatItAccepts() {
        Candidates toUndo = new Candidates(
                candidates.statement().with(UndoneStatement.Remedy.UNDO_SCRIPT),
                candidates.listed(),
                2,
                List.of(),
                null,
                RemovedObjects::lsn);

        assertThatThrownBy(() -> new CandidateQuestion(TestCommands.output(err), null).of(toUndo))
                .isInstanceOfSatisfying(
                        RefusedForSafety.class,
                        refused -> assertThat(refused.hint().orElseThrow()).endsWith("--xid 711 --database crm"));
        assertThat(said.toString(StandardCharsets.UTF_8)).contains("--xid 712").doesNotContain("--lsn");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\n", "y\n", "0\n", "3\n", "711\n", "99999999999\n"})
    void otherAnswer_choosesNothing(String answer) {
        assertThatThrownBy(() -> new CandidateQuestion(TestCommands.output(err), typing(answer)).of(candidates))
                .isInstanceOf(UsageError.class);
    }

    @Test
    void withoutATerminal_theListIsPrinted_andNothingIsChosen() {
        assertThatThrownBy(() -> new CandidateQuestion(
                                TestCommands.output(err), new Confirmation(err, null, Schedulers.immediate()))
                        .of(candidates))
                .isInstanceOf(RefusedForSafety.class);
        assertThat(said.toString(StandardCharsets.UTF_8)).contains("5000 rows").doesNotContain("which one?");
    }
}
