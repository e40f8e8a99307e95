package io.tidemark.it.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.FailingDisk;
import io.tidemark.it.cluster.Fuse;
import io.tidemark.it.cluster.Mounts;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.repository.filling.FillingDirectory;
import io.tidemark.pipeline.repository.filling.FillingStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The steps with {@code restore --instant}. The server writes, while each process is killed and the power of its disk fails. The rows are compared
 * only at the end, because that would fetch all their pages.
 */
final class Fillings {
    private enum Fault {
        FILLER,
        FILE_SYSTEM,
        SERVER,
        POWER
    }

    private final History history;
    private final Production production;
    private final Cluster cluster;
    private final Fuse fuse;
    private final FailingDisk disk;

    /** Moves production's data directory to a disk whose power can fail, and leaves a link in its place. */
    Fillings(History history) throws IOException, SQLException {
        this.history = history;
        this.production = history.production();
        this.cluster = production.cluster();
        production.outage(null);
        // With so few buffers, pages are written between checkpoints too.
        for (String setting : List.of(
                "shared_buffers = '1MB'",
                "unix_socket_directories = '" + cluster.directory() + "'",
                "listen_addresses = '127.0.0.1'")) {
            Cluster.execute(production.session(), "ALTER SYSTEM SET " + setting);
        }
        production.stop();
        fuse = production.withFuse();
        disk = new FailingDisk(cluster.newDirectory("disk"));
        production.give(disk.directory());
        cluster.newDirectory("log/disk");
        Path moved = disk.directory().resolve("data");
        assertThat(Mounts.succeeds("mv", production.data().toString(), moved.toString()))
                .isTrue();
        production.give(Files.createSymbolicLink(production.data(), moved));
        history.restart();
        Writes.create(history, "sparse", " WITH (fillfactor = 10)");
        Writes.transaction(history, "sparse", 2_000);
        Backups.online(history);
        Writes.rows(history);
        history.archiveEverything();
    }

    /** A copy without a filling is changed in ways that keep its rows. */
    void copy() throws Exception {
        PostgresServer copy = cluster.serverOn("disk/" + production.newName("instant"));
        Restores restores = new Restores(history);
        Target target = Target.drawn(
                history, Promises.of(history), Target.Wal.ARCHIVE, CommitLedger.timeline(production.session()));
        // Production runs without fsync so far, and shares the disk.
        production.stop();
        disk.sync();
        killRestore(copy);
        while (!restores.restored(
                words(copy, target, "--no-fill"), target, List.of(copy.dataDirectory()), restores::elsewhere)) {
            target = Target.latest(history);
        }
        strayFilling(copy);
        execute(copy, "CREATE SCHEMA own; CREATE TABLE own.marks (n integer)");
        int rounds = suffer(copy, () -> {
            execute(copy, "INSERT INTO own.marks VALUES (1)");
            for (String table : texts(copy, "SELECT tablename FROM pg_tables WHERE schemaname = 'public'")) {
                execute(
                        copy,
                        history.oneOf(List.of(
                                        "UPDATE %s SET content = content || '' WHERE id %% 97 = 1",
                                        "UPDATE %s SET content = content || '' WHERE id < 20", "VACUUM %s"))
                                .formatted(table));
            }
        });
        assertThat(texts(copy, "SELECT count(*) FROM own.marks")).containsExactly(Integer.toString(rounds));
        restores.compared(copy, target, null);
        production.destroy(copy);
        history.restart();
    }

    /** Production gets the filling of the copy, as from {@code pg_rewind}. Its later rows show whether stale files have taken the place of its own. */
    private void strayFilling(PostgresServer copy) throws Exception {
        String data = production.data().toString();
        history.note("production gets a stray filling");
        fuse.copyFilling(copy.dataDirectory(), production.data());
        history.restart();
        Writes.rows(history);
        history.must(List.of("filling", "--continue", "--fill", "--wait", data));
        assertThat(production.server().isRunning()).as("production runs").isTrue();
        Backups.online(history);
        history.must(List.of("filling", "--remove-stray", data));
        assertThat(history.must(List.of("filling", "--claims")).output())
                .contains(copy.dataDirectory().toRealPath().toString());
        production.stop();
        disk.sync();
    }

    /** Kills a restore when it has begun to write. The next one goes on in the same directory, unless this one was too quick. */
    private void killRestore(PostgresServer copy) throws IOException {
        if (history.layout().tablespace()) {
            return;
        }
        Path data = copy.dataDirectory();
        Process restore = fuse.product()
                .start("restore", fuse.instant(copy, "--no-fill", "--set=restore.instant-above=8KiB"))
                .process();
        Cluster.await(copy, () -> Files.exists(data.resolve("global")) || !restore.isAlive(), "the restore writes");
        List<ProcessHandle> all = Stream.concat(restore.descendants(), Stream.of(restore.toHandle()))
                .toList();
        all.forEach(ProcessHandle::destroyForcibly);
        Cluster.await(copy, () -> all.stream().noneMatch(ProcessHandle::isAlive), "the restore has ended");
        history.note("the restore is killed");
        if (Files.exists(data.resolve("global/pg_control"))) {
            history.must(List.of("filling", "--discard", "--yes", data.toString()));
        }
    }

    /** Production is restored in place, and its users go on at once. */
    void production() throws Exception {
        Writes.rows(history);
        long timeline = CommitLedger.timeline(production.session());
        Accidents.stopSomehow(history);
        Target target = Target.drawn(history, Promises.of(history), Target.Wal.ARCHIVE_AND_DIRECTORY, timeline);
        while (target.expected().size() != 1 || !restoredInPlace(target)) {
            target = Target.head(history, timeline);
        }
        history.ledger().goOnFrom(target.expected().get(0), production.clock().now());
        suffer(production.server(), () -> {
            Writes.transaction(history, 5);
            Step step = history.oneOf(List.of(
                    Step.WRITE,
                    Step.CHANGE_TABLES,
                    Step.CHANGE_DATABASES,
                    Step.VACUUM_FULL,
                    Step.EXPIRE,
                    history.layout().encrypted() ? Step.ROTATE_PRINCIPAL_KEY : Step.CHANGE_TABLES));
            history.note(step.name());
            step.run(history);
        });
        new Restores(history).compared(production.server(), Target.head(history, timeline), null);
        Backups.online(history);
    }

    /** Production cannot have {@code --no-fill}, and so small a filling would end at once. So its record is changed before the filler reads it. */
    private boolean restoredInPlace(Target target) throws Exception {
        List<String> words = words(production.server(), target, "--in-place");
        List<Path> directories = production.directories();
        FutureTask<Boolean> restore = new FutureTask<>(
                () -> new Restores(history).restored(words, target, directories, UnaryOperator.identity()));
        new Thread(restore).start();
        Path record = production.data().resolve(FillingDirectory.NAME).resolve("filling.json");
        Cluster.await(production.server(), () -> restore.isDone() || Files.exists(record), "the filling has a record");
        if (Files.exists(record)) {
            fuse.hold(production.data());
        }
        return restore.get();
    }

    private List<String> words(PostgresServer server, Target target, String option) {
        List<String> words =
                History.words(target.words(), fuse.instant(server, option, "--set=restore.instant-above=8KiB"));
        if (history.layout().bucket()) {
            words.add("--repository=second");
        }
        words.addAll(new Restores(history).keyOptions());
        return words;
    }

    private interface Work {
        void run() throws Exception;
    }

    /** Lets each fault happen once while pages are missing, and one more while they are filled in. Returns how often the work was done. */
    private int suffer(PostgresServer server, Work work) throws Exception {
        Path data = server.dataDirectory().toRealPath();
        List<Fault> faults = new ArrayList<>(List.of(Fault.values()));
        Collections.shuffle(faults, history.random());
        for (Fault fault : faults) {
            work.run();
            if (history.random().nextBoolean()) {
                execute(server, "CHECKPOINT");
            }
            assertThat(FillingStatus.of(data).missingBytes())
                    .as("missing bytes")
                    .isPositive();
            happen(fault, server);
        }
        work.run();
        long missing = FillingStatus.of(data).missingBytes();
        long awaited = history.oneOf(List.of(missing - 1, missing / 2, 0L));
        history.must(List.of("filling", "--fill", data.toString()));
        Cluster.await(server, () -> FillingStatus.of(data).missingBytes() <= awaited, "the filling goes on");
        happen(history.oneOf(List.of(Fault.FILE_SYSTEM, Fault.POWER)), server);
        work.run();
        history.must(List.of("filling", "--wait", data.toString()));
        assertThat(Mounts.below(data)).as("mounts after the filling").isEmpty();
        // The files must be right, not only the server's buffers.
        execute(server, "CHECKPOINT");
        happen(Fault.POWER, server);
        assertThat(history.must(List.of("filling", "--claims")).output()).contains("no filling claims");
        return faults.size() + 2;
    }

    private void happen(Fault fault, PostgresServer server) throws IOException, SQLException {
        Path data = server.dataDirectory().toRealPath();
        history.note(fault + " at " + FillingStatus.of(data).state() + ", "
                + FillingStatus.of(data).missingBytes() + " bytes are missing");
        if (fault == Fault.FILLER) {
            Fuse.killFiller(data);
            return;
        }
        if (fault == Fault.SERVER) {
            Cluster.kill(server);
        } else if (fault == Fault.FILE_SYSTEM) {
            Fuse.fileSystem(data).ifPresent(ProcessHandle::destroyForcibly);
            Cluster.await(server, () -> Fuse.fileSystem(data).isEmpty(), "the file system has ended");
        } else {
            losePower();
        }
        history.must(List.of("filling", "--continue", data.toString()));
        if (server.isRunning()) {
            // The exchange was over, so only the files that sessions had open are gone.
            assertThat(FillingStatus.of(data).state()).isEqualTo(FillingStatus.State.FINISHED);
            server.stopAtOnce();
        }
        server.start();
        production.disconnect();
    }

    /** Kills all that runs on the disk, and the daemon. */
    private void losePower() throws IOException {
        disk.powerOff();
        Cluster.await(
                production.server(),
                () -> {
                    List<ProcessHandle> left = Fuse.processesIn(disk.directory());
                    left.forEach(ProcessHandle::destroyForcibly);
                    return left.isEmpty();
                },
                "all processes on the disk have ended");
        disk.powerOn();
        if (history.layout().daemon()) {
            Cluster.await(production.server(), () -> cluster.killDaemons() == 0, "the daemon has ended");
            production.startDaemon();
        }
    }

    private static void execute(PostgresServer server, String sql) throws SQLException {
        try (Connection session = server.connect()) {
            Cluster.execute(session, sql);
        }
    }

    private static List<String> texts(PostgresServer server, String sql) throws SQLException {
        try (Connection session = server.connect()) {
            return Cluster.texts(session, sql);
        }
    }
}
