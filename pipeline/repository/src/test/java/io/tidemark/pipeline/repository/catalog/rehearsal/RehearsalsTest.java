package io.tidemark.pipeline.repository.catalog.rehearsal;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.journal.Journal;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.RehearsalName;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.testing.TestRepository;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RehearsalsTest {
    private static final Instant NOW = Instant.parse("2026-12-24T03:00:00Z");
    private final TestRepository stored = new TestRepository(SystemIdentifier.parse("7710995161739907408"));
    private final Repository repository = stored.opened();

    private Rehearsal put(long hoursAgo, String problem) {
        Instant end = NOW.minus(Duration.ofHours(hoursAgo));
        Rehearsal one = new Rehearsal(
                end.minusSeconds(60),
                end,
                problem == null,
                "db1",
                "the end",
                List.of("größer"),
                BackupLabel.of(end, 1),
                problem == null ? new Rehearsal.Measured(9, null, 8, 7, 6, 5) : null,
                2,
                problem,
                null);
        stored.put(RehearsalName.of(end, 0).objectName(), one.content(), facts -> facts, end);
        return one;
    }

    @Test
    void newestCounts_unlessItIsCorrupt_orFromAWrongClock() {
        Rehearsal passed = put(30, null);
        Rehearsal failed = put(20, "a \"pack\"\nis missing");
        stored.put(RehearsalName.of(NOW, 0).objectName(), new byte[] {'{'}, facts -> facts, NOW);
        put(-48, null);

        assertThat(Rehearsals.of(repository.objects(), NOW)).isEqualTo(new Rehearsals(failed, passed, NOW));
    }

    @Test
    void oldRecords_areRemoved_butNotTheLastThatPassed() {
        put(101, null);
        Rehearsal passed = put(100, null);
        for (int hours = 50; hours > 1; hours--) {
            put(hours, "failed");
        }
        Rehearsal last = put(1, "failed");

        Rehearsals.prune(repository, NOW);

        assertThat(repository
                        .objects()
                        .names(RehearsalName.WITHOUT_THE_JOURNAL)
                        .count()
                        .block())
                .isEqualTo(Rehearsals.KEPT + 1);
        assertThat(new Journal(repository.objects()).read().entries()).hasSize(52 - Rehearsals.KEPT - 1);
        assertThat(Rehearsals.of(repository.objects(), NOW)).isEqualTo(new Rehearsals(last, passed, NOW));
    }
}
