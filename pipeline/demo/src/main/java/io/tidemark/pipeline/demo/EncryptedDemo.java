package io.tidemark.pipeline.demo;

import static io.tidemark.pipeline.demo.DemoOutput.fill;

import io.tidemark.pipeline.demo.scratch.PostgresArchive;
import io.tidemark.pipeline.demo.scratch.ScratchDirectory;
import java.nio.file.Path;
import java.util.List;

/**
 * The demo for a cluster whose tables and WAL pg_tde encrypts. The cluster is archived, backed up, destroyed together with its
 * principal key, and restored under another one. {@link SimulatedPgTde} does the server's encryption. Everything else is real,
 * including the recovery by PostgreSQL.
 */
final class EncryptedDemo {
    private static final String RESTORE_POINT = "before-the-fire";
    private static final String OLD_RING = "principal-keys.ring";
    private static final String OLD_KEY = "harbour-2026";
    private static final String NEW_KEY = "harbour-2027";
    private static final int SHIPS = 2_000;
    private static final int CALLS_BEFORE = 5_000;
    private static final int CALLS_AFTER = 1_000;

    private final DemoCluster cluster;
    private final DemoOutput output;

    EncryptedDemo(DemoCluster cluster, DemoOutput output) {
        this.cluster = cluster;
        this.output = output;
    }

    void perform(PostgresArchive archive) {
        output.title("Tidemark demo: a cluster in pg_tde's format, in " + cluster.directory());
        output.say(SimulatedServer.NOTICE);
        output.chapter("A harbour's books, and a repository");
        cluster.initialize(archive);
        EncryptedDemoFiles files = new EncryptedDemoFiles(
                cluster, new SimulatedPgTde(newRing(OLD_RING, OLD_KEY), OLD_KEY, cluster.random()));
        cluster.useDirectory();
        cluster.init(output);
        cluster.start();
        cluster.write(data -> data.open(SHIPS, CALLS_BEFORE));

        backUp(files);
        List<TableState> before = archiveWal(files);

        output.chapter("The fire");
        cluster.loseHost();
        ScratchDirectory.delete(cluster.directory().resolve(OLD_RING));
        cluster.prepareNewHost();
        output.say(
                "The data directory is gone, and so is pg_tde's principal key. The repository and the recovery key are left.");

        restore(files);
        output.compare(before, cluster.ask(HarbourData::states));
        output.verdict("Every row is back without the old key.");
        cluster.tellWhatIsKept(output);
    }

    private Path newRing(String file, String key) {
        return cluster.scratch().givenFile(file, SimulatedPgTde.newKeyRing(key, cluster.random()));
    }

    private void backUp(EncryptedDemoFiles files) {
        output.chapter("A base backup: decrypted in memory, checked, compressed, encrypted again");
        output.say(
                fill("%d files of tables and indexes, and all WAL, are encrypted now.", files.encrypt(output.now())));
        output.quote(cluster.show(output, "tde", "keys", "data/pg_tde"));
        output.quote(cluster.show(output, "backup", "--from-directory", "data"), "files |pg_tde ");
    }

    /** Returns what the tables have at the restore point. */
    private List<TableState> archiveWal(EncryptedDemoFiles files) {
        output.chapter("Life goes on, and its WAL is archived as pg_tde writes it");
        files.decrypt();
        List<TableState> before = cluster.ask(data -> {
            data.portCalls(CALLS_AFTER);
            data.corrections(7);
            List<TableState> states = data.states();
            data.restorePoint(RESTORE_POINT);
            data.portCallsWithoutCargo(CALLS_AFTER);
            data.archiveEverything();
            return states;
        });
        output.say(fill("archive-push has decrypted, checked and stored %d segments.", files.pushSegments()));
        return before;
    }

    private void restore(EncryptedDemoFiles files) {
        output.chapter("The restore, under a new principal key");
        Path ring = newRing("new-principal-keys.ring", NEW_KEY);
        cluster.configuration().provider("ring", "{ file: " + ring + " }");
        output.quote(
                cluster.show(
                        output,
                        "restore",
                        "--to",
                        DemoCluster.RESTORED,
                        "--name",
                        RESTORE_POINT,
                        "--principal-key",
                        "ring:" + NEW_KEY),
                "restored ");
        output.quote(cluster.show(output, "tde", "keys", "restored/pg_tde"));
        files.requireNothingPlain();
        output.say("No name of a ship can be read in any file of its tables, nor in the repository.");
        files.recover(ring, NEW_KEY);
        output.say("PostgreSQL has recovered with WAL that archive-get has encrypted under the new key.");
    }
}
