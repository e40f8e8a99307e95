package io.tidemark.it.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.IntegrityCheck;
import io.tidemark.it.cluster.Mounts;
import io.tidemark.it.cluster.PgTde;
import io.tidemark.it.history.CommitLedger.Commit;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import io.tidemark.pipeline.demo.scratch.ScratchDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The steps that restore, and the rules that every restore must keep:
 * <ul>
 * <li>After exit code 0 the server starts, has exactly the ledger's rows for the target, and passes amcheck. A refusal leaves the
 * directories as they were.
 * <li>What {@code info} calls recoverable is not refused.
 * <li>{@link UserFiles} and {@link OriginSettings}.
 * </ul>
 */
final class Restores {
    private static final Pattern TABLESPACE_HINT = Pattern.compile("--tablespace-map (/[^=\\s]+|pg_wal)=");

    private static final Pattern MOVE_HINT = Pattern.compile("if no server needs them, move '([^']+)' away");

    static final String GAP = "missing on the way to the target";

    private final History history;
    private final Production production;

    private final Era era;

    Restores(History history) {
        this(history, history.era());
    }

    /** @param era the one that the targets are in */
    Restores(History history, Era era) {
        this.era = era;
        this.history = history;
        this.production = history.production();
    }

    /** Restores a copy beside production. */
    void copy() throws IOException, SQLException {
        if (history.isHealthy() && history.random().nextInt(3) != 0) {
            history.archiveEverything();
        }
        copy(Target.drawn(
                history, Promises.of(history), Target.Wal.ARCHIVE, CommitLedger.timeline(production.session())));
    }

    void copy(Target target) throws IOException, SQLException {
        String name = production.newName("copy");
        Path directory = production.cluster().directory().resolve(name);
        List<String> words = History.words(target.words(), "--to", directory.toString());
        Set<String> usable = null;
        Set<String> databases = target.expected().get(0).contents().databases();
        if (target.expected().size() == 1
                && !databases.isEmpty()
                && history.random().nextBoolean()) {
            String database = history.oneOf(History.words(List.copyOf(databases), "postgres"));
            words.addAll(List.of("--database", database));
            usable = Set.of(database);
        }
        words.addAll(keyOptions());
        if (restored(words, target, List.of(directory), this::elsewhere)) {
            PostgresServer server = production.cluster().serverOn(name);
            verified(server, target, usable);
            production.destroy(server);
        }
    }

    /** Restores all of the archive into a new directory, which must succeed. Returns its server, which is not started. */
    PostgresServer beside(String name, String... options) throws IOException {
        Path directory = production.cluster().directory().resolve(name);
        List<String> words = History.words(List.of(options), "--to", directory.toString());
        assertThat(restored(words, Target.latest(history), List.of(directory), this::elsewhere))
                .as("the restore has succeeded")
                .isTrue();
        return production.cluster().serverOn(name);
    }

    /** Returns whether the plan of a copy is made. */
    boolean plans(List<String> options) throws IOException {
        Path directory = production.cluster().directory().resolve("planned");
        return restored(
                History.words(options, "--dry-run", "--to", directory.toString()),
                new Target(options, List.of(), history.ledger().archivedTimeline(), any -> false),
                List.of(directory),
                this::elsewhere);
    }

    /** Plans a copy of the latest state, and answers only the questions about this host. */
    Programs.Outcome planned(List<String> options) throws IOException {
        List<String> words = History.words(List.of("restore", "--dry-run"), "--to", Agreement.nowhere(history));
        words.addAll(options);
        while (true) {
            Programs.Outcome outcome = history.tidemark(words);
            Matcher tablespace = TABLESPACE_HINT.matcher(outcome.said());
            if (outcome.succeeded()) {
                return outcome;
            } else if (tablespace.find()
                    && words.stream().noneMatch(word -> word.startsWith(tablespace.group(1) + "="))) {
                words.addAll(List.of("--tablespace-map", tablespace.group(1) + "=" + elsewhere(tablespace.group(1))));
            } else if (!KeyProviders.advised(history, words, outcome).isEmpty()) {
                words.addAll(KeyProviders.advised(history, words, outcome));
            } else {
                return outcome;
            }
        }
    }

    String elsewhere(String tablespace) {
        return production.cluster().directory().resolve(tablespace) + "-" + production.newName("mapped");
    }

    /** Draws what a restore does with pg_tde's keys. */
    List<String> keyOptions() {
        if (!history.layout().encrypted()) {
            return List.of();
        }
        return switch (history.random().nextInt(8)) {
            case 0 -> List.of("--new-internal-keys");
            case 1 -> List.of("--new-internal-keys", "--cipher", "aes-256");
            case 2 -> List.of("--principal-key", Production.OTHER_KEY);
            case 3 -> List.of("--principal-key", Production.OTHER_KEY, "--new-internal-keys");
            default -> List.of();
        };
    }

    /** Stops production in some way, and restores in its place or over it. */
    void production() throws IOException, SQLException {
        Writes.rows(history);
        long timeline = CommitLedger.timeline(production.session());
        Accidents.stopSomehow(history);
        Target target = Target.drawn(history, Promises.of(history), Target.Wal.ARCHIVE_AND_DIRECTORY, timeline);
        boolean inPlace = history.random().nextBoolean();
        List<String> words = new ArrayList<>(target.words());
        words.addAll(
                inPlace
                        ? List.of("--in-place")
                        : List.of(
                                "--delta",
                                "--same-cluster",
                                "--to",
                                production.data().toString()));
        boolean oneDatabase = history.random().nextInt(8) == 0;
        if (oneDatabase) {
            // Production must come back with all of its databases, or not at all.
            words.addAll(List.of("--database", "postgres"));
        }
        words.addAll(keyOptions());
        // Some restores are refused for a reason that info does not know, such as a mount point that cannot move.
        boolean supported = !oneDatabase && !(inPlace && production.hasMountedWal());
        if (!replaced(words, supported ? target : target.notPromised(), production.directories())) {
            history.restart();
        }
    }

    static boolean mayLoseDataDisk(History history) {
        return Accidents.mayPromote(history)
                && Files.isSymbolicLink(history.production().data().resolve("pg_wal"));
    }

    /** The data directory is lost, and the disks with {@code pg_wal} and the tablespaces survive. */
    void afterLostDataDisk() throws IOException, SQLException {
        if (history.layout().encrypted()) {
            // The key of the WAL is lost with the data directory, unless a segment was archived since the server
            // started.
            production.outage(null);
            history.archiveEverything();
        }
        Writes.rows(history);
        Target target = Target.head(history, CommitLedger.timeline(production.session()));
        production.crash();
        List<Path> directories = production.directories();
        Path wal = production.data().resolve("pg_wal").toRealPath();
        ScratchDirectory.delete(production.data());
        assertThat(restored(
                        List.of("--in-place", "--tablespace-map", "pg_wal=" + wal),
                        target,
                        directories,
                        UnaryOperator.identity()))
                .as("the restore has succeeded")
                .isTrue();
        production.linkConfiguration(production.data());
        goOn(target, wal);
    }

    /** Returns false if {@code pg_wal} is mounted or linked, because the test cannot take that disk away. */
    static boolean mayLoseHost(History history) {
        return !history.production().hasMountedWal() && history.layout().wal() != Layout.Wal.LINKED;
    }

    /** All disks of production are lost. */
    void afterLostHost(Target target) throws IOException, SQLException {
        if (production.server().isRunning()) {
            production.kill();
        }
        List<Path> directories = production.directories();
        directories.forEach(ScratchDirectory::delete);
        assertThat(restored(List.of("--in-place"), target, directories, UnaryOperator.identity()))
                .as("the restore has succeeded")
                .isTrue();
        production.linkConfiguration(production.data());
        goOnAt(target);
    }

    /** Starts the restored production, which must have the rows of the target. */
    void goOnAt(Target target) throws SQLException {
        history.ledger()
                .goOnFrom(
                        verified(production.server(), target, null),
                        production.clock().now());
    }

    /** Restores over production, which is stopped. That must succeed. */
    void replace(List<String> words, Target target) throws IOException, SQLException {
        assertThat(replaced(words, target, production.directories()))
                .as("the restore has succeeded")
                .isTrue();
    }

    private boolean replaced(List<String> words, Target target, List<Path> directories)
            throws IOException, SQLException {
        Path wal = production.data().resolve("pg_wal").toRealPath();
        if (!restored(words, target, directories, UnaryOperator.identity())) {
            return false;
        }
        goOn(target, wal);
        return true;
    }

    private void goOn(Target target, Path wal) throws IOException, SQLException {
        assertThat(production.data().resolve("pg_wal").toRealPath())
                .as("where pg_wal is")
                .isEqualTo(wal);
        if (production.hasMountedWal()) {
            assertThat(Mounts.below(production.data())).as("mount points").containsExactly(wal);
        }
        goOnAt(target);
    }

    /**
     * Runs a restore. If it asks for a timeline, or for the place of a tablespace or room there, it gets the answer that a user would give.
     *
     * @param directories what a refusal must leave as it is
     * @param place returns where a tablespace shall go
     * @return whether it has ended with 0
     */
    boolean restored(List<String> options, Target target, List<Path> directories, UnaryOperator<String> place)
            throws IOException {
        boolean isCopy = !options.contains("--in-place") && !options.contains("--delta");
        if (isCopy) {
            awaitCleanEnd(history, target);
        }
        boolean mustSucceed = !options.contains("--dry-run")
                && Accidents.mayPromote(history)
                && target.promised().test(Promises.of(history, era));
        boolean mayMeetAGap = isCopy && mayMeetAGap(history, target);
        List<String> words = new ArrayList<>(List.of("restore"));
        words.addAll(options);
        if (options.contains("--delta")) {
            words.addAll(List.of("--set", UserFiles.EXCLUDED));
        }
        history.settings().noteTodays(directories.get(0));
        UserFiles ofUser = UserFiles.in(production, directories.get(0));
        Map<Path, String> before = UserFiles.listing(directories);
        while (true) {
            Programs.Outcome outcome = history.tidemark(words);
            if (outcome.succeeded()) {
                history.note("expected: " + target.expected());
                history.lastPlan(outcome.said());
                ofUser.requireKept();
                if (!options.contains("--dry-run")) {
                    history.settings().requireKept(directories.get(0), words, outcome.said(), history.layout());
                }
                if (options.contains("--instant")) {
                    OriginSettings.keepFsync(directories.get(0));
                }
                return true;
            }
            assertThat(UserFiles.listing(directories))
                    .as("the files after a refusal")
                    .isEqualTo(before);
            Matcher tablespace = TABLESPACE_HINT.matcher(outcome.errors());
            Matcher inTheWay = MOVE_HINT.matcher(outcome.errors());
            if (tablespace.find() && words.stream().noneMatch(word -> word.startsWith(tablespace.group(1) + "="))) {
                words.addAll(List.of("--tablespace-map", tablespace.group(1) + "=" + place.apply(tablespace.group(1))));
            } else if (inTheWay.find()) {
                Path files = Path.of(inTheWay.group(1));
                Files.move(files, production.cluster().directory().resolve(production.newName("moved")));
                before = UserFiles.listing(directories);
            } else if (KeyProviders.wasStoredWithoutKey(history, outcome)) {
                return false;
            } else if (!KeyProviders.advised(history, words, outcome).isEmpty()) {
                words.addAll(KeyProviders.advised(history, words, outcome));
            } else if (rightlyAsksForTheSystem(history, words, outcome)) {
                words.addAll(List.of("--system-identifier", era.system()));
            } else if (outcome.errors().contains("--timeline") && !words.contains("--timeline")) {
                words.addAll(List.of("--timeline", Long.toString(target.timeline())));
            } else {
                assertThat(mustSucceed && !(mayMeetAGap && outcome.errors().contains(GAP)))
                        .as("info calls this target recoverable: %s", target.expected())
                        .isFalse();
                return false;
            }
        }
    }

    /**
     * The history file of a promotion may be archived while the WAL before it still waits, also without an outage. Until that WAL
     * follows, the archive has no clean end.
     */
    static void awaitCleanEnd(History history, Target target) throws IOException {
        if (target.words().isEmpty()
                && history.isHealthy()
                && history.production().server().isRunning()) {
            try {
                History.awaitArchiver(history.production().session());
            } catch (SQLException lost) {
                throw new IOException(lost);
            }
        }
    }

    /** That WAL cannot follow while archive_command fails. */
    static boolean mayMeetAGap(History history, Target target) {
        return target.words().isEmpty() && history.production().outage() == Production.Outage.ARCHIVING;
    }

    /** After a rollback, two systems can have the same time, position or transaction. The latest state is never in doubt here. */
    static boolean rightlyAsksForTheSystem(History history, List<String> words, Programs.Outcome outcome) {
        return history.wasRolledBack()
                && outcome.exit() == 2
                && outcome.errors().contains("--system-identifier")
                && !words.contains("--system-identifier")
                && Stream.of("--time", "--lsn", "--xid").anyMatch(words::contains);
    }

    /**
     * Starts a restored server and compares it with the ledger.
     *
     * @param usable the databases that came back with their data; null for all
     * @return the commit that the server has as its last one
     */
    Commit verified(PostgresServer server, Target target, Set<String> usable) throws SQLException {
        server.start();
        return compared(server, target, usable);
    }

    /** Does the same for a server that runs. */
    Commit compared(PostgresServer server, Target target, Set<String> usable) throws SQLException {
        try (Connection session = server.connect()) {
            Cluster.awaitPromotion(session);
            Contents found = Contents.of(session);
            Commit commit = target.expected().stream()
                    .filter(one -> one.contents().equals(found))
                    .findFirst()
                    .orElseThrow(() -> new AssertionError("the server has " + found + "\nthat is: "
                            + history.ledger().all().stream()
                                    .filter(one -> one.contents().equals(found))
                                    .toList()));
            for (String database : found.databases()) {
                if (usable == null || usable.contains(database)) {
                    assertThat(canLogIn(server, database))
                            .as("login to " + database)
                            .isTrue();
                    Tenants.requireRows(server, database);
                } else {
                    // This login may fail, but the server must go on.
                    canLogIn(server, database);
                }
            }
            IntegrityCheck.check(session);
            if (history.layout().encrypted()) {
                assertThat(
                                Cluster.text(
                                        session,
                                        "SELECT current_setting('pg_tde.wal_encrypt') || ' ' || (to_regclass('t0') IS NULL OR pg_tde_is_encrypted(to_regclass('t0')))"))
                        .as("WAL and tables are encrypted")
                        .isEqualTo("on true");
                assertThat(PgTde.plainRelations(session))
                        .as("relations that have lost their encryption")
                        .isEmpty();
            }
            return commit;
        } catch (SQLException lost) {
            throw new SQLException(lost.getMessage() + "\n" + server.lastLog(), lost);
        }
    }

    private static boolean canLogIn(PostgresServer server, String database) {
        try (Connection session = server.connect(database)) {
            return !Cluster.text(session, "SELECT count(*) FROM pg_attribute").equals("0");
        } catch (SQLException refused) {
            return false;
        }
    }
}
