package io.tidemark.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Effort;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import io.tidemark.pipeline.postgres.PageChecksum;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The memory of backup and restore must not depend on the size of the cluster: a heap of 128 MiB must suffice. */
@ExtendWith(TestEnvironment.Provided.class)
final class BackupMemoryTest {
    private static final long SEED = 20_261_127;
    private static final String HEAP = "-Xmx128m";
    private static final Pattern USED_BEFORE = Pattern.compile("([0-9]+)M->");
    private static final Duration LIMIT = Duration.ofMinutes(Effort.scaled(5, 60));
    private static final int MEBIBYTES = Effort.scaled(300, 5000);
    private static final int FILE_MEBIBYTES = 50;
    private static final int RELATIONS = Effort.scaled(15_000, 300_000);

    private final TestEnvironment environment;

    BackupMemoryTest(TestEnvironment environment) {
        this.environment = environment;
    }

    @Test
    void backupAndRestore_ofAnyCluster_needNoMoreThan128MiB() throws IOException {
        System.out.println("seed " + SEED + ", " + MEBIBYTES + " MiB and " + RELATIONS + " relations");
        try (Cluster cluster = Cluster.of(environment).withOwnProcesses()) {
            cluster.initRepositories();
            PostgresServer server = cluster.newServer(Map.of());
            Path data = server.dataDirectory();
            fill(cluster.newDirectory("data/log"));
            relations(data.resolve("base/5"));
            server.start();

            Programs.Outcome backup = inLittleMemory(
                    cluster,
                    "backup",
                    "--checkpoint",
                    "fast",
                    "--set",
                    "cluster.prod.connection=" + cluster.connection(server));
            Path copy = cluster.newDirectory("copy");
            Programs.Outcome restore = inLittleMemory(
                    cluster, "restore", "--to", copy.toString(), "--immediate", "--same-cluster", "--json");

            assertThat(backup.exit()).as(backup.said()).isZero();
            assertThat(restore.exit()).as(restore.said()).isZero();
            for (String file : List.of("log/bulk.0", "log/bulk.3", "base/5/900017", "PG_VERSION")) {
                assertThat(Files.mismatch(data.resolve(file), copy.resolve(file)))
                        .as(file)
                        .isEqualTo(-1);
            }
            System.out.println("backup took " + backup.took() + ", restore " + restore.took());
        }
    }

    @Test
    void backupOnAHostWithMuchMemory_usesNoMoreOfTheHeap() throws IOException {
        try (Cluster cluster = Cluster.of(environment).withOwnProcesses()) {
            cluster.initRepositories();
            Path data = cluster.newServer(Map.of()).dataDirectory();
            relations(data.resolve("base/5"));
            Path log = cluster.newDirectory("collections").resolve("log");

            Programs.Outcome backup = withJavaOptions(
                    "-XX:MaxRAM=128g -Xlog:gc:file=" + log, cluster, "backup", "--from-directory", data.toString());

            assertThat(backup.exit()).as(backup.said()).isZero();
            assertThat(USED_BEFORE.matcher(Files.readString(log)).results().map(used -> Integer.valueOf(used.group(1))))
                    .as("MiB in use before each collection")
                    .isNotEmpty()
                    .allMatch(mebibytes -> mebibytes < 200);
        }
    }

    private Programs.Outcome inLittleMemory(Cluster cluster, String verb, String... arguments) {
        return withJavaOptions(HEAP, cluster, verb, arguments);
    }

    private Programs.Outcome withJavaOptions(String options, Cluster cluster, String verb, String... arguments) {
        List<String> command = new ArrayList<>(List.of(
                "/usr/bin/env",
                "TIDEMARK_JAVA_OPTS=" + options,
                cluster.product().launcher().toString(),
                verb,
                "--config",
                cluster.product().configuration().toString()));
        command.addAll(List.of(arguments));
        return environment.programs().run(command, cluster.directory(), LIMIT);
    }

    /** Writes large files of which half the bytes are random. */
    private static void fill(Path directory) throws IOException {
        Random random = new Random(SEED);
        byte[] mebibyte = new byte[1 << 20];
        for (int file = 0; file * FILE_MEBIBYTES < MEBIBYTES; file++) {
            try (OutputStream out = Files.newOutputStream(directory.resolve("bulk." + file))) {
                for (int i = 0; i < FILE_MEBIBYTES; i++) {
                    random.nextBytes(mebibyte);
                    for (int at = 0; at < mebibyte.length; at += 2) {
                        mebibyte[at] = 7;
                    }
                    out.write(mebibyte);
                }
            }
        }
    }

    /**
     * Writes many small files that look like files of relations. The server never opens them, but a backup reads them and
     * verifies their page.
     */
    private static void relations(Path database) throws IOException {
        byte[] page = new byte[8192];
        new Random(SEED).nextBytes(page);
        // Without a sound header, the page would count as one that pg_tde has encrypted.
        ByteBuffer.wrap(page)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putShort(10, (short) 0)
                .putShort(12, (short) 24)
                .putShort(14, (short) 24)
                .putShort(16, (short) page.length)
                .putShort(18, (short) (page.length | 4));
        int checksum = new PageChecksum(page.length).of(page, 0, 0);
        page[8] = (byte) checksum;
        page[9] = (byte) (checksum >> 8);
        for (int i = 0; i < RELATIONS; i++) {
            Files.write(database.resolve(Integer.toString(900_000 + i)), page);
        }
    }
}
