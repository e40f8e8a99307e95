package io.tidemark.it.encrypted;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.PlaintextSearch;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.SimulatedPgTde;
import io.tidemark.pipeline.demo.SimulatedPgTde.Direction;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Tidemark must never write plaintext of an encrypted cluster to a file. A table is filled with a marker. The tests search for
 * it in everything that Tidemark's processes write, and afterwards on the disk.
 */
@ExtendWith(TestEnvironment.Provided.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class NoPlaintextTest {
    private static final String MARKER = "ZEBRA-CROSSING";
    private static final Pattern MARKED = Pattern.compile(MARKER);
    private static final int SEGMENT_BYTES = 1 << 20;
    private static final String KEY = "server-key";
    private static final Duration LIMIT = Duration.ofMinutes(4);
    private static final Pattern NAMED_PIPE = Pattern.compile("mknod(?:at)?\\(.*\"(.+)\", S_IFIFO");

    private final TestEnvironment environment;
    private final Cluster cluster;
    private final SecureRandom random = new SecureRandom();
    private String segment = "";
    private byte[] plain = {};
    private int traces;

    NoPlaintextTest(TestEnvironment environment) {
        this.environment = environment;
        this.cluster = Cluster.of(environment).withOwnProcesses();
    }

    @BeforeAll
    void encryptedCluster() throws IOException, SQLException {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/strace")), "needs: strace");
        cluster.initRepositories();
        PostgresServer server = cluster.newServer(Map.of("archive_command", "false"), "--wal-segsize=1");
        server.start();
        List<Long> relations = new ArrayList<>();
        try (Connection session = server.connect()) {
            Cluster.execute(session, "CREATE TABLE crossing (id integer PRIMARY KEY, note text)");
            Cluster.execute(
                    session,
                    "INSERT INTO crossing SELECT n, repeat('" + MARKER + " ', 20) FROM generate_series(1, 6000) n");
            segment = Cluster.text(session, "SELECT pg_walfile_name(pg_current_wal_lsn())");
            Cluster.execute(
                    session, "INSERT INTO crossing SELECT n, '" + MARKER + "' FROM generate_series(6001, 9000) n");
            Cluster.text(session, "SELECT pg_switch_wal()");
            relations.add(Long.parseLong(Cluster.text(session, "SELECT pg_relation_filenode('crossing')")));
            relations.add(Long.parseLong(Cluster.text(session, "SELECT pg_relation_filenode('crossing_pkey')")));
        }
        server.stop();
        Path data = server.dataDirectory();
        plain = Files.readAllBytes(data.resolve("pg_wal").resolve(segment));
        assertThat(PlaintextSearch.in(data, MARKED))
                .as("where the marker lies before")
                .isNotEmpty();

        SimulatedPgTde tde =
                new SimulatedPgTde(cluster.newFile("keys.ring", SimulatedPgTde.newKeyRing(KEY, random)), KEY, random);
        tde.install(data, 5, relations, firstSegment(data), new WalSegmentSize(SEGMENT_BYTES), Instant.now());
        try (Stream<Path> files = Files.walk(data.resolve("pg_tde"))) {
            files.forEach(environment.scratch().account()::give);
        }
        tde.walFiles(data);
        tde.relations(data, Direction.ENCRYPT);
        assertThat(PlaintextSearch.in(data, MARKED))
                .as("where the marker lies on an encrypted disk")
                .isEmpty();
    }

    private static WalSegmentName firstSegment(Path data) throws IOException {
        try (Stream<Path> files = Files.list(data.resolve("pg_wal"))) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.matches("[0-9A-F]{24}"))
                    .sorted()
                    .map(WalSegmentName::parse)
                    .findFirst()
                    .orElseThrow();
        }
    }

    @AfterAll
    void cleanUp() {
        cluster.close();
    }

    /** Proves that the search finds the marker: this command is asked to write plain WAL. */
    @Test
    @Order(1)
    void decryptWal_writesTheMarker_andTheSearchFindsIt() throws IOException {
        Path out = cluster.newDirectory("plain").resolve("segment");

        List<String> written = written(
                "data", "tde", "decrypt-wal", "pg_wal/" + segment, "--pg-tde", "pg_tde", "--output", out.toString());

        assertThat(written).isNotEmpty();
        assertThat(Files.readAllBytes(out)).isEqualTo(plain);
        Files.delete(out);
    }

    @Test
    @Order(2)
    void archivePush_writesNoPlaintext() throws IOException {
        assertThat(written("data", "archive-push", "pg_wal/" + segment)).isEmpty();
    }

    /** Simulates another archiver, which compares its input with the plain segment. */
    @Test
    @Order(3)
    void archiveDecrypt_passesPlainWalToItsCommand_andWritesNoneToFiles() throws IOException {
        Path expected = cluster.newFile("expected-segment", plain);

        List<String> written =
                written("data", "tde", "archive-decrypt", segment, "pg_wal/" + segment, "cat %p | cmp - " + expected);

        assertThat(written).isEmpty();
        Files.delete(expected);
    }

    /** Simulates another archive, in which everything is plain. */
    @Test
    @Order(4)
    void restoreEncrypt_getsPlainWalFromItsCommand_andWritesNoneToFiles() throws IOException {
        Path archived = cluster.newFile("archived-segment", plain);

        List<String> written =
                written("data", "tde", "restore-encrypt", segment, "pg_wal/RECOVERYXLOG", "cat " + archived + " > %p");

        assertThat(written).isEmpty();
        Path restored = cluster.directory().resolve("data/pg_wal/RECOVERYXLOG");
        assertThat(restored).hasSameBinaryContentAs(restored.resolveSibling(segment));
        Files.delete(restored);
        Files.delete(archived);
    }

    @Test
    @Order(5)
    void backup_writesNoPlaintext() throws IOException {
        assertThat(written("data", "backup", "--from-directory", ".")).isEmpty();
        assertThat(PlaintextSearch.in(cluster.repository("local"), MARKED)).isEmpty();
    }

    @Test
    @Order(6)
    void restore_writesNoPlaintext() throws IOException {
        Path restored = cluster.newDirectory("restored");

        assertThat(written("data", "restore", "--to", restored.toString(), "--immediate"))
                .isEmpty();

        assertThat(PlaintextSearch.in(restored, MARKED)).isEmpty();
    }

    /** Fetches a segment from after the backup, as a recovery would. */
    @Test
    @Order(7)
    void archiveGet_writesNoPlaintext_andTheServersKeysDecryptIt() throws IOException, SQLException {
        String later = laterSegment();

        assertThat(written("restored", "archive-get", later, "pg_wal/RECOVERYXLOG"))
                .isEmpty();

        Path restored = cluster.directory().resolve("restored");
        assertThat(tde().wal(
                                restored,
                                WalSegmentName.parse(later),
                                Files.readAllBytes(restored.resolve("pg_wal/RECOVERYXLOG"))))
                .isEqualTo(plain);
    }

    /** Starts the server again, and archives a segment full of markers. */
    private String laterSegment() throws IOException, SQLException {
        PostgresServer server = cluster.serverOn("data");
        Path data = server.dataDirectory();
        tde().walFiles(data);
        tde().relations(data, Direction.DECRYPT);
        server.start();
        String later;
        try (Connection session = server.connect()) {
            later = Cluster.text(session, "SELECT pg_walfile_name(pg_current_wal_lsn())");
            Cluster.execute(
                    session,
                    "INSERT INTO crossing SELECT n, repeat('" + MARKER + " ', 20) FROM generate_series(9001, 12000) n");
            Cluster.text(session, "SELECT pg_switch_wal()");
        }
        server.stop();
        plain = Files.readAllBytes(data.resolve("pg_wal").resolve(later));
        tde().walFiles(data);
        tde().relations(data, Direction.ENCRYPT);
        Programs.Outcome pushed = cluster.product().in(data).run("archive-push", "pg_wal/" + later);
        assertThat(pushed.exit()).as(pushed.said()).isZero();
        return later;
    }

    private SimulatedPgTde tde() {
        return new SimulatedPgTde(cluster.directory().resolve("keys.ring"), KEY, random);
    }

    /** Returns the writes of a command and its child processes that contain the marker. Writes to pipes do not count. */
    private List<String> written(String directory, String verb, String... arguments) throws IOException {
        Path trace = cluster.newDirectory("trace-" + ++traces).resolve("calls");
        List<String> command = new ArrayList<>(List.of(
                "/usr/bin/strace",
                "-f",
                "-y",
                "-s",
                Integer.toString(SEGMENT_BYTES),
                "-e",
                "trace=write,pwrite64,writev,pwritev,sendto,sendmsg,mknod,mknodat",
                "-o",
                trace.toString(),
                cluster.product().launcher().toString(),
                verb,
                "--config",
                cluster.product().configuration().toString()));
        command.addAll(List.of(arguments));
        Programs.Outcome outcome =
                environment.programs().run(command, cluster.directory().resolve(directory), LIMIT);
        assertThat(outcome.exit()).as(outcome.said()).isZero();
        assertThat(outcome.said()).doesNotContain(MARKER);
        List<String> pipes = namedPipes(trace);
        assertThat(pipes).noneMatch(pipe -> Files.exists(Path.of(pipe)));
        try (Stream<String> lines = Files.lines(trace, StandardCharsets.ISO_8859_1)) {
            return lines.filter(line -> line.contains(MARKER) && !line.contains("<pipe:["))
                    .filter(line -> pipes.stream().noneMatch(pipe -> line.contains("<" + pipe)))
                    .map(line -> line.substring(0, Math.min(200, line.length())))
                    .toList();
        }
    }

    private static List<String> namedPipes(Path trace) throws IOException {
        try (Stream<String> lines = Files.lines(trace, StandardCharsets.ISO_8859_1)) {
            return lines.map(NAMED_PIPE::matcher)
                    .filter(Matcher::find)
                    .map(made -> made.group(1))
                    .toList();
        }
    }
}
