package io.tidemark.pipeline.repository.catalog.production;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.postgres.wal.MadeWal;
import io.tidemark.pipeline.repository.catalog.log.MadeArchive;
import java.time.Duration;
import java.time.Instant;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SystemLivesTest {
    @AutoClose
    private final MadeArchive archive = new MadeArchive();

    /**
     * After pg_upgrade, the first segment may have no commit, and it is archived only when the system is admitted. If that time counted
     * as the beginning, a restore to an earlier commit would get the rows of the old system after a rollback.
     */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 5})
    void system_beginsAtItsFirstCommit_althoughItsWalWasArchivedLater(int segmentsWithoutCommits) {
        Instant firstCommit = MadeArchive.ARCHIVED.minus(Duration.ofHours(2));
        MadeWal wal = MadeWal.from(Lsn.parse("0/3000000"));
        for (int i = 0; i < segmentsWithoutCommits; i++) {
            wal.switched();
        }
        wal.commit(701, firstCommit);
        wal.commit(702, firstCommit.plusSeconds(60));
        wal.switched();
        archive.putInspected(wal, UnaryOperator.identity());

        assertThat(SystemLives.of(archive.repository()).read())
                .extracting(SystemLife::firstSign)
                .containsExactly(firstCommit);
    }
}
