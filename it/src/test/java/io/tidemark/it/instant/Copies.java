package io.tidemark.it.instant;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Fuse;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/** Restores copies of one {@link Shop}. They do not fill, so that their pages stay missing until the test wants them. */
@ExtendWith(TestEnvironment.Provided.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class Copies {
    final Cluster cluster;
    Fuse fuse;
    PostgresServer origin;
    private final List<Instance> running = new ArrayList<>();
    private int copies;

    Copies(Cluster cluster) {
        this.cluster = cluster;
    }

    @BeforeAll
    void backUp() throws IOException, SQLException {
        fuse = new Fuse(cluster);
        origin = Shop.open(cluster);
        origin.stop();
    }

    @AfterEach
    void removeCopies() {
        for (Instance copy : running) {
            copy.server().stopAtOnce();
            if (Files.exists(copy.own(""))) {
                discard(copy);
            }
        }
        running.clear();
    }

    /** The filler may finish while the command starts. */
    private static void discard(Instance copy) {
        try {
            copy.filling("--discard", "--yes");
        } catch (AssertionError refused) {
            if (Files.exists(copy.own(""))) {
                throw refused;
            }
        }
    }

    @AfterAll
    void close() throws IOException {
        try (cluster) {
            if (fuse != null) {
                fuse.close();
            }
        }
    }

    Instance next() {
        Instance copy = new Instance(cluster, fuse, cluster.serverOn("copy " + ++copies));
        running.add(copy);
        return copy;
    }

    Instance copy() {
        Instance copy = next();
        fuse.restore(copy.server(), "--no-fill");
        copy.requireMissingPages();
        return copy;
    }
}
