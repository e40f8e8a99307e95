package io.tidemark.it.standby;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.TestEnvironment;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Plays situations of standbys on real servers. No standby is ever stopped by us, none waits unless a commit may be at stake, and {@code promote}
 * loses no commit that a required repository has. {@code -Dtidemark.situations=REGEX} chooses some, and {@code -Dtidemark.encrypted=true} runs
 * them on pg_tde. Outages of a KMS and of a bucket have their own classes beside this one.
 */
@ExtendWith(TestEnvironment.Provided.class)
final class PromotionTest {
    private final TestEnvironment environment;
    private Cluster cluster;

    private interface Steps {
        void play(FailoverLab lab) throws Exception;
    }

    PromotionTest(TestEnvironment environment) {
        this.environment = environment;
    }

    static Stream<Named<Steps>> situations() {
        return Stream.of(
                        row(
                                "a report holds replay, without %r or a grant",
                                lab -> {
                                    lab.useRoleWithoutPrivileges();
                                    PromotionSituations.reportHoldsReplay(lab, "");
                                }),
                        row("a refused and a cancelled promotion", PromotionSituations::refusalThenStream),
                        row("a synchronous standby reconnects", PromotionSituations::synchronousStandbyReconnects),
                        row("a gap that it has", PromotionSituations::gapThatItHas),
                        row("a gap that it lacks", PromotionSituations::gapThatItLacks),
                        row("damage, and a daemon that dies", PromotionSituations::damage),
                        row(
                                "an optional repository, and a last checkpoint",
                                PromotionSituations::optionalRepositoryAndLastCheckpoint),
                        row(
                                "one of two required repositories is away",
                                PromotionSituations::oneOfTwoRepositoriesIsAway),
                        row("a request just after an answer", PromotionSituations::requestJustAfterAnAnswer),
                        row("a demoted leader", PromotionSituations::demotedLeader),
                        row("a second standby in a partition", PromotionSituations::secondStandbyInAPartition),
                        row("a standby past the fork", PromotionSituations::pastTheFork),
                        row(
                                "past the fork, and a repository is away",
                                PromotionSituations::pastTheForkWhileARepositoryIsAway),
                        row("a damaged history file", PromotionSituations::damagedHistory),
                        row("a commit during the promotion", PromotionSituations::commitDuringThePromotion),
                        row("a delay that the role cannot lift", PromotionSituations::delayThatTheRoleCannotLift),
                        row("work in the data directory", PromotionSituations::workInTheDataDirectory),
                        row("no principal key, and all commits", lab -> PromotionSituations.principalKeyIsAway(lab, 0)),
                        row(
                                "no principal key, and a commit is missing",
                                lab -> PromotionSituations.principalKeyIsAway(lab, 1)),
                        row("a silent stream, and no store", PromotionSituations::silentStreamAndStoreAway),
                        row("a silent stream, and a plain role", PromotionSituations::silentStreamAndPlainRole),
                        row("a server that cannot be asked", PromotionSituations::serverThatCannotBeAsked),
                        row("a crash, and a broken configuration", PromotionSituations::brokenConfigurationAndCrash),
                        row("a pause and a delay", PromotionSituations::pausedAndDelayed),
                        row("a primary that still writes", PromotionSituations::primaryStillWrites),
                        row("a recovery target", PromotionSituations::recoveryTarget),
                        row("Patroni's script", PromotionSituations::preparedUnderPatroni))
                .filter(row -> Pattern.compile(System.getProperty("tidemark.situations", ""))
                        .matcher(row.getName())
                        .find());
    }

    private static Named<Steps> row(String name, Steps steps) {
        return Named.of(name, steps);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("situations")
    void situation_keepsTheRules(Steps steps) throws Exception {
        play(17, steps);
    }

    /** This one is a method of its own, so that the core can name it. */
    @Test
    void standbyWhoseReplayAReportHolds_isPromotedWithAllRows() throws Exception {
        play(17, lab -> PromotionSituations.reportHoldsReplay(lab, ""));
    }

    @ParameterizedTest
    @ValueSource(ints = {15, 16, 17, 18, Cluster.NEWEST})
    void signsThatPostgresDoesNotDocument_holdAPromotionWhoseReplayEndsEarly(int major) throws Exception {
        play(major, PromotionSituations::replayEndsEarly);
    }

    private void play(int major, Steps steps) throws Exception {
        cluster = new Cluster(environment, major, List.of("local"));
        try (FailoverLab lab = new FailoverLab(cluster)) {
            steps.play(lab);
            lab.requireTheRules();
        }
    }

    @AfterEach
    void cleanUp() {
        cluster.close();
    }
}
