package io.tidemark.pipeline.extras.demo;

import static io.tidemark.pipeline.extras.demo.DemoOutput.count;
import static io.tidemark.pipeline.extras.demo.DemoOutput.fill;
import static io.tidemark.pipeline.extras.demo.DemoOutput.mebibytes;
import static io.tidemark.pipeline.extras.demo.DemoOutput.seconds;

import io.tidemark.pipeline.extras.scratch.PostgresArchive;
import io.tidemark.pipeline.extras.scratch.PostgresServer;
import io.tidemark.pipeline.extras.scratch.ScratchDirectory;
import io.tidemark.pipeline.failure.IntegrityFailed;
import io.tidemark.pipeline.failure.PostgresFailed;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;

/**
 * The demo for a cluster whose tables and WAL pg_tde encrypts. The cluster is archived, backed up, destroyed together with its
 * principal key, and restored under another one. {@link SimulatedPgTde} does the server's encryption. Everything else is real,
 * including the recovery by PostgreSQL.
 */
final class EncryptedDemo {
    private static final String RESTORE_POINT = "before-the-fire";
    private static final int SHIPS = 2_000;
    private static final int CALLS_BEFORE = 10_000;
    private static final int CALLS_AFTER = 10_000;

    private final EncryptedDemoFiles files;
    private final DemoCluster cluster;
    private final DemoOutput output;
    private List<TableState> before = List.of();

    EncryptedDemo(DemoCluster cluster, DemoOutput output) {
        this.cluster = cluster;
        this.output = output;
        this.files = new EncryptedDemoFiles(cluster);
    }

    void perform(PostgresArchive archive) {
        output.title(
                "Tidemark demo: a cluster that pg_tde encrypts is archived, backed up, destroyed with its key, and brought back.");
        output.say(
                "No server with pg_tde comes with this build. The demo encrypts the files of a PostgreSQL 17 as pg_tde 2.2");
        output.say(
                "does, key by key and page by page, and reads them back in the same way; everything between is Tidemark.");
        makeCluster(archive);
        encryptFiles();
        backUp();
        archiveWal();
        deleteDataAndKeys();
        restore();
        compareTables();
    }

    private void makeCluster(PostgresArchive archive) {
        output.chapter("A harbour's books, and a repository");
        cluster.unpack(archive);
        PostgresServer server = cluster.newServer();
        cluster.initialize(server);
        files.collectSegments(server);
        cluster.makeKeys();
        output.command("tidemark init");
        cluster.init();
        cluster.start();
        withData(data -> {
            data.open();
            data.registerShips(SHIPS);
            data.portCalls(CALLS_BEFORE);
        });
        output.say(fill("%s ships, %s port calls with their cargo", count(SHIPS), count(CALLS_BEFORE)));
    }

    private void encryptFiles() {
        output.chapter("As pg_tde leaves them on the disk");
        withSession(files::findRelations);
        cluster.server().stop();
        int encrypted = files.encrypt(output.now());
        output.say(fill(
                "%d files of tables and indexes, and all WAL, are encrypted now; the keys that did it:", encrypted));
        output.command("tidemark tde keys data/pg_tde");
        output.quote(cluster.mustSucceed("tde", "keys", files.keyFiles().toString()));
    }

    private void backUp() {
        output.chapter("A base backup: decrypted in memory, checked, compressed, encrypted again");
        output.command("tidemark backup --from-directory data");
        output.quote(cluster.mustSucceed(
                "backup", "--from-directory", cluster.server().dataDirectory().toString()));
        output.say(fill(
                "%s of encrypted files, which nothing could compress, became %s",
                mebibytes(ScratchDirectory.sizeBytes(cluster.server().dataDirectory())),
                mebibytes(cluster.repositoryBytes())));
    }

    private void archiveWal() {
        output.chapter("Life goes on, and its WAL is archived as pg_tde writes it");
        files.decrypt();
        cluster.server().start();
        withData(data -> {
            data.portCalls(CALLS_AFTER);
            data.corrections(7);
            before = data.states();
            data.restorePoint(RESTORE_POINT);
            data.portCallsWithoutCargo(1_000);
            data.archiveEverything();
        });
        long stored = cluster.repositoryBytes();
        output.command("tidemark archive-push %p");
        int segments = files.pushSegments();
        output.say(fill(
                "%d encrypted segments, %s, became %s",
                segments, mebibytes(segments * (16L << 20)), mebibytes(cluster.repositoryBytes() - stored)));
    }

    private void deleteDataAndKeys() {
        output.chapter("The fire");
        cluster.server().stop();
        files.deleteDataAndKeys();
        output.say("the data directory is gone, and so is the key ring with pg_tde's principal key");
        output.say("what is left: the repository, and the key that decrypts it");
    }

    private void restore() {
        output.chapter("The restore, under a new principal key");
        Instant begin = output.now();
        String key = files.newPrincipalKey();
        output.command(
                "tidemark restore --to restored --name " + RESTORE_POINT + " --action promote --principal-key " + key);
        output.quote(files.restore(RESTORE_POINT, key));
        output.say("written in " + seconds(output.since(begin)) + ", encrypted again page by page; its keys now:");
        output.command("tidemark tde keys restored/pg_tde");
        output.quote(cluster.mustSucceed("tde", "keys", files.restoredKeyFiles().toString()));
        files.requireNothingPlain();
        output.say("no name of a ship can be read in any file of its tables, nor in the repository");
    }

    private void compareTables() {
        output.chapter("The proof");
        files.readAsPgTde();
        cluster.startRestored();
        withData(HarbourData::awaitPromotion);
        output.say(
                "PostgreSQL has fetched its WAL by tidemark archive-get, which encrypted it under the new key, and recovered");
        withData(data -> {
            List<TableState> after = data.states();
            for (TableState was : before) {
                output.say(fill(
                        "%-10s %9s rows   sha256 %s…   %s",
                        was.table(),
                        count(was.rows()),
                        was.shortDigest(),
                        after.contains(was) ? "the same" : "NOT the same"));
            }
            if (!after.equals(before)) {
                throw new IntegrityFailed(
                        "the restored tables are not what they were: " + after + " instead of " + before);
            }
        });
        output.title("");
        output.title("Every row is back without the old key, the whole story in " + seconds(output.sinceTheBeginning())
                + ".");
        cluster.leftovers().ifPresent(output::title);
    }

    private void withData(Consumer<HarbourData> act) {
        withSession(session -> act.accept(new HarbourData(session)));
    }

    private void withSession(Consumer<Connection> act) {
        try (Connection session = cluster.server().connect()) {
            act.accept(session);
        } catch (SQLException e) {
            throw new PostgresFailed("no session with the scratch server: " + e.getMessage(), e);
        }
    }
}
