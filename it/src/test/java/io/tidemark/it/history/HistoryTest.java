package io.tidemark.it.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.AskedSeeds;
import io.tidemark.it.cluster.Effort;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.s3.S3Servers;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Draws a {@link Layout} and a sequence of {@link Step}s from a seed, and runs them on real servers. {@link Restores} has the
 * rules. A failure prints the seed and all steps; {@code -Dtidemark.seeds=17} or {@code 1-50,77} runs these histories again.
 */
@ExtendWith({TestEnvironment.Provided.class, S3Servers.Provided.class})
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class HistoryTest {
    private static final int STEPS = 14;

    private final Histories histories;
    private final Histories brief;

    HistoryTest(TestEnvironment environment, S3Servers buckets) {
        histories = new Histories(environment, buckets, History::endWithThePage);
        brief = new Histories(environment, buckets);
    }

    static LongStream seeds() {
        // Seed 1 uses SFTP and has a clone, seed 2 upgrades, and seeds 3 and 6 take backups from WAL summaries.
        String fixed = Effort.atLeast(2) ? "1-" + Effort.scaled(4, 200) : "1-3,6";
        return AskedSeeds.or(fixed);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void everyRestore_hasExactlyTheRowsOfItsTarget(long seed) throws Exception {
        Layout drawn = Layout.drawn(Histories.random(seed));
        // These choices draw nothing, so that they do not change the steps of a seed.
        Layout layout = seed % 6 == 1 ? drawn.overSftp() : drawn;
        histories.run(
                seed,
                seed % 3 == 0 ? layout.withSummaries() : layout.beginningWith(14 + (int) (seed % 3)),
                history -> history.drawSteps(STEPS));
    }

    static LongStream seedsOfLongSteps() {
        return AskedSeeds.or("1-" + Effort.scaled(2, 50));
    }

    /** The step takes as long as several others, so it has histories of its own. Every other one has a bucket, and with pg_tde a key server. */
    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seedsOfLongSteps")
    void failoverDuringOverlappingOutages_losesNoCommit(long seed) throws Exception {
        Layout drawn = Layout.drawn(Histories.random(seed));
        brief.run(seed, seed % 2 == 0 ? drawn.withServers() : drawn.beginningWith(15 + (int) (seed % 3)), history -> {
            Overlaps.run(history);
            history.drawSteps(2);
        });
    }

    /** Every fifth history has a bucket, and with pg_tde a key server. */
    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seedsOfLongSteps")
    void gapsDamageAndOldCaches_letExpiryLoseNoMomentOfTheWindow(long seed) throws Exception {
        Layout drawn = Layout.drawn(Histories.random(seed));
        brief.run(seed, seed % 5 == 0 ? drawn.withServers() : drawn.beginningWith(15 + (int) (seed % 3)), Gaps::run);
    }

    static LongStream seedsOfRescues() {
        return AskedSeeds.or("1-" + Effort.scaled(1, 50));
    }

    /** A restore has holes only if its backup has several tables, so these histories change tables more often than others do. */
    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seedsOfRescues")
    void smallRestore_givesTheRowsOfTheWholeOne(long seed) throws Exception {
        brief.run(seed, Layout.drawn(Histories.random(seed)), history -> {
            Writes.tablespace(history);
            Writes.table(history);
            Backups.online(history);
            for (int round = 0; round < 2; round++) {
                for (int i = 0; i < 4; i++) {
                    history.oneOf(List.of(Step.WRITE, Step.CHANGE_TABLES, Step.VACUUM_FULL))
                            .run(history);
                }
                history.drawSteps(Effort.atLeast(2) ? 2 : 0);
                Step.REHEARSE.run(history);
            }
        });
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seedsOfRescues")
    void backupByTheJavaApi_onANewTimeline_isAsGoodAsAnyOther(long seed) throws Exception {
        brief.run(seed, Layout.drawn(Histories.random(seed)), history -> {
            Step.FAIL_OVER.run(history);
            Step.WRITE.run(history);
            Backups.byJavaApi(history);
            Step.RESTORE_COPY.run(history);
            history.drawSteps(2);
        });
    }

    /** Every other history has a bucket, and with pg_tde a key server. */
    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seedsOfLongSteps")
    void reencryption_keepsTheHistory_andLaterBackupsBuildOnIt(long seed) throws Exception {
        Layout drawn = Layout.drawn(Histories.random(seed));
        brief.run(seed, seed % 2 == 0 ? drawn.withServers() : drawn.withSummaries(), history -> {
            history.drawSteps(4);
            Step.STREAM.run(history);
            StolenKeys.run(history);
            Step.RESTORE_COPY.run(history);
            Step.BACKUP.run(history);
            history.drawSteps(2);
        });
    }

    /** With pg_tde, the principal keys are at a key server. */
    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seedsOfLongSteps")
    void whatTidemarkLetsGo_isNeededByNoRestoreAndNoCrash(long seed) throws Exception {
        brief.run(seed, Layout.drawn(Histories.random(seed)).withServers(), history -> {
            GivingUp givingUp = new GivingUp(history);
            givingUp.rotateTwice();
            history.drawSteps(3);
            givingUp.moveRepository();
            givingUp.destroyKeys();
            history.drawSteps(1);
        });
    }

    static LongStream seedsOfLostHosts() {
        return AskedSeeds.or("1-" + Effort.scaled(1, 50));
    }

    /** Every other history has a bucket, and with pg_tde a key server. */
    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seedsOfLostHosts")
    void lostHost_comesBackWithItsRepositories_byTheTwoCommands(long seed) throws Exception {
        Layout drawn = Layout.drawn(Histories.random(seed));
        brief.run(
                seed, seed % 2 == 1 ? drawn.withServers() : drawn.beginningWith(15 + (int) (seed % 3)), LostHosts::run);
    }

    /** Every other history has a bucket, and with pg_tde a key server. */
    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seedsOfRescues")
    void hostThatSortsInAnotherWay_getsARightCopy_andARightPrimary(long seed) throws Exception {
        Layout drawn = Layout.drawn(Histories.random(seed));
        brief.run(seed, seed % 2 == 1 ? drawn.withServers() : drawn.withSummaries(), history -> {
            Step.PROMOTE.run(history);
            Step.STREAM.run(history);
            OtherCollation.run(history);
        });
    }

    /** Each seed begins with another of the three steps. */
    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seedsOfLongSteps")
    void lostKeyset_minimalWal_andBadBlocks_giveNoWrongRows(long seed) throws Exception {
        List<Step.Action> steps =
                new ArrayList<>(List.of(Ageing::loseKeyset, Ageing::loadWithMinimalWal, Ageing::backUpBadBlock));
        Collections.rotate(steps, (int) seed);
        Layout drawn = Layout.drawn(Histories.random(seed));
        brief.run(seed, seed % 2 == 0 ? drawn.withServers() : drawn.withSummaries(), history -> {
            Accidents.promote(history);
            for (Step.Action step : steps) {
                step.run(history);
            }
        });
    }

    /** After a promotion, and over three weeks in which they must go. */
    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seedsOfRescues")
    void extraBackups_giveTheRightRows_pushNoOtherOut_andExpire(long seed) throws Exception {
        brief.run(seed, Layout.drawn(Histories.random(seed)).withSummaries(), history -> {
            Step.EXTRA_BACKUPS.run(history);
            Step.PROMOTE.run(history);
            Step.EXTRA_BACKUPS.run(history);
            Set<String> all = Promises.of(history).backupsIn("first");
            // The rule keeps two backups, and at most two are not extra ones.
            Step.EXPIRE.run(history);
            assertThat(Promises.of(history).backupsIn("first"))
                    .hasSizeGreaterThan(4)
                    .isEqualTo(all);
            Step.RESTORE_COPY.run(history);
            if (Weeks.mayPass(history)) {
                Step.WEEKS_PASS.run(history);
            }
        });
    }
}
