package io.tidemark.it.instant;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Fuse;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.extras.scratch.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/** Copies that are restored with {@code --instant}, all from one backup. Most do not fill, so that their pages stay missing until the test wants them. */
@ExtendWith(TestEnvironment.Provided.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class InstantCopyTest {
    private final Cluster cluster;
    private Fuse fuse;
    private PostgresServer copy;
    private Path data;
    private int copies;

    InstantCopyTest(TestEnvironment environment) {
        cluster = Cluster.of(environment);
    }

    @BeforeAll
    void backUp() throws IOException, SQLException {
        fuse = new Fuse(cluster);
        Shop.open(cluster).stop();
    }

    @AfterAll
    void close() throws IOException {
        try (cluster) {
            if (fuse != null) {
                fuse.close();
            }
        }
    }

    @AfterEach
    void stopCopy() {
        if (copy != null) {
            copy.stopAtOnce();
        }
    }

    private String restore(String... options) {
        copy = cluster.serverOn("copy " + ++copies);
        data = copy.dataDirectory();
        return fuse.restore(copy, options);
    }

    @Test
    void copy_isFilledUnderItsClients_andEndsAsAnOrdinaryDirectory() throws Exception {
        System.out.println(restore("--no-fill"));
        System.out.println(fuse.run("filling", data.toString()));
        System.out.println(fuse.run("filling", "--claims"));
        try (Connection session = copy.connect()) {
            Shop.transfer(session, 21, 40);
        }
        System.out.println(fuse.run("filling", "--fill", "--wait", data.toString()));
        Shop.requireTransfers(copy, 40);
        System.out.println(Files.readString(data.resolve("tidemark-filling.log")));
        System.out.println(fuse.run("filling", "--claims"));
        System.out.println(restore());
    }
}
