package io.tidemark.it.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.PgTde;
import io.tidemark.pipeline.demo.scratch.Programs;
import io.tidemark.pipeline.demo.scratch.ScratchDirectory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** The steps that give something up for good, as far as Tidemark allows it: a repository, and principal keys. */
final class GivingUp {
    private final History history;
    private final List<String> keys = new ArrayList<>();

    GivingUp(History history) {
        this.history = history;
    }

    /** Moves the first repository. The new directory then takes the path of the old one, which is deleted. */
    void moveRepository() throws Exception {
        Production production = history.production();
        Cluster cluster = production.cluster();
        production.outage(null);
        history.archiveEverything();
        production.outage(Production.Outage.ARCHIVING);
        Cluster.await(production.server(), () -> cluster.killDaemons() == 0, "the daemon has ended");
        Path next = cluster.newDirectory(production.newName("moved"));
        String added = "--set=repository.next.directory=" + next;
        Promises before = Promises.of(history);
        history.must(List.of("init", "--without-recovery-key", added));

        history.must(List.of("copy", "--to=next", "--from=first", added));
        history.must(List.of("leave", "first", added));
        ScratchDirectory.delete(cluster.repository("first"));
        Files.move(next, cluster.repository("first"));
        assertThat(Promises.of(history).windows()).isEqualTo(before.windows());
        if (history.layout().daemon()) {
            production.startDaemon();
        }
        Accidents.endOutage(history);
        crashAndRestore();
    }

    void rotateTwice() throws SQLException {
        Production production = history.production();
        for (int i = 0; i < 2 && history.layout().keyServer(); i++) {
            keys.add(production.newName("key"));
            PgTde.rotate(production.session(), keys.get(keys.size() - 1), production.provider());
        }
    }

    /** Asks to destroy each key of {@link #rotateTwice}. Some may be free after the expiry, and the newest ones are only in WAL that is not archived. */
    void destroyKeys() throws Exception {
        Production production = history.production();
        for (int i = history.random().nextInt(3); i < 3; i++) {
            Backups.online(history);
        }
        Backups.expire(history);
        rotateTwice();
        for (String key : keys) {
            Programs.Outcome outcome = production
                    .cluster()
                    .product()
                    .run(
                            "kmip",
                            PgTde.destruction(key, production.cluster(), production.kms(), production.server())
                                    .toArray(String[]::new));
            System.out.println("kmip destroy " + key + ": " + outcome.exit());
            assertThat(outcome.exit()).as(outcome.said()).isIn(0, 8);
        }
        crashAndRestore();
        Promises promises = Promises.of(history);
        for (Target target : Target.kept(history, promises)) {
            new Restores(history).copy(target);
        }
        new Restores(history).copy(Target.throughAllWal(history, promises).orElseThrow());
    }

    private void crashAndRestore() throws Exception {
        history.production().crash();
        history.restart();
        history.archiveEverything();
        new Restores(history)
                .copy(Target.drawn(
                        history,
                        Promises.of(history),
                        Target.Wal.ARCHIVE,
                        CommitLedger.timeline(history.production().session())));
    }
}
