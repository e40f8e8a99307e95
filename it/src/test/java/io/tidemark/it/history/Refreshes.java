package io.tidemark.it.history;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.ScratchDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The step in which a second cluster with backups of its own is refreshed from production. */
final class Refreshes {
    private Refreshes() {}

    /** Each refresh must have the rows of its target, archive, and pass a backup. Then the cluster is removed. */
    static void twice(History history) throws IOException, SQLException {
        Production production = history.production();
        Cluster cluster = production.cluster();
        String name = production.newName("staging");
        PostgresServer server = cluster.serverOn(name);
        String configured = "--set=cluster." + name + ".data-directory=" + server.dataDirectory();
        List<String> own = List.of(configured, "--cluster=" + name);
        List<String> options = new ArrayList<>(List.of(configured, "--cluster=prod", "--become=" + name));
        if (history.layout().encrypted()) {
            options.addAll(List.of("--principal-key", Production.OTHER_KEY));
        }
        run(history, own, "init", "--without-recovery-key");
        for (int refresh = 0; refresh < 2; refresh++) {
            Writes.rows(history);
            history.archiveEverything();
            Restores restores = new Restores(history);
            Target target = Target.drawn(
                    history, Promises.of(history), Target.Wal.ARCHIVE, CommitLedger.timeline(production.session()));
            List<String> words = History.words(target.words(), options.toArray(String[]::new));
            if (restores.restored(words, target, List.of(server.dataDirectory()), restores::elsewhere)) {
                restores.verified(server, target, null);
                run(history, own, "backup", "--set=cluster." + name + ".connection=" + cluster.connection(server));
                run(history, own, "verify");
                server.stop();
            }
        }
        if (Files.exists(server.dataDirectory())) {
            production.destroy(server);
        }
        // Other steps take all files of these directories for production's.
        Stream.of("first", "second")
                .map(repository -> cluster.repository(repository).resolve(name))
                .filter(Files::exists)
                .forEach(ScratchDirectory::delete);
    }

    private static void run(History history, List<String> options, String... command) throws IOException {
        history.must(History.words(List.of(command), options.toArray(String[]::new)));
    }
}
