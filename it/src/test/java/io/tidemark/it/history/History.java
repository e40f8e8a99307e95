package io.tidemark.it.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.history.CommitLedger.Commit;
import io.tidemark.pipeline.demo.Product;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/** One history while it runs: it draws steps, and holds what they share. */
final class History {
    private final Random random;
    private final Production production;
    private final List<String> log;
    private final List<Era> endedEras = new ArrayList<>();
    private final Map<String, List<String>> holds = new LinkedHashMap<>();
    private final OriginSettings settings = new OriginSettings();
    private Era era;
    private boolean wasRolledBack;
    private boolean keyWasLost;
    private boolean keysAreAway;
    private String lastPlan = "";

    /** @param log gets a line for each step, commit and command */
    History(Random random, Production production, List<String> log) {
        this.random = random;
        this.production = production;
        this.log = log;
    }

    /** Sets the cluster up, and takes the first backup. */
    void begin() throws IOException, SQLException {
        production.cluster().rememberRoot(must(List.of("init", "--without-recovery-key")));
        if (production.layout().daemon()) {
            production.startDaemon();
        }
        production.server().start();
        era = Era.of(production.session());
        Writes.begin(this);
        archiveEverything();
        Backups.online(this);
    }

    void drawSteps(int steps) throws Exception {
        for (int left = steps; left > 0; ) {
            Step step = drawStep();
            left -= step.length();
            log.add(step.name());
            step.run(this);
            Agreement.require(this);
        }
    }

    /** Ends all outages. The archive must then have every commit of production. */
    void end() throws IOException, SQLException {
        log.add("THE END");
        production.outage(null);
        archiveEverything();
        Backups.requireHolds(this);
        Rot.verify(this);
        Verdicts.ofTheCommands(this);
        SegmentMetadata.requireComplete(this, "first");
        new Restores(this).copy(Target.latest(this));
    }

    /** Does the same, and asks a newly started daemon too. That takes as long as several steps. */
    void endWithThePage() throws IOException, SQLException {
        end();
        archiveEverything();
        Verdicts.requireRestorable(this);
    }

    private Step drawStep() {
        List<Step> lots = new ArrayList<>();
        Arrays.stream(Step.values()).forEach(step -> {
            for (int i = 0; i < step.weight(this); i++) {
                lots.add(step);
            }
        });
        return oneOf(lots);
    }

    Random random() {
        return random;
    }

    <T> T oneOf(Collection<T> all) {
        return List.copyOf(all).get(random.nextInt(all.size()));
    }

    Production production() {
        return production;
    }

    Layout layout() {
        return production.layout();
    }

    CommitLedger ledger() {
        return era.ledger();
    }

    Era era() {
        return era;
    }

    List<Era> endedEras() {
        return endedEras;
    }

    /** Records that production is a new system, or an earlier one again. */
    void goOnWith(Era next) {
        wasRolledBack |= endedEras.remove(next);
        endedEras.add(era);
        era = next;
    }

    /** Whether the times and positions of two systems overlap. */
    boolean wasRolledBack() {
        return wasRolledBack;
    }

    /** The last commit in each backup, by label. */
    Map<String, Commit> backups() {
        return era.backups();
    }

    /** The repositories that must keep each held backup, by label. */
    Map<String, List<String>> holds() {
        return holds;
    }

    OriginSettings settings() {
        return settings;
    }

    void keyWasLost() {
        keyWasLost = true;
    }

    void keysAreAway(boolean away) {
        keysAreAway = away;
    }

    boolean areKeysAway() {
        return keysAreAway;
    }

    /** Returns whether a restore may rightly miss a principal key. */
    boolean mayLackKeys() {
        return keyWasLost || keysAreAway;
    }

    boolean isHealthy() {
        return production.outage() == null;
    }

    void note(String line) {
        log.add("    " + line);
    }

    /** The output of the last restore that succeeded, for the report of a failure. */
    String lastPlan() {
        return lastPlan;
    }

    void lastPlan(String output) {
        lastPlan = output;
    }

    /** Runs statements on production, and records their commit. */
    void commit(String sql, Contents after) throws SQLException {
        Cluster.execute(production.session(), sql);
        committed(sql, after);
    }

    void committed(String what, Contents after) throws SQLException {
        note(ledger().record(production.session(), what, after).toString());
    }

    /** Waits until PostgreSQL has archived all its WAL. Nothing may be out of order. */
    void archiveEverything() throws SQLException {
        Connection session = production.session();
        Cluster.execute(session, "SELECT pg_create_restore_point('segment ends'), pg_switch_wal()");
        awaitArchiver(session);
        ledger().archived(CommitLedger.timeline(session));
    }

    /** Waits until a server that was just promoted has archived its history file and its {@code .partial} file. The archive then has every commit. */
    void archivePromotion(Connection promoted) throws SQLException {
        awaitArchiver(promoted);
        ledger().archived(CommitLedger.timeline(promoted));
    }

    /** Waits until all finished WAL files are archived. After failures the archiver sleeps, and a reload wakes it. */
    static void awaitArchiver(Connection session) throws SQLException {
        Cluster.await(session, """
                SELECT CASE WHEN count(*) = 0 THEN true
                            WHEN pg_conf_load_time() < clock_timestamp() - interval '1 s' THEN NOT pg_reload_conf()
                       END
                FROM pg_ls_archive_statusdir() WHERE name LIKE '%.ready'
                """, "no WAL file waits to be archived");
    }

    /** Starts production again after it was stopped. It must have every acknowledged commit. */
    void restart() throws SQLException {
        production.server().start();
        Cluster.awaitPromotion(production.session());
        assertThat(Contents.of(production.session())).as("production").isEqualTo(ledger().contents());
    }

    /** Runs a command of Tidemark. It may fail, but never with a bug or with a complaint about its options. */
    Programs.Outcome tidemark(List<String> words) throws IOException {
        Product product = production.product(words);
        Programs.Outcome outcome =
                product.run(words.get(0), words.subList(1, words.size()).toArray(String[]::new));
        if (!words.contains("--json")) {
            note("tidemark " + String.join(" ", words) + " -> " + outcome.exit()
                    + (outcome.succeeded()
                            ? ""
                            : "\n        " + outcome.errors().strip()));
        }
        assertThat(outcome.exit()).as(outcome.said()).isNotEqualTo(70);
        if (Set.of("backup", "setup").contains(words.get(0))) {
            settings.noteNewBackups(outcome.said(), production.data());
        }
        return outcome;
    }

    /** Runs a command that must succeed. */
    Programs.Outcome must(List<String> words) throws IOException {
        Programs.Outcome outcome = tidemark(words);
        assertThat(outcome.exit()).as(outcome.said()).isZero();
        return outcome;
    }

    /** Runs a command that must succeed unless something is out of order. */
    Programs.Outcome should(List<String> words) throws IOException {
        return isHealthy() ? must(words) : tidemark(words);
    }

    static List<String> words(List<String> first, String... more) {
        List<String> all = new ArrayList<>(first);
        all.addAll(List.of(more));
        return all;
    }
}
