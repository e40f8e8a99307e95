package io.tidemark.pipeline.maintenance.expire;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.maintenance.expire.ExpiryReport.Fate;
import io.tidemark.pipeline.maintenance.retention.RetentionPolicy;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** An incomplete backup replaces no other one, and makes none go earlier. */
final class IncompleteExpiryTest {
    private static List<BackupLabel> kept(Estate estate, RetentionPolicy policy) {
        return estate.expire(policy).backups().stream()
                .filter(outcome -> outcome.fate() == Fate.KEPT)
                .map(ExpiryReport.Outcome::label)
                .toList();
    }

    @Test
    void expiry_ofRandomHistoriesWithGaps_keepsAllThatItKeepsWithoutTheVerdicts_andTheLastSoundBackups() {
        for (int seed = 0; seed < 30; seed++) {
            Random random = new Random(seed);
            Estate trusted = new Estate();
            Estate judged = new Estate();
            List<BackupLabel> sound = new ArrayList<>();
            for (int i = 0; i < 7; i++) {
                judged.areBackupsWhole = random.nextInt(3) > 0;
                boolean hasGap = random.nextInt(4) == 0;
                BackupLabel label = backUp(judged, hasGap);
                backUp(trusted, hasGap);
                if (judged.areBackupsWhole) {
                    sound.add(label);
                }
            }
            int last = 1 + random.nextInt(3);
            RetentionPolicy policy = Estate.window(last, Duration.ofHours(1 + random.nextInt(24)), Duration.ZERO);

            assertThat(kept(judged, policy))
                    .as("seed %d", seed)
                    .containsAll(kept(trusted, policy))
                    .containsAll(sound.subList(Math.max(0, sound.size() - last), sound.size()));
            assertThat(judged.segments()).as("seed %d", seed).containsAll(trusted.segments());
        }
    }

    private static BackupLabel backUp(Estate estate, boolean hasGap) {
        BackupLabel label = estate.backup(null);
        String next = ObjectNames.segment(Estate.SYSTEM, estate.next()).value();
        estate.hours(3);
        if (hasGap) {
            estate.store.uproot(next);
        }
        return label;
    }
}
