package io.tidemark.it.instant;

import static io.tidemark.it.cluster.Cluster.execute;
import static io.tidemark.it.cluster.Cluster.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.seal.SealGeometry;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Damage;
import io.tidemark.it.cluster.Fuse;
import io.tidemark.it.cluster.Mounts;
import io.tidemark.it.cluster.Repositories;
import io.tidemark.pipeline.base.control.Await;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import io.tidemark.pipeline.repository.catalog.layout.ClaimName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.manifest.ChunkReference;
import io.tidemark.pipeline.repository.catalog.manifest.Layout;
import io.tidemark.pipeline.repository.catalog.manifest.LayoutChunk;
import io.tidemark.pipeline.repository.catalog.manifest.LayoutLine;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.StoredFile;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestReader;
import io.tidemark.pipeline.repository.catalog.pack.PackReader;
import io.tidemark.pipeline.repository.catalog.pack.ReadingTurns;
import io.tidemark.pipeline.repository.catalog.pack.StoredChunks;
import io.tidemark.pipeline.repository.filling.FillingDirectory;
import io.tidemark.pipeline.repository.filling.FillingStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Clock;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;

/** One server that was restored with {@code --instant}, and what tests do to its filling. */
record Instance(Cluster cluster, Fuse fuse, PostgresServer server) {
    Path data() {
        return server.dataDirectory();
    }

    FillingStatus status() {
        return FillingStatus.at(data(), Clock.systemUTC().instant());
    }

    Path own(String name) {
        return data().resolve(FillingDirectory.NAME).resolve(name);
    }

    /** Runs {@code tidemark filling} on this directory, which must succeed. */
    String filling(String... options) {
        return fuse.run("filling", withDirectory(options));
    }

    /** Does the same for a command that must end with this exit code. */
    String fails(int code, String... options) {
        Programs.Outcome outcome = fuse.product().run("filling", withDirectory(options));
        assertThat(outcome.exit()).as(outcome.said()).isEqualTo(code);
        return outcome.said();
    }

    private String[] withDirectory(String... options) {
        return Stream.concat(Stream.of(options), Stream.of(data().toString())).toArray(String[]::new);
    }

    /** Fails if the test would prove nothing, because the pages are here already. */
    void requireMissingPages() {
        assertThat(status().missingBytes()).isGreaterThan(4 << 20);
    }

    /** Kills the file system under its server, mounts again, and starts the server. */
    void crashAndContinue() {
        requireMissingPages();
        Fuse.killFileSystem(server);
        filling("--continue");
        assertThat(server.isRunning())
                .as("the server that has lost its files runs")
                .isFalse();
        server.start();
    }

    /** Fetches all pages, and requires an ordinary data directory. */
    void finish(String... options) throws IOException {
        assertThat(filling(Stream.concat(Stream.of("--fill", "--wait"), Stream.of(options))
                        .toArray(String[]::new)))
                .containsAnyOf("is an ordinary data directory", "backups can be taken");
        assertThat(status().state()).isEqualTo(FillingStatus.State.FINISHED);
        assertThat(Files.isDirectory(data().resolve("base"), LinkOption.NOFOLLOW_LINKS))
                .isTrue();
        assertThat(data().resolve(FillingDirectory.NAME)).doesNotExist();
        assertThat(Mounts.below(data())).isEmpty();
    }

    String one(String sql) throws SQLException {
        try (Connection session = server.connect()) {
            return text(session, sql);
        }
    }

    void run(String... statements) throws SQLException {
        try (Connection session = server.connect()) {
            for (String sql : statements) {
                execute(session, sql);
            }
        }
    }

    void transfer(int first, int last) throws SQLException {
        try (Connection session = server.connect()) {
            Shop.transfer(session, first, last);
        }
    }

    /** Begins a query on a thread of its own. */
    FutureTask<String> later(String sql) {
        FutureTask<String> task = new FutureTask<>(() -> one(sql));
        new Thread(task).start();
        return task;
    }

    /** Changes one byte of a chunk in the middle of a file. The same call again repairs it. */
    void flipChunk(String repository, String path) throws IOException {
        ClaimName claim = new FillingDirectory(data()).record().claim();
        Repositories.opened(cluster, repository, (store, objects) -> {
            List<ManifestLine> lines = Await.awaitList(ManifestReader.lines(
                    objects.file(ObjectNames.manifest(claim.system(), claim.label())), "manifest"));
            Map<Integer, ManifestLine.Pack> packs = new HashMap<>();
            lines.stream()
                    .filter(ManifestLine.Pack.class::isInstance)
                    .map(ManifestLine.Pack.class::cast)
                    .forEach(pack -> packs.put(pack.number(), pack));
            StoredFile file = lines.stream()
                    .filter(StoredFile.class::isInstance)
                    .map(StoredFile.class::cast)
                    .filter(one -> one.path().toString().equals(path))
                    .findFirst()
                    .orElseThrow();
            StoredChunks chunks = new StoredChunks(
                    new PackReader(objects, new ReadingTurns(1)), claim.system(), packs, objects.cpu());
            Layout layout = LayoutLine.read(Await.await(chunks.read(file.layout())));
            ChunkReference chunk =
                    ((LayoutChunk.Stored) layout.chunks().get(layout.chunks().size() / 2)).reference();
            try {
                Damage.flipByte(
                        cluster.repository(repository)
                                .resolve("prod")
                                .resolve(
                                        chunks.nameOf(chunks.pack(chunk.pack())).value()),
                        SealGeometry.sealedOffsetOfSegment(
                                        SealGeometry.segmentOf(chunk.offset() + chunk.storedLength() / 2))
                                + 100);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }
}
