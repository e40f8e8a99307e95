package io.tidemark.pipeline.cli.restore;

import static io.tidemark.pipeline.base.control.Await.awaitOptional;

import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.console.Output;
import io.tidemark.pipeline.cli.text.Confirmation;
import io.tidemark.pipeline.cli.text.TextTable;
import io.tidemark.pipeline.runtime.report.Printable;
import io.tidemark.pipeline.search.before.Candidates;
import io.tidemark.pipeline.search.names.RemovedObjects;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Lists the transactions that may be the statement of {@code --before}, and lets a person choose one. */
final class CandidateQuestion implements Candidates.Choice {

    private final Output err;
    private final @Nullable Confirmation person;

    /** @param person null if nobody may be asked */
    CandidateQuestion(Output err, @Nullable Confirmation person) {
        this.err = err;
        this.person = person;
    }

    /** Asks at a terminal, and refuses without one. */
    static CandidateQuestion asking(CommandContext context) {
        return new CandidateQuestion(context.console().err(), Confirmation.at(context));
    }

    /** For {@code --yes}: prints the list and refuses. */
    static CandidateQuestion listing(CommandContext context) {
        return new CandidateQuestion(context.console().err(), null);
    }

    @Override
    public RemovedObjects of(Candidates candidates) {
        List<RemovedObjects> listed = candidates.listed();
        TextTable table = new TextTable("", "xid", "what", "instead of --before");
        for (int i = 0; i < listed.size(); i++) {
            RemovedObjects one = listed.get(i);
            table.row(
                    Integer.toString(i + 1),
                    Long.toString(one.xid()),
                    TurningPointText.words(one, ZoneId.systemDefault()),
                    candidates.options(one));
        }
        table.print(err);
        candidates.selection().ifPresent(err::println);
        candidates.doubts().forEach(doubt -> err.println(Printable.of("There may be more: " + doubt + ".")));
        Optional<Integer> number = person == null
                ? Optional.empty()
                : awaitOptional(person.choose(
                        candidates.isForUndoScript() ? "Undo which one?" : "Restore to the moment before which one?",
                        listed.size()));
        return listed.get(number.orElseThrow(candidates::undecided) - 1);
    }
}
