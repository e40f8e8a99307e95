package io.tidemark.pipeline.repository.catalog.view;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.postgres.wal.Seam;
import io.tidemark.pipeline.postgres.wal.log.ChangedFiles;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.log.ArchivedLog;
import io.tidemark.pipeline.repository.catalog.log.IndexKeeper;
import io.tidemark.pipeline.repository.catalog.log.LogFactsField;
import io.tidemark.pipeline.repository.catalog.recovery.RecoveryModel;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.catalog.stops.GapCause;
import io.tidemark.pipeline.repository.catalog.stops.ReplayStops;
import io.tidemark.pipeline.repository.catalog.testing.Backups;
import io.tidemark.pipeline.repository.catalog.testing.TestRepository;
import io.tidemark.pipeline.repository.catalog.testing.Wal;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A break is found wherever it lies in the index, and also by a caller that looks again and again. */
final class BreaksInTheIndexTest {

    private static final int LAST = 800;

    private final TestRepository repository = new TestRepository();
    private final ReplayStops stops = new ReplayStops();

    /** Each segment has one record. That of the broken one names a record that its predecessor does not have. */
    private void archive(int first, int last, int broken) {
        for (int number = first; number <= last; number++) {
            WalSegmentName segment = Wal.segment(1, number);
            Lsn start = segment.start(Wal.SIZE);
            Lsn previous = start.plus(-Wal.SIZE.bytes() + (number == broken ? 48 : 40));
            LogFacts facts = new LogFacts(
                    1,
                    null,
                    null,
                    null,
                    List.of(),
                    List.of(),
                    List.of(),
                    List.of(),
                    List.of(),
                    List.of(),
                    List.of(),
                    List.of(),
                    List.of(),
                    Set.of(),
                    ChangedFiles.NONE,
                    new Seam(
                            start,
                            segment.end(Wal.SIZE),
                            previous,
                            start.plus(40),
                            Lsn.INVALID,
                            /* isBroken= */ false));
            repository.walWith(segment, known -> LogFactsField.into(known, facts));
        }
    }

    private List<WalView.Gap> gaps() {
        WalView view = new WalView(new Inventory(repository.objects(), Backups.SYSTEM), stops);
        RecoveryModel model = view.model(Wal.SIZE);
        view.examine(model.timelines(), any -> true);
        return view.gaps(
                model, model.pathTo(TimelineId.FIRST), Wal.segment(1, 1).start(Wal.SIZE));
    }

    private static WalView.Gap breakBefore(int number) {
        return new WalView.Gap(new LogSpan(Wal.segment(1, number), Wal.segment(1, number)), GapCause.BREAK);
    }

    /** Segments 256 to 767 fill two directories, of which the index has one line each. */
    @ParameterizedTest
    @ValueSource(ints = {100, 256, 300, 512, 768, LAST})
    void breakWithinOrBetweenDirectories_isFound(int broken) {
        archive(1, LAST - 1, broken);
        assertThat(new IndexKeeper(new ArchivedLog(repository.objects(), Backups.SYSTEM, Wal.SIZE))
                        .update(List.of(new LogSpan(Wal.segment(1, 1), Wal.segment(1, LAST - 1))), 8))
                .isEqualTo(4);
        archive(LAST, LAST, broken);

        assertThat(gaps()).containsExactly(breakBefore(broken));
    }

    @Test
    void breakBetweenTwoLooks_isFound_andGoesWhenTheSegmentIsReplaced() {
        archive(1, 5, 0);
        assertThat(gaps()).isEmpty();
        archive(6, 8, 6);
        assertThat(gaps()).containsExactly(breakBefore(6));
        assertThat(gaps()).containsExactly(breakBefore(6));

        awaitDone(repository.store().delete(ObjectNames.segment(Backups.SYSTEM, Wal.segment(1, 6))));
        archive(6, 6, 0);
        stops.searchAgain(Wal.segment(1, 6));

        assertThat(gaps()).isEmpty();
    }
}
