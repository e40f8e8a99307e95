package io.tidemark.it.archiving;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.Mounts;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.s3.S3Servers;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Where no daemon may run, one call of archive-push or archive-get does the work of the next ones too. */
@ExtendWith({TestEnvironment.Provided.class, S3Servers.Provided.class})
final class BatchTest {
    private static final int BACKLOG = 12;
    private static final String RECEIPTS = "pg_wal/tidemark-batch";

    private final TestEnvironment environment;
    private final Ledger ledger = new Ledger(38);
    private final List<String> backlog = new ArrayList<>();
    private String endOfBacklog = "";
    private @Nullable Cluster made;
    private @Nullable Path mounted;

    BatchTest(TestEnvironment environment) {
        this.environment = environment;
    }

    @AfterEach
    void cleanUp() throws IOException {
        if (mounted != null) {
            // A server may still use it.
            assertThat(Mounts.succeeds("umount", "--lazy", mounted.toString())).isTrue();
        }
        if (made != null) {
            made.close();
        }
    }

    @Test
    void backlogAndItsRecovery_startJavaForFewSegments_andLeaveNothingBehind() throws Exception {
        PostgresServer server = serverWithBacklog(Cluster.of(environment).withOwnProcesses());
        release(server);
        assertThat(javaStartsFor("archive-push")).hasSizeBetween(1, BACKLOG / 2);
        assertThat(server.dataDirectory().resolve(RECEIPTS)).doesNotExist();

        PostgresServer restored = restoredWith("");
        assertRecoversAllRows(restored);
        assertThat(javaStartsFor("archive-get")).hasSizeLessThanOrEqualTo(BACKLOG / 2);
        assertThat(restored.dataDirectory().resolve(RECEIPTS)).doesNotExist();
    }

    @Test
    void standbyOnABucket_fetchesInBatches_andHasAllRowsAfterItsPromotion(S3Servers buckets) throws Exception {
        release(serverWithBacklog(
                Cluster.of(environment).inBucket("local", buckets.s3proxy().http())));
        assertThat(javaStartsFor("archive-push")).hasSizeBetween(1, BACKLOG / 2);

        PostgresServer standby = restoredWith("", "--standby");
        standby.start();
        try (Connection session = standby.connect()) {
            Cluster.await(
                    session, "SELECT pg_last_wal_replay_lsn() >= '" + endOfBacklog + "'", "the backlog is replayed");
            assertThat(javaStartsFor("archive-get")).hasSizeLessThanOrEqualTo(BACKLOG / 2);
            Cluster.promote(session);
            assertThat(Ledger.read(session)).isEqualTo(ledger.last().state());
        }
    }

    @Test
    void repositoryThatFillsInsideABatch_failsTheCallOfThatSegment_andTakesItLater() throws Exception {
        made = Cluster.of(environment);
        Path disk = mountDisk(made.repository("local"), 256 << 20);
        PostgresServer server = serverWithBacklog(made);
        try (Connection session = server.connect()) {
            String large = Cluster.text(session, "SELECT pg_walfile_name(pg_create_restore_point('large'))");
            Cluster.text(
                    session,
                    "SELECT pg_logical_emit_message(false, 'large', string_agg(sha256(int4send(n)), ''))"
                            + " FROM generate_series(1, 30000) n");
            FileStore store = Files.getFileStore(disk);
            Mounts.resize(disk, store.getTotalSpace() - store.getUsableSpace() + (768 << 10));

            Files.delete(hold());
            awaitFailureAt(session, large);
            assertThat(javaStartsFor("archive-push")).hasSizeBetween(1, BACKLOG / 2);
            assertThat(storedAs(large)).isEmpty();

            Mounts.resize(disk, 256 << 20);
            ledger.write(session, BACKLOG + 1);
            Cluster.archiveEverything(session);
        }

        assertRecoversAllRows(restoredWith(""));
    }

    @Test
    void receiptsThatFindNoSpace_doNotStopArchiving() throws Exception {
        PostgresServer server = serverWithBacklog(Cluster.of(environment));
        Path disk = mountDisk(server.dataDirectory().resolve(RECEIPTS), 4096);
        // The launcher removes what is older than the server's start, so this file stays.
        Files.write(disk.resolve("ballast"), new byte[4096]);

        release(server);

        assertThat(javaStartsFor("archive-push")).containsAll(backlog);
        assertRecoversAllRows(restoredWith(""));
    }

    @Test
    void diskThatFillsWhileABatchIsFetched_shortensTheBatch() throws Exception {
        release(serverWithBacklog(Cluster.of(environment)));
        PostgresServer restored = restoredWith("");
        // It has room for two and a half segments.
        mountDisk(restored.dataDirectory().resolve(RECEIPTS), 5 << 19);

        assertRecoversAllRows(restored);

        assertThat(javaStartsFor("archive-get")).hasSizeBetween(BACKLOG / 3 - 1, BACKLOG / 2);
    }

    @Test
    void segmentsThatWaitForAServerWithPgTde_areEncrypted() throws Exception {
        release(serverWithBacklog(Cluster.encrypted(environment)));
        Path seen = cluster().newDirectory("seen");
        PostgresServer restored = restoredWith("cp " + RECEIPTS + "/*/*.wal " + seen + " 2>/dev/null; ");

        assertThat(cluster().recovered(restored)).isEqualTo(ledger.last().state());
        assertThat(filesIn(seen))
                .hasSizeGreaterThan(BACKLOG / 2)
                .allSatisfy(file -> assertThat(Files.readString(file, StandardCharsets.ISO_8859_1))
                        .doesNotContain("in-the-backlog"));
    }

    @Test
    void segmentsThatAServerWithPgTdeGetsInPlain_doNotWaitOnItsDisk() throws Exception {
        release(serverWithBacklog(Cluster.encrypted(environment)));
        cluster().expectWarning("TM-ARC-016");
        Path seen = cluster().newDirectory("seen");
        PostgresServer restored = restoredWith("cp " + RECEIPTS + "/*/*.wal " + seen + " 2>/dev/null; ", "--plain-wal");

        assertThat(cluster().recovered(restored)).isEqualTo(ledger.last().state());
        assertThat(filesIn(seen)).isEmpty();
    }

    @Test
    void waitingSegmentThatWasDamaged_isFetchedAgain() throws Exception {
        release(serverWithBacklog(Cluster.of(environment)));
        String damaged = backlog.get(BACKLOG / 2);

        PostgresServer restored = restoredWith("for f in " + RECEIPTS + "/*/" + damaged
                + ".wal; do [ -f $f ] && dd if=/dev/zero of=$f bs=64 seek=1 count=9 conv=notrunc 2>/dev/null; done; ");

        assertThat(cluster().recovered(restored)).isEqualTo(ledger.last().state());
        assertThat(javaStartsFor("archive-get")).contains(damaged);
    }

    @Test
    void segmentMissingInsideABatch_stopsTheRecovery() throws Exception {
        release(serverWithBacklog(Cluster.of(environment)));
        PostgresServer restored = restoredWith("export TIDEMARK_ARCHIVE_GET__PATIENCE=0s; ");
        String missing = backlog.get(BACKLOG / 2);
        for (Path object : storedAs(missing)) {
            Files.delete(object);
        }

        restored.tryStart();
        Cluster.awaitStop(restored);

        assertThat(restored.lastLog()).contains("could not restore file \"" + missing + "\"");
    }

    @Test
    void damagedSegmentInsideABatch_failsItsOwnCall_andNothingOvertakesIt() throws Exception {
        PostgresServer server = serverWithBacklog(Cluster.of(environment));
        String damaged = backlog.get(3);
        try (RandomAccessFile file = new RandomAccessFile(
                server.dataDirectory().resolve("pg_wal/" + damaged).toFile(), "rw")) {
            file.write(new byte[64]);
        }

        Files.delete(hold());
        try (Connection session = server.connect()) {
            awaitFailureAt(session, damaged);
            assertThat(Cluster.text(session, "SELECT last_archived_wal FROM pg_stat_archiver"))
                    .isEqualTo(backlog.get(2));
        }
        assertThat(storedAs(backlog.get(4))).isEmpty();
    }

    @Test
    void earlierFileThatIsStillReady_isNoPartOfTheBatch() throws Exception {
        PostgresServer server = serverWithBacklog(Cluster.of(environment));

        try (Connection session = server.connect()) {
            String first = backlog.get(0);
            String ready = "pg_wal/archive_status/" + first + ".ready";
            archiveWith(
                    session,
                    "test %f = " + first + " || { touch " + ready + " && " + countedArchiveCommand() + " && rm " + ready
                            + "; }");
            Cluster.archiveEverything(session);
        }

        assertThat(storedAs(backlog.get(1))).isNotEmpty();
        assertThat(storedAs(backlog.get(0))).isEmpty();
    }

    enum Change {
        NOTHING,
        CONFIGURATION,
        SEGMENT,
        RECEIPT_CUT_SHORT,
        SERVER_KILLED,
        OTHER_WORDS,
        OTHER_ENVIRONMENT
    }

    @ParameterizedTest
    @EnumSource
    void receipt_countsOnlyWhileNothingHasChanged(Change change) throws Exception {
        PostgresServer server = serverWithBacklog(Cluster.of(environment));
        String next = backlog.get(1);
        try (Connection session = server.connect()) {
            archiveWith(session, "test %f != " + next + " && " + countedArchiveCommand());
            awaitFailureAt(session, next);
        }
        Path receipt = filesIn(server.dataDirectory().resolve(RECEIPTS)).stream()
                .filter(file -> file.endsWith(next))
                .findFirst()
                .orElseThrow();

        String command = countedArchiveCommand();
        switch (change) {
            case NOTHING -> {}
            case CONFIGURATION ->
                Files.writeString(cluster().product().configuration(), "# new\n", StandardOpenOption.APPEND);
            case SEGMENT -> {
                Path segment = server.dataDirectory().resolve("pg_wal/" + next);
                Files.write(segment, Files.readAllBytes(segment));
            }
            case RECEIPT_CUT_SHORT ->
                Files.writeString(receipt, Files.readString(receipt).replace("end\n", ""));
            case SERVER_KILLED -> {
                Cluster.kill(server);
                server.start();
            }
            case OTHER_WORDS -> command += " --set limits.workers=1";
            case OTHER_ENVIRONMENT -> command = "AWS_PROFILE=other " + command;
        }
        try (Connection session = server.connect()) {
            archiveWith(session, command);
            Cluster.archiveEverything(session);
        }

        assertThat(javaStartsFor("archive-push").contains(next)).isEqualTo(change != Change.NOTHING);
    }

    @Test
    void callOfAPerson_archivesOnlyItsOwnFile() throws Exception {
        PostgresServer server = serverWithBacklog(Cluster.of(environment).withOwnProcesses());

        assertThat(cluster()
                        .product()
                        .in(server.dataDirectory())
                        .run("archive-push", "pg_wal/" + backlog.get(0))
                        .exit())
                .isZero();

        assertThat(storedAs(backlog.get(0))).isNotEmpty();
        assertThat(storedAs(backlog.get(1))).isEmpty();
    }

    /** Returns a running server that has a backup, and after it a backlog that {@link #hold} keeps from being archived. */
    private PostgresServer serverWithBacklog(Cluster cluster) throws IOException, SQLException {
        made = cluster;
        cluster.withKeys(cluster.keys() + "daemon: { start: never }\nbackup: { checkpoint: fast }\n");
        cluster.initRepositories();
        String script = "#!/bin/sh\necho \"$*\" >>%s\nWARM_JAVA_BATCHES=yes exec \"$COUNTED_JAVA\" \"$@\"\n"
                .formatted(javaStarts());
        Files.setPosixFilePermissions(
                cluster.newFile("counting-java", script.getBytes(StandardCharsets.UTF_8)),
                PosixFilePermissions.fromString("rwxr-xr-x"));
        PostgresServer server = cluster.newServer(
                Map.of("archive_command", "test ! -e " + hold() + " && " + countedArchiveCommand()), "--wal-segsize=1");
        server.start();
        try (Connection session = server.connect()) {
            ledger.create(session);
            cluster.backup(server);
            Cluster.archiveEverything(session);
            Files.createFile(hold());
            for (int commit = 1; commit <= BACKLOG; commit++) {
                ledger.write(session, commit);
                backlog.add(Cluster.text(session, "SELECT pg_walfile_name(pg_create_restore_point('in-the-backlog'))"));
                endOfBacklog = Cluster.text(session, "SELECT pg_switch_wal()");
            }
        }
        Files.delete(javaStarts());
        return server;
    }

    private void release(PostgresServer server) throws IOException, SQLException {
        Files.delete(hold());
        try (Connection session = server.connect()) {
            Cluster.archiveEverything(session);
        }
    }

    private void assertRecoversAllRows(PostgresServer restored) throws SQLException {
        restored.start();
        try (Connection session = restored.connect()) {
            Cluster.awaitPromotion(session);
            assertThat(Ledger.read(session)).isEqualTo(ledger.last().state());
        }
    }

    private Path mountDisk(Path directory, long bytes) throws IOException {
        mounted = Mounts.disk(Files.createDirectories(directory), bytes);
        return directory;
    }

    private static void archiveWith(Connection session, String command) throws SQLException {
        Cluster.execute(session, "ALTER SYSTEM SET archive_command = '" + command.replace("'", "''") + "'");
        Cluster.text(session, "SELECT pg_reload_conf()");
    }

    /** Each new segment wakes the archiver, which otherwise rests for a minute after three failures. */
    private static void awaitFailureAt(Connection session, String segment) throws SQLException {
        Cluster.text(session, "SELECT pg_create_restore_point('wake up')");
        Cluster.text(session, "SELECT pg_switch_wal()");
        Cluster.await(
                session,
                "SELECT coalesce(last_failed_wal = '" + segment + "', false) FROM pg_stat_archiver",
                "archiving fails at " + segment);
    }

    /** @param before shell commands that run before each call of archive-get */
    private PostgresServer restoredWith(String before, String... options) throws IOException {
        PostgresServer restored = cluster().restore("restored", options);
        Path settings = restored.dataDirectory().resolve("postgresql.auto.conf");
        String written = Files.readString(settings);
        assertThat(written).contains("restore_command = '");
        Files.writeString(settings, written.replace("restore_command = '", "restore_command = '" + before + counted()));
        return restored;
    }

    private String countedArchiveCommand() {
        return counted() + cluster().product().archiveCommand();
    }

    private String counted() {
        return "COUNTED_JAVA=$TIDEMARK_JAVA TIDEMARK_JAVA="
                + cluster().directory().resolve("counting-java") + " ";
    }

    /** Returns the segment of the backlog for each start of Java that was for one. */
    private List<String> javaStartsFor(String verb) throws IOException {
        return Files.readAllLines(javaStarts()).stream()
                .filter(line -> line.contains(" " + verb + " "))
                .flatMap(line -> backlog.stream()
                        .filter(segment -> line.contains(" pg_wal/" + segment) || line.contains(segment + " pg_wal/")))
                .toList();
    }

    private List<Path> storedAs(String segment) throws IOException {
        return filesIn(cluster().repository("local")).stream()
                .filter(file -> file.getFileName().toString().startsWith(segment))
                .toList();
    }

    private static List<Path> filesIn(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(Files::isRegularFile).toList();
        }
    }

    private Path javaStarts() {
        return cluster().directory().resolve("log/java-starts");
    }

    private Path hold() {
        return cluster().directory().resolve("hold");
    }

    private Cluster cluster() {
        assertThat(made).isNotNull();
        return made;
    }
}
