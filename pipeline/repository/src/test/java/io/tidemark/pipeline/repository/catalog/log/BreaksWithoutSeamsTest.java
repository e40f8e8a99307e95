package io.tidemark.pipeline.repository.catalog.log;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.postgres.wal.MadeWal;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.catalog.stops.Breaks;
import io.tidemark.pipeline.repository.catalog.testing.TestRepository;
import io.tidemark.pipeline.repository.catalog.view.WalView;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Metadata of releases up to 1.4.0 has no seams, so only the records show that a segment is from another server. */
final class BreaksWithoutSeamsTest {

    private static final WalSegmentSize SIZE = WalSegmentSize.MIN;

    private final TestRepository repository = new TestRepository(new SystemIdentifier(MadeWal.SYSTEM));
    private final MadeWal own = MadeWal.ofMuch(new Random(1), 4 << 20);

    private WalSegmentName segment(int number) {
        return WalSegmentName.of(TimelineId.FIRST, own.start().plus((long) number * SIZE.bytes()), SIZE);
    }

    private void archive(MadeWal wal, int number) {
        LogFacts old = FactsJson.read(
                JsonParser.parseString("{\"records\":9,\"changed\":{}}").getAsJsonObject());
        repository.put(
                ObjectNames.segment(repository.system(), segment(number)),
                Arrays.copyOfRange(wal.wholeSegments(), number * SIZE.bytes(), (number + 1) * SIZE.bytes()),
                facts -> LogFactsField.into(facts, old),
                TestRepository.ARCHIVED);
    }

    private Optional<WalSegmentName> firstBreak() {
        Inventory system = new Inventory(repository.objects(), repository.system());
        return Breaks.first(
                system.log(SIZE),
                new WalView(system).model(SIZE).timelines(),
                List.of(new LogSpan(segment(0), segment(2))));
    }

    @Test
    void segmentsOfOneServer_haveNoBreak() {
        List.of(0, 1, 2).forEach(number -> archive(own, number));

        assertThat(firstBreak()).isEmpty();
    }

    @Test
    void segmentOfAnotherServer_isABreak() {
        archive(own, 0);
        archive(own, 1);
        archive(MadeWal.ofMuch(new Random(-1), 4 << 20), 2);

        assertThat(firstBreak()).contains(segment(2));
    }
}
