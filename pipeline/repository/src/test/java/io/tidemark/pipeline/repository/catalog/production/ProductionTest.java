package io.tidemark.pipeline.repository.catalog.production;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.rehearsal.Rehearsal;
import java.time.Instant;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Times are days since 1970. */
final class ProductionTest {
    private static final SystemLife OLD = life(1, 15, 0, 100, 99);
    private static final SystemLife NEW = life(2, 17, 101, 103, 102);

    private static Instant day(int number) {
        return Instant.ofEpochSecond(86_400L * number);
    }

    private static SystemLife life(long system, int postgres, int from, int until, int... backups) {
        return new SystemLife(
                new SystemIdentifier(system),
                postgres,
                new SystemLife.Stored(day(from), day(until), new Lsn(1), new Lsn(1000)),
                backups.length,
                IntStream.of(backups).mapToObj(ProductionTest::day).toList(),
                List.of());
    }

    private static SystemLife confirmed(SystemLife life, int day) {
        return SystemLife.unused(life.system(), 0, List.of(day(day)));
    }

    private static Production of(SystemLife... lives) {
        return Production.of(List.of(lives), null);
    }

    private static void assertSettledOn(Production production, SystemLife life) {
        assertThat(production.problem()).isEmpty();
        assertThat(production.current().system()).isEqualTo(life.system());
    }

    @Test
    void upgrade_makesTheNewSystemProduction_alsoIfOneRepositoryLags() {
        Production production = of(NEW, OLD, life(1, 15, 0, 50, 49));

        assertSettledOn(production, NEW);
        assertThat(production.at(day(100))).extracting(SystemLife::system).containsExactly(OLD.system());
        assertThat(production.at(day(102))).containsExactly(NEW);
    }

    @Test
    void admission_countsUntilTheOldSystemGoesOn() {
        assertThatThrownBy(of(OLD, confirmed(NEW, 101))::requireRestorable)
                .isInstanceOf(RefusedForSafety.class)
                .hasMessageContaining("production has no backup");
        assertSettledOn(of(OLD, confirmed(NEW, 98)), OLD);
    }

    @Test
    void rollback_isInDoubt_untilItIsConfirmed_orAWeekWithTwoBackupsHasPassed() {
        assertThat(of(NEW, life(1, 15, 0, 106, 104, 105)).isInDoubt()).isTrue();
        assertThat(of(NEW, life(1, 15, 0, 120, 104)).isInDoubt()).isTrue();
        assertSettledOn(of(NEW, life(1, 15, 0, 111, 104, 105)), OLD);
        assertSettledOn(of(NEW, OLD, confirmed(OLD, 104)), OLD);
        assertThat(of(life(2, 17, 101, 105, 102), OLD, confirmed(OLD, 104)).isInDoubt())
                .as("the other one has gone on")
                .isTrue();
    }

    @Test
    void timeAroundARollback_belongsToBothSystems_untilThereIsProofOfTheOldOne() {
        Production production = of(NEW, life(1, 15, 0, 120, 99, 106, 107));

        assertThat(production.at(day(100))).hasSize(1);
        assertThat(production.at(day(102))).hasSize(2);
        assertThat(production.at(day(105))).hasSize(2);
        assertThat(production.at(day(106))).extracting(SystemLife::system).containsExactly(OLD.system());
    }

    @Test
    void oneBackupWithAWrongClock_doesNotMakeTheOldSystemProduction() {
        assertThat(of(life(1, 15, 0, 5000, 99, 5000), NEW).isInDoubt()).isTrue();
    }

    @Test
    void oldDataDirectory_mattersOnlyIfItHasRunSinceTheUpgrade() {
        assertSettledOn(
                Production.of(List.of(OLD, NEW), new LocalSystem(OLD.system(), 15, day(100), Lsn.INVALID)), NEW);
        assertThat(Production.of(List.of(OLD, NEW), LocalSystem.running(OLD.system(), 15))
                        .isInDoubt())
                .isTrue();
    }

    @Test
    void emptyClusterOfANewHost_stopsNoRestore_butAnUpgradedOneDoes() {
        LocalSystem empty = new LocalSystem(NEW.system(), 15, day(101), new Lsn(1));

        assertSettledOn(Production.ignoringStranger(List.of(OLD), empty), OLD);
        assertThat(Production.of(List.of(OLD), empty).problem()).isPresent();
        assertThat(Production.ignoringStranger(List.of(OLD), new LocalSystem(NEW.system(), 17, day(101), new Lsn(1)))
                        .problem())
                .isPresent();
        assertThat(Production.ignoringStranger(List.of(OLD), new LocalSystem(NEW.system(), 15, day(101), new Lsn(2000)))
                        .problem())
                .isPresent();
    }

    @Test
    void rehearsalOfAnEarlierVersion_belongsToTheSystemOfItsBackup() {
        IntFunction<Rehearsal> ofBackup = day -> new Rehearsal(
                day(103), day(103), true, "db1", "", List.of(), BackupLabel.of(day(day), 1), null, 0, null, null);

        assertThat(of(OLD, NEW).isSubjectOf(ofBackup.apply(99))).isFalse();
        assertThat(of(OLD, NEW).isSubjectOf(ofBackup.apply(102))).isTrue();
    }
}
