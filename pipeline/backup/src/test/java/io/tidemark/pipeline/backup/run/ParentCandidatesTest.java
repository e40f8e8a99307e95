package io.tidemark.pipeline.backup.run;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.manifest.BackupKind;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.testing.Backups;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ParentCandidatesTest {

    private static final Instant NIGHT = Instant.parse("2027-01-08T02:00:00Z");

    /** The newest one comes first. */
    private final List<Header> kept = new ArrayList<>(List.of(header(NIGHT)));

    private static Header header(Instant time) {
        return Backups.header(BackupLabel.of(time, 1).value(), 1, "0/3000028", "0/3000100", time.toString());
    }

    private Header take(BackupKind kind, Instant time) {
        kept.add(0, header(time).on(ParentCandidates.of(kept, kind, time).get(0).label(), kind));
        return kept.get(0);
    }

    private int stepsToTheNight(Header backup) {
        return backup.backup() != BackupKind.EXTRA
                ? 0
                : 1
                        + stepsToTheNight(kept.stream()
                                .filter(one -> one.label().equals(backup.parent()))
                                .findFirst()
                                .orElseThrow());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 20, 600})
    void dayOfExtraBackups_hasShortRows_andStoresEachChangeOnlyAFewTimes(int jitterSeconds) {
        Random random = new Random(jitterSeconds);
        Duration covered = Duration.ZERO;
        Instant time = NIGHT;
        for (int number = 1; number <= 96; number++) {
            time = time.plusSeconds(900 + random.nextInt(2 * jitterSeconds + 1) - jitterSeconds);
            Header extra = take(BackupKind.EXTRA, time);
            covered =
                    covered.plus(Duration.between(requireNonNull(extra.parent()).time(), time));

            assertThat(stepsToTheNight(extra)).isBetween(1, 7);
        }
        assertThat(covered).isLessThan(Duration.ofDays(7));
    }

    @Test
    void scheduledBackup_buildsOnNoExtraOne() {
        take(BackupKind.EXTRA, NIGHT.plusSeconds(80_000));

        assertThat(take(BackupKind.INCREMENTAL, NIGHT.plusSeconds(86_400)).parent())
                .isEqualTo(BackupLabel.of(NIGHT, 1));
    }
}
