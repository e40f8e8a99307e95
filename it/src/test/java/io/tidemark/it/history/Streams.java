package io.tidemark.it.history;

import io.tidemark.it.cluster.WalReceiver;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;

/** The step in which {@code tidemark receive} runs for a while. Its pieces stay in the repositories, and meet all later steps. */
final class Streams {
    private Streams() {}

    /** Streams some commits. Whatever happens to production then, a restore to the latest point must have them all. */
    static void stream(History history) throws Exception {
        Production production = history.production();
        production.outage(null);
        history.archiveEverything();
        try (WalReceiver receiver = WalReceiver.start(production.cluster(), production.server())) {
            WalReceiver.awaitStored(production.session());
            if (history.random().nextBoolean()) {
                history.note("archiving fails");
                production.outage(Production.Outage.ARCHIVING);
            }
            for (int writes = history.random().nextInt(3); writes >= 0; writes--) {
                Step.WRITE.run(history);
                history.oneOf(List.of(Step.WRITE, Step.CHANGE_TABLES, Step.RESTORE_POINT))
                        .run(history);
            }
            Writes.transaction(history, 5);
            WalReceiver.awaitStored(production.session());
            history.note(receiver.kill());
        }
        WalReceiver.dropSlot(production.session());
        restore(history, Target.head(history, CommitLedger.timeline(production.session())));
    }

    private static void restore(History history, Target head) throws IOException, SQLException {
        Production production = history.production();
        int how = history.random().nextInt(4);
        if (how == 0) {
            new Restores(history).copy(head);
        } else if (how == 1 && Restores.mayLoseHost(history)) {
            new Restores(history).afterLostHost(head);
        } else if (how == 2) {
            // The old cluster has more WAL than the pieces.
            new Restores(history).production();
        } else {
            Accidents.promote(history);
        }
    }
}
