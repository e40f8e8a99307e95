package io.tidemark.it.instant;

import java.util.ArrayList;
import org.junit.jupiter.api.extension.ExtendWith;
import java.nio.file.Files;
import io.tidemark.it.cluster.Fuse;
import java.io.IOException;
import java.util.List;
import io.tidemark.pipeline.extras.scratch.PostgresServer;
import java.sql.SQLException;
import io.tidemark.it.cluster.TestEnvironment;
import org.junit.jupiter.api.TestInstance;
import static io.tidemark.it.cluster.Cluster.execute;
import static io.tidemark.it.cluster.Cluster.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Damage;
import io.tidemark.it.cluster.Repositories;
import io.tidemark.pipeline.catalog.manifest.Layout;
import io.tidemark.pipeline.catalog.manifest.ManifestLine.StoredFile;
import java.sql.Connection;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;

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
                copy.filling("--discard", "--yes");
            }
        }
        running.clear();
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
