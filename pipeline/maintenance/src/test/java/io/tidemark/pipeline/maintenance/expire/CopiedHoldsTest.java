package io.tidemark.pipeline.maintenance.expire;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.base.event.Progress;
import io.tidemark.pipeline.maintenance.change.RunMode;
import io.tidemark.pipeline.maintenance.copy.Share;
import io.tidemark.pipeline.maintenance.expire.ExpiryReport.Fate;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.expiry.RemovalMarks;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A copy carries holds, and their release, into the second repository. */
@Tag("slow")
final class CopiedHoldsTest {

    private final Estate estate = new Estate();
    private final Repository first = estate.repository;
    private final Repository second = estate.open(estate.twin());
    private final Holds holds = new Holds(estate.writer());
    private final BackupLabel old = estate.backup(null);

    CopiedHoldsTest() {
        estate.days(2);
    }

    @Test
    void heldBackup_doesNotExpireInTheSecondRepository_untilItIsReleased() {
        holds.hold(first, old);
        copy(first, second);
        assertThat(fateIn(second)).isEqualTo(Fate.KEPT);

        holds.release(first, old);
        copy(first, second);
        assertThat(fateIn(second)).isEqualTo(Fate.EXPIRED);
    }

    @Test
    void backupThatHasExpiredInTheSecondRepository_comesBack() {
        copy(first, second);
        assertThat(fateIn(second)).isEqualTo(Fate.EXPIRED);

        holds.hold(first, old);
        copy(first, second);

        assertThat(RemovalMarks.of(second.objects(), Estate.SYSTEM, old).block().phase())
                .isEqualTo(RemovalMarks.Phase.KEPT);
    }

    @Test
    void holdOfTheSecondRepositoryAlone_stays_alsoAfterAnEarlierRelease() {
        copy(first, second);
        holds.hold(second, old);
        copy(first, second);
        assertThat(fateIn(second)).isEqualTo(Fate.KEPT);

        estate.hours(1);
        holds.hold(first, old);
        holds.release(first, old);
        estate.hours(1);
        holds.hold(second, old);
        copy(first, second);
        assertThat(fateIn(second)).isEqualTo(Fate.KEPT);
    }

    @Test
    void release_isNotUndoneByARepositoryThatMissedIt() {
        holds.hold(first, old);
        copy(first, second);
        holds.release(first, old);

        copy(second, first);

        assertThat(fateIn(first)).isEqualTo(Fate.EXPIRED);
    }

    private void copy(Repository from, Repository to) {
        assertThat(estate.copying()
                        .run(from, to, Share.WHOLE, Progress.silent())
                        .problems())
                .isEmpty();
    }

    private Fate fateIn(Repository repository) {
        return Estate.expire(repository, Estate.keepLast(1, Duration.ofDays(7)), estate.writer(), RunMode.APPLY)
                .backups()
                .get(0)
                .fate();
    }
}
