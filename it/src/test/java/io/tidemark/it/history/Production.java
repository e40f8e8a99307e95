package io.tidemark.it.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Fuse;
import io.tidemark.it.cluster.MajorUpgrade;
import io.tidemark.it.cluster.Mounts;
import io.tidemark.it.cluster.PgTde;
import io.tidemark.it.cluster.TestClock;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.kmip.PyKmip;
import io.tidemark.it.s3.S3Server;
import io.tidemark.it.s3.proxy.ChaosProxy;
import io.tidemark.pipeline.demo.Product;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import io.tidemark.pipeline.demo.scratch.ScratchDirectory;
import io.tidemark.sinks.testing.sftp.OpenSsh;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The cluster of one history, set up as its {@link Layout} says: the server, its disks, and what is out of order now. */
final class Production implements AutoCloseable {
    /** What can be out of order. */
    enum Outage {
        /** {@code archive_command} fails before it reaches Tidemark. */
        ARCHIVING,
        /** The first repository cannot be read or written. */
        STORE,
        /** The key file cannot be read. */
        KEYS
    }

    /** A principal key that the origin does not use. */
    static final String OTHER_KEY = "other:" + PgTde.OTHER_KEY;

    private final TestEnvironment environment;
    private final Layout layout;
    private final Cluster cluster;
    private final TestClock clock;
    private final @Nullable PyKmip kms;
    private final @Nullable ChaosProxy bucket;
    private final @Nullable OpenSsh ssh;
    private PostgresServer server;
    private @Nullable Path mounted;
    private @Nullable Path movingFile;
    private @Nullable Connection session;
    private @Nullable Outage outage;
    private @Nullable Fuse fuse;
    private int names;

    Production(TestEnvironment environment, Supplier<S3Server> buckets, Layout layout) throws IOException {
        this.environment = environment;
        this.layout = layout;
        kms = layout.keyServer() ? PyKmip.startedIn(environment.scratch().readable(environment.nextName())) : null;
        cluster = Cluster.withProcessors(environment, layout.repositories(), layout.processors());
        clock = environment.clock();
        cluster.withClock(clock).major(layout.major());
        if (layout.encrypted()) {
            cluster.withPgTde().withOtherPrincipalKey();
        }
        ssh = layout.sftp() ? cluster.overSftp("first") : null;
        bucket = layout.bucket() ? new ChaosProxy(buckets.get().endpoint()) : null;
        if (bucket != null) {
            cluster.inBucket("second", buckets.get(), bucket.endpoint());
        }
        cluster.withKeys(
                cluster.keys() + """
                  memory: %s/state
                daemon: { start: never, metrics: "off" }
                backup: { checkpoint: fast, changes: %s }
                """.formatted(cluster.directory(), layout.summaries() ? "summaries" : "compare"));
        // A restore in place renames the data directory.
        give(cluster.directory());
        server = cluster.newServer(
                Map.of(
                        "archive_command",
                        "test ! -e " + brokenArchiving() + " && "
                                + cluster.product().archiveCommand(),
                        "wal_retrieve_retry_interval",
                        "100ms",
                        "min_wal_size",
                        "4MB"),
                layout.wal() == Layout.Wal.LINKED
                        ? new String[] {"--wal-segsize=1", "--waldir=" + cluster.newDirectory("wal")}
                        : new String[] {"--wal-segsize=1"});
        if (layout.summaries()) {
            server.configure(Map.of("summarize_wal", "on"));
        }
        if (layout.wal() == Layout.Wal.MOUNTED) {
            mountWal();
        }
        if (layout.linkedConfiguration()) {
            Files.move(data().resolve("postgresql.conf"), cluster.directory().resolve("postgresql.conf"));
            linkConfiguration(data());
        }
    }

    /** Returns pg_tde's provider for the next principal key. */
    String provider() throws SQLException {
        if (kms == null) {
            return "ring";
        }
        if (movingFile == null) {
            PgTde.addProvider(session(), "kms", cluster, kms);
            movingFile = cluster.directory().resolve("client-alice.crt");
        } else {
            // A restore may have brought back an old record of the provider, or none.
            Cluster.execute(
                    session(),
                    "SELECT pg_tde_%s_global_key_provider_kmip('kms', '%s', %d, '%s', '%s', '%s')"
                            .formatted(
                                    hasProvider("kms") ? "change" : "add",
                                    kms.host(),
                                    kms.port(),
                                    movingFile,
                                    cluster.directory().resolve("client-alice.key"),
                                    cluster.directory().resolve("ca.crt")));
        }
        return "kms";
    }

    boolean hasProvider(String name) throws SQLException {
        return Cluster.texts(session(), "SELECT name FROM pg_tde_list_all_global_key_providers()")
                .contains(name);
    }

    /** The certificate for the key server, or else the key ring that moves; null before there is one. */
    @Nullable
    Path movingFile() {
        return movingFile;
    }

    void movingFile(Path file) {
        movingFile = file;
    }

    /** Lets commands mount from now on. The server must be stopped. */
    Fuse withFuse() throws IOException {
        fuse = new Fuse(cluster);
        return fuse;
    }

    /** Returns Tidemark for a command with these words. */
    Product product(List<String> words) {
        return fuse != null && (words.contains("--instant") || words.contains("filling"))
                ? fuse.product()
                : cluster.product();
    }

    void give(Path path) {
        environment.scratch().account().give(path);
    }

    private void mountWal() throws IOException {
        Path disk = cluster.directory().resolve("wal");
        Path wal = data().resolve("pg_wal");
        Files.move(wal, disk);
        cluster.newDirectory("data/pg_wal");
        if (Mounts.succeeds("mount", "--bind", disk.toString(), wal.toString())) {
            mounted = wal;
        } else {
            Files.delete(wal);
            Files.move(disk, wal);
        }
    }

    /** Does what an administrator does on a new machine, if the backup has no configuration file. */
    void linkConfiguration(Path data) throws IOException {
        Path link = data.resolve("postgresql.conf");
        if (layout.linkedConfiguration() && !Files.exists(link, LinkOption.NOFOLLOW_LINKS)) {
            give(Files.createSymbolicLink(link, cluster.directory().resolve("postgresql.conf")));
        }
    }

    /** Replaces the daemon by one that serves its page and its metrics on this port. */
    void restartDaemon(int port) throws IOException {
        cluster.killDaemons();
        Cluster.await(server, () -> cluster.killDaemons() == 0, "the daemon has ended");
        startDaemon("--set=daemon.metrics=127.0.0.1:" + port);
    }

    void startDaemon(String... options) throws IOException {
        Path socket = cluster.directory().resolve("state/daemon.socket");
        Files.deleteIfExists(socket);
        Programs.Running daemon = cluster.start("daemon", options);
        Cluster.await(server, () -> Files.exists(socket) || !daemon.process().isAlive(), "the daemon listens");
        if (!daemon.process().isAlive()) {
            throw new AssertionError(
                    "the daemon has ended\n" + daemon.outcome(Duration.ZERO).said());
        }
    }

    /** Upgrades to the next major version. The new server is not started. */
    MajorUpgrade upgrade() throws IOException, SQLException {
        disconnect();
        MajorUpgrade upgrade = MajorUpgrade.inPlace(cluster, server, cluster.major() + 1);
        server = upgrade.server();
        return upgrade;
    }

    /** Goes back to the old server, which is not started. */
    void rollBack(MajorUpgrade upgrade) throws IOException, SQLException {
        disconnect();
        server = upgrade.rollBack();
        deleteTablespacesOfOtherVersions();
    }

    /** Does what pg_upgrade's script delete_old_cluster.sh does. */
    void deleteOld(MajorUpgrade upgrade) throws IOException {
        unmount();
        ScratchDirectory.delete(upgrade.oldData());
        deleteTablespacesOfOtherVersions();
    }

    private void deleteTablespacesOfOtherVersions() throws IOException {
        for (Path directory : directories()) {
            try (Stream<Path> entries = Files.list(directory)) {
                entries.filter(entry ->
                                entry.getFileName().toString().matches("PG_(?!" + cluster.major() + ")[0-9]+_[0-9]+"))
                        .forEach(ScratchDirectory::delete);
            }
        }
    }

    @Nullable
    PyKmip kms() {
        return kms;
    }

    /** The way to the bucket; null without one. */
    @Nullable
    ChaosProxy bucket() {
        return bucket;
    }

    TestClock clock() {
        return clock;
    }

    Layout layout() {
        return layout;
    }

    Cluster cluster() {
        return cluster;
    }

    PostgresServer server() {
        return server;
    }

    Path data() {
        return server.dataDirectory();
    }

    boolean hasMountedWal() {
        return mounted != null;
    }

    /** Returns a name that nothing else in this history has. */
    String newName(String kind) {
        names++;
        return kind + names;
    }

    Connection session() throws SQLException {
        if (session == null) {
            session = server.connect();
        }
        return session;
    }

    void disconnect() throws SQLException {
        if (session != null) {
            session.close();
            session = null;
        }
    }

    void stop() throws SQLException {
        disconnect();
        server.stop();
    }

    /** Stops the server without a checkpoint. */
    void crash() throws SQLException {
        disconnect();
        server.stopAtOnce();
    }

    /** Kills all processes of the server, which leaves its {@code postmaster.pid}. */
    void kill() throws SQLException, IOException {
        disconnect();
        Cluster.kill(server);
    }

    /** Makes an empty file in the data directory, such as {@code standby.signal}. */
    void touch(String name) throws IOException {
        give(Files.createFile(data().resolve(name)));
    }

    /** Puts the data directory of a stopped standby in the place of production's, whose disks are lost. */
    void replaceBy(Path standby) throws IOException {
        deleteDisks();
        Files.move(standby, data());
    }

    /** Kills the server, and deletes all its files. */
    void loseDisks() throws IOException, SQLException {
        kill();
        deleteDisks();
        Files.deleteIfExists(cluster.directory().resolve("postgresql.conf"));
    }

    private void deleteDisks() throws IOException {
        List<Path> disks = directories();
        unmount();
        disks.forEach(ScratchDirectory::delete);
    }

    /** Returns the data directory, and the directories that its {@code pg_wal} and its tablespaces link to. */
    List<Path> directories() throws IOException {
        return directories(data());
    }

    /** Stops a copy, and removes it with its tablespaces. One of them may be where production had one before a failover. */
    void destroy(PostgresServer copy) throws IOException {
        copy.stopAtOnce();
        directories(copy.dataDirectory()).forEach(ScratchDirectory::delete);
    }

    private static List<Path> directories(Path data) throws IOException {
        List<Path> all = new ArrayList<>(List.of(data));
        try (Stream<Path> tablespaces = Files.list(data.resolve("pg_tblspc"))) {
            for (Path link : Stream.concat(Stream.of(data.resolve("pg_wal")), tablespaces)
                    .filter(link -> Files.isSymbolicLink(link) && Files.exists(link))
                    .toList()) {
                all.add(link.toRealPath());
            }
        }
        return all;
    }

    @Nullable
    Outage outage() {
        return outage;
    }

    /** Begins an outage and ends the one before it; null ends it only. */
    void outage(@Nullable Outage next) throws IOException {
        Files.deleteIfExists(brokenArchiving());
        if (next == Outage.ARCHIVING) {
            Files.createFile(brokenArchiving());
        }
        if (next == Outage.STORE || outage == Outage.STORE) {
            permit(cluster.repository("first"), next == Outage.STORE ? "---------" : "rwx------");
        }
        if (next == Outage.KEYS || outage == Outage.KEYS) {
            permit(cluster.directory().resolve("box.key"), next == Outage.KEYS ? "---------" : "rw-------");
        }
        outage = next;
    }

    static void permit(Path path, String permissions) throws IOException {
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(permissions));
    }

    private Path brokenArchiving() {
        return cluster.directory().resolve("archiving-is-broken");
    }

    private void unmount() throws IOException {
        if (mounted != null) {
            // A faulty restore may have renamed the directory above the mount point.
            for (Path point : Mounts.below(cluster.directory())) {
                Mounts.succeeds("umount", "--lazy", point.toString());
            }
            mounted = null;
        }
    }

    @Override
    public void close() throws IOException, SQLException {
        crash();
        outage(null);
        unmount();
        if (fuse != null) {
            fuse.close();
        }
        cluster.close();
        if (bucket != null) {
            bucket.close();
        }
        if (ssh != null) {
            ssh.close();
        }
        if (kms != null) {
            kms.close();
        }
    }

    /** Archives one file of {@code pg_wal} by hand. */
    void push(String file) {
        Programs.Outcome pushed = cluster().product().in(data()).run("archive-push", "pg_wal/" + file);
        assertThat(pushed.exit()).as(pushed.said()).isZero();
    }
}
