package io.tidemark.pipeline.maintenance.expire;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.base.config.RetentionRules;
import io.tidemark.pipeline.maintenance.expire.ExpiryReport.Fate;
import io.tidemark.pipeline.maintenance.retention.RetentionPolicy;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A person names one backup. That overrides the rules that count backups, and nothing else. */
@Tag("slow")
final class ExpiryByLabelTest {
    private static final RetentionPolicy NO_RULES = new RetentionPolicy(RetentionRules.NONE, ZoneOffset.UTC);
    private static final RetentionPolicy AT_ONCE = Estate.keepLast(9, Duration.ZERO);

    private final Estate estate = new Estate();

    private Fate fate(BackupLabel label, RetentionPolicy policy) {
        return estate.expire(label, policy).backups().get(0).fate();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void backup_staysExpiredForItsGracePeriod_andALaterRunDeletesIt(boolean hasRules) {
        RetentionPolicy policy = hasRules ? Estate.keepLast(99, Duration.ofDays(7)) : NO_RULES;
        BackupLabel first = estate.backup(null);
        BackupLabel mistake = estate.backup(first);
        BackupLabel last = estate.backup(mistake);

        assertThat(fate(mistake, policy)).isEqualTo(Fate.EXPIRED);
        estate.days(2);
        assertThat(estate.expire(policy).deletedObjects()).isZero();
        estate.days(7);
        estate.expire(policy);

        assertThat(estate.has(ObjectNames.manifest(Estate.SYSTEM, mistake))).isFalse();
        assertThat(estate.missing(first)).isEmpty();
        assertThat(estate.missing(last)).isEmpty();
        assertThat(fate(mistake, policy)).isEqualTo(Fate.REMOVED);
    }

    @Test
    void hold_window_latestState_andLastSoundBackup_areNotOverridden() {
        BackupLabel first = estate.backup(null);
        assertThat(fate(first, AT_ONCE)).isEqualTo(Fate.KEPT);
        estate.hours(5);
        estate.store.uproot(ObjectNames.segment(Estate.SYSTEM, Estate.name(5)).value());
        BackupLabel afterGap = estate.backup(null);
        assertThat(fate(afterGap, AT_ONCE)).isEqualTo(Fate.KEPT);
        BackupLabel last = estate.backup(null);
        RetentionPolicy window = Estate.window(9, Duration.ofDays(1), Duration.ZERO);
        assertThat(List.of(fate(first, window), fate(afterGap, window))).containsOnly(Fate.KEPT);
        new Holds(estate.writer()).hold(estate.repository, first);

        assertThat(fate(first, AT_ONCE)).isEqualTo(Fate.KEPT);
        assertThat(fate(last, window)).isEqualTo(Fate.REMOVED);
    }

    @Test
    void graceOfZero_alsoEndsTheGracePeriodOfWhatHasExpiredBefore() {
        BackupLabel old = estate.backup(null);
        estate.days(1);
        estate.expire(Estate.keepLast(1, Duration.ofDays(7)));
        estate.expire(Estate.keepLast(1, Duration.ZERO));

        assertThat(estate.missing(old)).containsExactly("all of it");
        assertThat(estate.segments()).hasSize(2);
    }

    @Test
    void twoRunsThatCountOnEachOthersBackup_leaveOne() throws InterruptedException {
        for (long seed = 1; seed <= 12; seed++) {
            Turns turns = new Turns(seed);
            Estate shared = new Estate(turns);
            BackupLabel older = shared.backup(null);
            BackupLabel newer = shared.backup(null);
            boolean byRule = seed % 2 == 0;
            turns.add("newer", () -> shared.expire(newer, AT_ONCE));
            turns.add("older", () -> shared.expire(byRule ? null : older, Estate.keepLast(1, Duration.ZERO)));

            assertThat(turns.run()).as("seed %s", seed).isEmpty();
            assertThat(new Inventory(shared.repository, Estate.SYSTEM).keptBackups())
                    .as("seed %s", seed)
                    .isNotEmpty()
                    .allSatisfy(kept -> assertThat(shared.missing(kept.label())).isEmpty());
        }
    }
}
