package io.tidemark.it.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Damage;
import io.tidemark.it.cluster.Mounts;
import io.tidemark.it.history.CommitLedger.Commit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/**
 * The step in which the first repository loses WAL between its backups, and its caches are deleted or set back. Two rules hold: a cache changes no
 * answer, and a moment of the window that restored before {@code expire} restores after it.
 */
final class Gaps {
    private static final String RULE = "--set=cluster.prod.retention.";
    private static final int ROUNDS = 3;

    private final History history;
    private final Production production;
    private final Path index;
    private final Path earlierIndex;
    private final List<Commit> moments = new ArrayList<>();

    private Gaps(History history) {
        this.history = history;
        this.production = history.production();
        this.index = production.cluster().repository("first").resolve("prod/index");
        this.earlierIndex = production.cluster().directory().resolve(production.newName("index"));
    }

    static void run(History history) throws IOException, SQLException {
        Gaps gaps = new Gaps(history);
        // A smaller archive has no index.
        Cluster.switchSegments(history.production().session(), 22);
        for (int round = 0; round < ROUNDS; round++) {
            gaps.write();
            gaps.harm();
            Backups.online(history);
            if (round == 1) {
                assertThat(Mounts.succeeds("cp", "-a", gaps.index.toString(), gaps.earlierIndex.toString()))
                        .isTrue();
            }
        }
        gaps.write();
        gaps.expire();
        // The rules of the other steps allow no gap.
        history.must(List.of("expire", RULE + "keep-last=1", RULE + "grace=0s"));
    }

    /** PostgreSQL stops at a time only if a later commit follows. */
    private void write() throws SQLException {
        Writes.transaction(history, 5);
        moments.add(history.ledger().head());
        Writes.transaction(history, 5);
        history.archiveEverything();
    }

    private void harm() throws IOException, SQLException {
        int lot = history.random().nextInt(6);
        if (lot == 0) {
            Accidents.promote(history);
        } else if (lot == 1 && history.layout().encrypted()) {
            Writes.rotateKey(history);
        }
        switch (history.random().nextInt(4)) {
            case 0 -> {
                write();
                history.note("a segment is lost");
                Files.delete(production.cluster().lastSegment("first"));
            }
            case 1 -> {
                history.note("a record is damaged");
                Damage.walRecord(production.session(), production.data());
                write();
            }
            case 2 -> {
                history.archiveEverything();
                production.outage(Production.Outage.STORE);
                Cluster.switchSegments(production.session(), 2);
                history.must(List.of("wal", "give-up", "--yes"));
                production.outage(null);
                history.archiveEverything();
            }
            default -> history.note("nothing is lost");
        }
    }

    private void expire() throws IOException, SQLException {
        List<Commit> before = restorable();
        assertThat(before).as("each backup leads to a moment").hasSizeGreaterThan(ROUNDS);
        // The daemon may write into the index at any time.
        Files.move(index, index.resolveSibling("../index-aside"));
        boolean isSetBack = history.random().nextBoolean()
                && Mounts.succeeds("cp", "-aT", earlierIndex.toString(), index.toString());
        history.note(isSetBack ? "the caches are set back" : "the caches are deleted");
        assertThat(restorable()).as("what restores with other caches").isEqualTo(before);

        history.must(List.of("expire", RULE + "keep-daily=7", RULE + "window=14d", RULE + "grace=0s"));
        assertThat(history.tidemark(List.of(
                                "expire",
                                history.oneOf(history.backups().keySet()),
                                "--repository=first",
                                RULE + "window=14d",
                                RULE + "grace=0s"))
                        .exit())
                .isIn(0, 8);

        assertThat(restorable()).as("what restores after expire").isEqualTo(before);
        Commit tried = history.oneOf(before);
        new Restores(history).copy(new Target(words(tried), List.of(tried), tried.timeline(), any -> true));
    }

    private static List<String> words(Commit moment) {
        return List.of("--repository", "first", "--time", moment.time().toString());
    }

    private List<Commit> restorable() throws IOException {
        List<Commit> planned = new ArrayList<>();
        for (Commit moment : moments) {
            if (new Restores(history).plans(words(moment))) {
                planned.add(moment);
            }
        }
        return planned;
    }
}
