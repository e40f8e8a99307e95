package io.tidemark.it.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.FileHarm;
import io.tidemark.it.cluster.Mishaps;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;

/** The steps in which a cluster lacks a part, or only seems to. */
final class Parts {
    private Parts() {}

    static boolean areReadable(History history) {
        return history.isHealthy() && !history.mayLackKeys();
    }

    /** A part of template0 is away while a backup runs. No session uses that database, so production does not notice it. */
    static void loseOne(History history) throws IOException, SQLException {
        Production production = history.production();
        String part =
                "base/" + Cluster.text(production.session(), "SELECT oid FROM pg_database WHERE datname = 'template0'")
                        + history.oneOf(List.of("", "/PG_VERSION", "/pg_filenode.map"));
        backUpWith(history, FileHarm.DELETED, part);
    }

    /** The file of one of the ledger's tables is deleted, cut or a link while a backup runs. */
    static void harmTable(History history) throws IOException, SQLException {
        Writes.transaction(history, 5);
        Backups.online(history);
        Connection session = history.production().session();
        Cluster.execute(session, "ANALYZE");
        String table = history.oneOf(Cluster.texts(
                session,
                "SELECT pg_relation_filepath(oid) FROM pg_class WHERE relnamespace = 'public'::regnamespace AND relkind = 'r'"
                        + " AND relpersistence = 'p' AND relpages > 0 ORDER BY relname"));
        FileHarm harm = history.oneOf(List.of(FileHarm.values()));
        if (harm == FileHarm.LINKED) {
            history.production()
                    .cluster()
                    .expectWarning(Path.of(table).getFileName().toString());
        }
        backUpWith(history, harm, table);
    }

    /** The backup must fail and be stored, and let no other one expire. Afterwards the part is back, and a sound backup replaces the failed one. */
    private static void backUpWith(History history, FileHarm harm, String part) throws IOException, SQLException {
        Production production = history.production();
        Cluster.execute(production.session(), "CHECKPOINT");
        Set<String> before = Promises.of(history).backupsIn("first");
        history.note(part + " is " + harm);
        Programs.Outcome failed;
        Path file = production.data().resolve(part);
        try (Closeable back = harm.to(file, production.cluster().directory().resolve("away-part"))) {
            failed = history.tidemark(History.words(
                    Backups.words(history, production.server()), "--set", "cluster.prod.retention.keep-last=1"));
        }
        assertThat(failed.said()).contains("is stored, but it lacks " + part);
        assertThat(failed.exit()).isEqualTo(4);
        assertThat(Promises.of(history).backupsIn("first")).containsAll(before);
        Backups.online(history);
        history.must(List.of("expire", Cluster.label(failed)));
    }

    /** VACUUM removes a file of {@code pg_xact}, and production crashes before its next checkpoint. */
    static void crashAfterFreezing(History history) throws IOException, SQLException {
        Mishaps.truncateTransactionLog(history.production().server());
        history.committed("all databases are frozen", history.ledger().contents());
        history.production().crash();
        history.restart();
        Backups.online(history);
    }

    /** A tablespace for temporary files is empty after a reboot. */
    static void emptyTablespace(History history) throws IOException, SQLException {
        Production production = history.production();
        String name = production.newName("space");
        Path directory = production.cluster().newDirectory(name);
        history.commit(
                "CREATE TABLESPACE " + name + " LOCATION '" + directory + "'",
                history.ledger().contents());
        production.stop();
        Mishaps.empty(directory);
        history.restart();
        Backups.online(history);
    }
}
