package io.tidemark.pipeline.extras.demo;

import static io.tidemark.pipeline.extras.demo.DemoOutput.count;
import static io.tidemark.pipeline.extras.demo.DemoOutput.fill;
import static io.tidemark.pipeline.extras.demo.DemoOutput.mebibytes;
import static io.tidemark.pipeline.extras.demo.DemoOutput.rate;
import static io.tidemark.pipeline.extras.demo.DemoOutput.seconds;

import io.tidemark.pipeline.extras.scratch.PostgresArchive;
import io.tidemark.pipeline.extras.scratch.PostgresServer;
import io.tidemark.pipeline.extras.scratch.ScratchDirectory;
import io.tidemark.pipeline.failure.IntegrityFailed;
import io.tidemark.pipeline.failure.NotInThisVersion;
import io.tidemark.pipeline.failure.PostgresFailed;
import io.tidemark.pipeline.host.Installation;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The demo: archives, backs up, destroys and restores a scratch cluster, and compares the data. Runs on the calling thread for
 * about half a minute, and prints each step. Fails with {@link IntegrityFailed} if the restored tables differ from the original
 * ones.
 */
public final class Demo {
    private static final String RESTORE_POINT = "before-the-mistake";
    private static final int SHIPS = 2_000;
    private static final int CALLS_BEFORE = 40_000;
    private static final int CALLS_AFTER = 60_000;
    private static final int CALLS_AFTER_DROP = 20_000;

    private final DemoCluster cluster;
    private final DemoOutput output;

    private List<TableState> before = List.of();
    private Instant disaster = Instant.EPOCH;

    private Demo(DemoCluster cluster, DemoOutput output) {
        this.cluster = cluster;
        this.output = output;
    }

    /** Whether the scratch directory is removed at the end. */
    public enum Leftovers {
        REMOVE,
        KEEP
    }

    /** The kind of cluster that the demo uses. */
    public enum Kind {
        PLAIN,
        /** A cluster that is encrypted in pg_tde's format. */
        ENCRYPTED
    }

    /**
     * Runs the demo.
     *
     * @param lines receives the output, line by line
     * @param installation the running Tidemark. The demo may work with a copy of it.
     */
    public static void run(
            Kind kind,
            Installation installation,
            Leftovers leftovers,
            Clock clock,
            SecureRandom random,
            Consumer<String> lines) {
        PostgresArchive archive = PostgresArchive.onClassPath()
                .orElseThrow(() -> new PostgresFailed(
                        "this installation does not include a PostgreSQL for the demo",
                        "run deploy/bin/tidemark demo in a source tree; the build puts PostgreSQL there"));
        if (!"amd64".equals(System.getProperty("os.arch"))) {
            throw new NotInThisVersion(
                    "the demo's PostgreSQL is built for amd64, and this machine is " + System.getProperty("os.arch"));
        }
        DemoOutput output = new DemoOutput(lines, clock);
        try (DemoCluster cluster = DemoCluster.set(installation, leftovers, clock, random)) {
            switch (kind) {
                case PLAIN -> new Demo(cluster, output).perform(archive);
                case ENCRYPTED -> new EncryptedDemo(cluster, output).perform(archive);
            }
        } catch (PostgresFailed e) {
            // The output of a failed program does not fit into the single line of an error message.
            output.say(String.valueOf(e.getMessage()));
            throw new PostgresFailed(
                    "the demo stopped in its chapter " + output.chapter() + "; its last output is above",
                    leftovers == Leftovers.KEEP
                            ? "look into what was kept"
                            : "demo --keep leaves everything to look at",
                    e);
        }
    }

    private void perform(PostgresArchive archive) {
        output.title("Tidemark demo: a PostgreSQL cluster is archived, backed up, destroyed, and brought back.");
        output.say("All of it happens in " + cluster.directory() + "; nothing of yours is touched.");
        makeServer(archive);
        makeRepository();
        writeData();
        backUp();
        writeMoreData();
        dropTable();
        deleteDataDirectory();
        restore();
        recover();
        compareTables();
    }

    private void makeServer(PostgresArchive archive) {
        output.chapter("A PostgreSQL server");
        Instant begin = output.now();
        long bytes = cluster.unpack(archive);
        PostgresServer server = cluster.newServer();
        output.say("unpacked " + server.version() + ", " + mebibytes(bytes) + ", in " + seconds(output.since(begin)));
        if (!cluster.account().prefix().isEmpty()) {
            output.say("you are root, which PostgreSQL refuses: the server runs as user "
                    + cluster.account().uid());
        }
        begin = output.now();
        cluster.initialize(server);
        output.say(
                "made a cluster with data checksums in " + seconds(output.since(begin)) + "; in its postgresql.conf:");
        output.quote(
                "archive_mode = on\narchive_command = '" + cluster.product().archiveCommand() + "'");
    }

    private void makeRepository() {
        output.chapter("A repository that only the holder of a key can read");
        cluster.makeKeys();
        output.command("tidemark init");
        output.quote(sheetsFacts(cluster.init()));
        output.say("two keys decrypt it: one from a file, for every day, and a recovery key for the safe");
    }

    /** Returns the facts of the recovery sheet, without the advice below them. */
    private static String sheetsFacts(String sheet) {
        return sheet.lines()
                .takeWhile(line -> !line.startsWith("Write this"))
                .filter(line -> !line.isBlank())
                .collect(Collectors.joining("\n"));
    }

    private void writeData() {
        output.chapter("A harbour's books");
        Instant begin = output.now();
        cluster.start();
        withData(data -> {
            data.open();
            data.registerShips(SHIPS);
            data.portCalls(CALLS_BEFORE);
        });
        output.say(fill(
                "%s ships, %s port calls, %s pieces of cargo, written in %s",
                count(SHIPS), count(CALLS_BEFORE), count(2L * CALLS_BEFORE), seconds(output.since(begin))));
    }

    private void backUp() {
        output.chapter("A base backup, while the server runs");
        long stored = cluster.repositoryBytes();
        long files = ScratchDirectory.sizeBytes(cluster.server().dataDirectory());
        Instant begin = output.now();
        output.command("tidemark backup --checkpoint fast");
        output.quote(cluster.mustSucceed("backup", "--checkpoint", "fast"));
        Duration took = output.since(begin);
        output.say(fill(
                "%s of files became %s in the repository, compressed and encrypted, in %s (%s, the start of Java included)",
                mebibytes(files), mebibytes(cluster.repositoryBytes() - stored), seconds(took), rate(files, took)));
    }

    private void writeMoreData() {
        output.chapter("Life goes on");
        long stored = cluster.repositoryBytes();
        Instant begin = output.now();
        withData(data -> {
            data.portCalls(CALLS_AFTER);
            data.corrections(7);
            before = data.states();
            data.restorePoint(RESTORE_POINT);
            output.say(fill("%s more ships came in with their cargo, and clerks made corrections", count(CALLS_AFTER)));
            output.say(fill("a restore point, '%s', at %s", RESTORE_POINT, data.walPosition()));
            data.archiveEverything();
            long segments = data.archivedSegments();
            output.say(fill(
                    "PostgreSQL archived %d segments, %s became %s in the repository; all durable after %s",
                    segments,
                    mebibytes(segments * (16L << 20)),
                    mebibytes(cluster.repositoryBytes() - stored),
                    seconds(output.since(begin))));
        });
    }

    private void dropTable() {
        output.chapter("The mistake");
        withData(data -> {
            long lost = before.stream()
                    .filter(state -> state.table().equals(HarbourData.DROPPED_TABLE))
                    .mapToLong(TableState::rows)
                    .sum();
            data.dropTable();
            output.command(
                    "DROP TABLE " + HarbourData.DROPPED_TABLE + ";   -- " + count(lost) + " rows, on the wrong server");
            data.portCallsWithoutCargo(CALLS_AFTER_DROP);
            data.archiveEverything();
            output.say(fill(
                    "nobody notices: %s more ships come in, and all of that is archived too", count(CALLS_AFTER_DROP)));
        });
    }

    private void deleteDataDirectory() {
        output.chapter("The disaster");
        cluster.server().stop();
        long bytes = ScratchDirectory.sizeBytes(cluster.server().dataDirectory());
        ScratchDirectory.delete(cluster.server().dataDirectory());
        disaster = output.now();
        output.say(fill(
                "the server is stopped and its data directory deleted, %s; what is left is the repository (%s) and a key",
                mebibytes(bytes), mebibytes(cluster.repositoryBytes())));
    }

    private void restore() {
        output.chapter("The restore");
        Instant begin = output.now();
        output.command("tidemark restore --to restored --name " + RESTORE_POINT + " --action promote");
        output.quote(cluster.restore(RESTORE_POINT));
        long bytes = ScratchDirectory.sizeBytes(cluster.restoredDirectory());
        Duration took = output.since(begin);
        output.say(fill(
                "%s of files written and on the disk in %s (%s)", mebibytes(bytes), seconds(took), rate(bytes, took)));
    }

    private void recover() {
        output.chapter("The recovery");
        Instant begin = output.now();
        cluster.startRestored();
        output.say("PostgreSQL starts on the restored files and asks for WAL, segment by segment, with the command");
        output.say("that restore wrote into postgresql.auto.conf:");
        output.quote(cluster.restoreCommand());
        withData(HarbourData::awaitPromotion);
        output.say(fill(
                "it replayed up to '%s', stopped there and opened for writing after %s",
                RESTORE_POINT, seconds(output.since(begin))));
    }

    private void compareTables() {
        output.chapter("The proof");
        withData(data -> {
            List<TableState> after = data.states();
            for (TableState was : before) {
                boolean same = after.contains(was);
                output.say(fill(
                        "%-10s %9s rows   sha256 %s…   %s",
                        was.table(), count(was.rows()), was.shortDigest(), same ? "the same" : "NOT the same"));
            }
            if (!after.equals(before)) {
                throw new IntegrityFailed(
                        "the restored tables are not what they were: " + after + " instead of " + before);
            }
        });
        output.title("");
        output.title("Every row is back, and so is the dropped table: from the disaster to a working server in "
                + seconds(output.since(disaster)) + ", the whole story in " + seconds(output.sinceTheBeginning())
                + ".");
        cluster.leftovers().ifPresent(output::title);
    }

    private void withData(Consumer<HarbourData> act) {
        try (Connection session = cluster.server().connect()) {
            act.accept(new HarbourData(session));
        } catch (SQLException e) {
            throw new PostgresFailed("no session with the scratch server: " + e.getMessage(), e);
        }
    }
}
