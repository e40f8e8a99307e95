package io.tidemark.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.Repositories;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** What the commands do with a backup that version 1.3.0 has stored without a part of its cluster. */
@ExtendWith(TestEnvironment.Provided.class)
final class IncompleteBackupTest {
    private static final String NO_GRACE = "--set=cluster.prod.retention.grace=0s";

    private final Cluster cluster;
    private final Ledger ledger = new Ledger(7);
    private PostgresServer server;

    IncompleteBackupTest(TestEnvironment environment) {
        cluster = Cluster.of(environment).warningOnlyOf("[repository-damaged]", "[no-backup]");
    }

    @BeforeEach
    void start() throws SQLException {
        cluster.initRepositories();
        server = cluster.newServer(Map.of());
        server.start();
        try (Connection session = server.connect()) {
            ledger.create(session);
        }
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private String oldBackup(String... lost) throws SQLException, IOException {
        String label = Cluster.label(cluster.backup(server, "--full"));
        Repositories.asOfVersion13(cluster, label, lost);
        try (Connection session = server.connect()) {
            ledger.write(session, 3);
            Cluster.archiveEverything(session);
        }
        return label;
    }

    private void expire(String rule) {
        cluster.run("expire", "--set=cluster.prod.retention." + rule, NO_GRACE);
    }

    private List<String> stored() throws IOException {
        try (Stream<Path> all = Files.walk(cluster.repository("local"))) {
            return all.filter(path -> path.endsWith("manifest"))
                    .map(path -> path.getParent().getFileName().toString())
                    .toList();
        }
    }

    private String verdictOfInfo() {
        return cluster.product().run("info").output().lines().findFirst().orElseThrow();
    }

    @Test
    void newestBackupWithoutDatabases_isReported_replacesNothing_andIsPassedOver() throws Exception {
        String good = oldBackup();
        assertThat(verdictOfInfo()).contains("OK");
        String empty = oldBackup("base");

        assertThat(verdictOfInfo()).doesNotContain("OK");
        assertThat(cluster.fails(4, "check", "--set=cluster.prod.connection=" + cluster.connection(server)))
                .contains("backup " + empty + " lacks base");
        assertThat(cluster.fails(4, "expire", "--set=cluster.prod.retention.keep-last=1", NO_GRACE))
                .contains("lacks base");
        assertThat(stored()).containsExactlyInAnyOrder(good, empty);
        assertThat(cluster.fails(8, "expire", good)).isNotEmpty();
        for (String depth : List.of("--quick", "--deep")) {
            assertThat(cluster.fails(4, "verify", depth))
                    .contains("backup " + empty + " lacks base")
                    .doesNotContain("nothing is missing");
        }
        cluster.run("verify", "--backup", good);
        assertThat(cluster.run("restore", "--to", cluster.directory() + "/copy", "--dry-run")
                        .said())
                .contains("lacks base", "an earlier backup is used", good);
        assertThat(cluster.fails(4, "restore", "--to", cluster.directory() + "/copy", "--backup", empty))
                .contains("lacks base", "--allow-incomplete-backup", "--backup " + good);
        assertThat(cluster.fails(4, "restore", "--to", cluster.directory() + "/copy", "--immediate"))
                .contains("lacks base", "--backup " + good);
        assertThat(cluster.recovered("copy")).isEqualTo(ledger.last().state());

        cluster.run("expire", empty);
        assertThat(verdictOfInfo()).contains("OK");
        cluster.run("verify");
    }

    @Test
    void onlyBackup_isRestoredOnlyWithTheOption_whichNamesWhatItLacks() throws Exception {
        oldBackup("base/1", "pg_xact");

        assertThat(cluster.product().run("info").output()).contains("[no-backup]");
        assertThat(cluster.fails(4, "rehearse", "--scratch", cluster.newDirectory("scratch") + ""))
                .contains("lacks pg_xact");
        Path copy = cluster.newDirectory("copy");
        assertThat(cluster.fails(4, "restore", "--to", copy.toString())).contains("--allow-incomplete-backup");
        assertThat(copy).isEmptyDirectory();
        assertThat(cluster.run("restore", "--to", copy.toString(), "--allow-incomplete-backup")
                        .said())
                .contains("lacks pg_xact", "base/1");
        assertThat(copy.resolve("base/5/PG_VERSION")).exists();
    }

    @Test
    void oldestBackup_staysForTheWindow_andTheRefusalSaysWhy() throws Exception {
        String incomplete = oldBackup("base/1");
        cluster.backup(server);

        assertThat(cluster.fails(4, "verify", "--quick")).contains("stays until retention.window no longer needs it");
        assertThat(cluster.fails(8, "expire", incomplete, "--set=cluster.prod.retention.window=14d"))
                .contains("retention.window", "It is incomplete", "--allow-incomplete-backup");
        assertThat(stored()).contains(incomplete);
    }

    /** The same files are missing in an excerpt, which restores without the option. But this is the backup of a running server. */
    @Test
    void backupOfARunningServer_isNoExcerpt() throws Exception {
        oldBackup("global/1260", "pg_multixact/members/0000", "pg_multixact/offsets/0000");

        assertThat(cluster.fails(4, "restore", "--to", cluster.directory() + "/copy"))
                .contains("--allow-incomplete-backup");
    }

    @Test
    void incompleteBackupAmongManyOthers_takesNoPlaceOfASoundOne_andExpiresWhenItsTurnComes() throws Exception {
        List<String> labels = new ArrayList<>(List.of(oldBackup(), oldBackup(), oldBackup(), oldBackup("base/5")));
        for (int i = 0; i < 9; i++) {
            labels.add(oldBackup());
        }
        cluster.run("verify", "--backup", labels.get(2));

        expire("keep-last=11");
        assertThat(stored()).containsExactlyInAnyOrderElementsOf(labels.subList(1, 13));
        assertThat(verdictOfInfo()).doesNotContain("OK");
        expire("keep-last=10");
        assertThat(stored()).containsExactlyInAnyOrderElementsOf(labels.subList(2, 13));
        expire("keep-last=9");
        assertThat(stored()).containsExactlyInAnyOrderElementsOf(labels.subList(4, 13));
        assertThat(verdictOfInfo()).contains("OK");
    }
}
