package io.tidemark.pipeline.demo;

import static io.tidemark.pipeline.demo.DemoOutput.count;
import static io.tidemark.pipeline.demo.DemoOutput.fill;

import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.demo.scratch.PostgresArchive;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.servers.SearchPath;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The first demo, on one screen: it archives and backs up, undoes a mistake, loses the host, and brings it back. */
final class UndoDemo {
    private static final int SHIPS = 2_000;
    private static final int CALLS_BEFORE = 5_000;
    private static final int CALLS_AFTER = 1_000;
    private static final String MISTAKE = "DELETE FROM cargo WHERE what = 'wine'";
    private static final String SCRIPT = "work/undo.sql";
    private static final Duration LIMIT = Duration.ofMinutes(3);

    /** Finds the transaction that has deleted rows in the output of {@code wal find}. */
    private static final Pattern DELETION =
            Pattern.compile("(?m)^.* ([0-9]+) +postgres\\.public\\.cargo: [0-9]+ deleted$");

    private final DemoCluster cluster;
    private final DemoOutput output;

    UndoDemo(DemoCluster cluster, DemoOutput output) {
        this.cluster = cluster;
        this.output = output;
    }

    void perform(PostgresArchive archive) {
        output.title("Tidemark demo: a harbour's books on a scratch server in " + cluster.directory());
        backUp(archive);

        output.chapter("A mistake, and later work");
        TableState earlier = cluster.ask(UndoDemo::earlierCargo);
        makeMistake();
        TableState later = cluster.ask(UndoDemo::laterCargo);

        String transaction = findMistake();
        Optional<Path> psql = psql();
        if (psql.isPresent()) {
            undo(transaction, psql.get());
            output.compare(List.of(earlier, later), cluster.ask(data -> List.of(earlierCargo(data), laterCargo(data))));
        } else {
            output.compare(List.of(earlier), List.of(restoreCopy()));
        }

        List<TableState> last = loseHost();
        output.chapter("Bring it back");
        cluster.takeOver(output, List.of());
        output.compare(last, cluster.ask(HarbourData::states));
        output.verdict(
                psql.isPresent()
                        ? "Every row is back."
                        : "Every row is back: the deleted ones in the copy, all others on the new host.");
        cluster.tellWhatIsKept(output);
    }

    private void backUp(PostgresArchive archive) {
        output.chapter("Archive the WAL, and back up");
        cluster.initialize(archive);
        cluster.useDirectory();
        cluster.init(output);
        cluster.start();
        output.say(cluster.version() + " runs with archive_command = 'tidemark archive-push %p'.");
        cluster.write(data -> data.open(SHIPS, CALLS_BEFORE));
        output.quote(cluster.show(output, "backup", "--checkpoint", "fast"), "files ");
    }

    private static TableState earlierCargo(HarbourData data) {
        return data.state("cargo before the mistake", "cargo", "port_call <= " + CALLS_BEFORE);
    }

    private static TableState laterCargo(HarbourData data) {
        return data.state("cargo of the later work", "cargo", "port_call > " + CALLS_BEFORE);
    }

    private void makeMistake() {
        output.statement(MISTAKE);
        cluster.write(data -> {
            long deleted = data.change(MISTAKE);
            data.portCalls(CALLS_AFTER);
            data.archiveEverything();
            output.say(fill(
                    "%s rows are gone. Nobody notices, and %s more ships come in with their cargo.",
                    count(deleted), count(CALLS_AFTER)));
        });
    }

    /** Returns the ID of the transaction. */
    private String findMistake() {
        output.chapter("Find the mistake in the archive");
        String found = cluster.show(output, "wal", "find", "--table", "cargo");
        Matcher deletion = DELETION.matcher(found);
        if (!deletion.find()) {
            throw new PostgresFailed("the search has not found the DELETE, but\n" + found);
        }
        output.quote(found, "time ");
        output.quote(deletion.group());
        return deletion.group(1);
    }

    /** Debian has a {@code psql} that only fails if no client is installed, and the servers' account may not be able to run root's. */
    private Optional<Path> psql() {
        return SearchPath.find("psql")
                .filter(psql -> cluster.programs()
                        .run(List.of(psql.toString(), "--version"), cluster.directory(), LIMIT)
                        .succeeded());
    }

    private void undo(String transaction, Path psql) {
        output.chapter("Undo it, and keep the later work");
        output.quote(
                cluster.show(output, "extract", "--undo", "--xid", transaction, "--out", SCRIPT), "public\\.cargo: ");
        output.command("psql", List.of("-X", "-f", SCRIPT));
        List<String> command = List.of(psql.toString(), "-X", "-f", SCRIPT, "-d", cluster.connection());
        DemoCluster.said("psql", cluster.programs().run(command, cluster.directory(), LIMIT));
    }

    /** Returns the cargo that the copy has. */
    private TableState restoreCopy() {
        output.chapter("Get the rows back in a copy (with psql on the PATH, the demo undoes the DELETE in place)");
        PostgresServer copy = cluster.serverOn(cluster.directory().resolve("work/copy"));
        String port = Integer.toString(copy.choosePort());
        output.quote(
                cluster.show(
                        output,
                        "restore",
                        "--to",
                        "work/copy",
                        "--before",
                        "delete from cargo",
                        "--start",
                        "--yes",
                        "--port",
                        port),
                "recovered ");
        TableState cargo = HarbourData.ask(copy, UndoDemo::earlierCargo);
        copy.stopWithItsCommands();
        return cargo;
    }

    /** Returns what the tables had at the end. */
    private List<TableState> loseHost() {
        output.chapter("Lose the host");
        cluster.write(HarbourData::archiveEverything);
        List<TableState> last = cluster.ask(HarbourData::states);
        cluster.loseHost();
        cluster.prepareNewHost();
        output.say("The server, its files and its key are gone. The repository and the recovery key are left.");
        return last;
    }
}
