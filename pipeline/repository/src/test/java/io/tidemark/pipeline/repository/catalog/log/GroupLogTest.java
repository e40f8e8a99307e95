package io.tidemark.pipeline.repository.catalog.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.postgres.wal.log.ChangedFiles;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class GroupLogTest {
    private static final WalSegmentSize SIZE = new WalSegmentSize(1 << 30);
    private static final String GROUP = "00000001000000";
    private static final Instant NOON = Instant.parse("2026-11-22T12:00:00Z");

    @Test
    void directories_areRuledOutByTheFirstLine_onlyIfAllAreComplete() {
        List<RunLog> runs = runs(256);

        assertThat(GroupLog.parse(GROUP, GroupLog.text(GROUP, runs)).isWithout(GroupLogTest::afterMidnight, SIZE))
                .isTrue();
        assertThat(GroupLog.parse(GROUP, GroupLog.text(GROUP, runs)).isWithout(facts -> facts.ends() != null, SIZE))
                .isFalse();
        assertThat(GroupLog.parse(GROUP, GroupLog.text(GROUP, runs.subList(0, 255)))
                        .isWithout(GroupLogTest::afterMidnight, SIZE))
                .isFalse();
    }

    @Test
    void everyDirectory_isReadAsItWasWritten_alsoWithoutTheLineAboutAll() {
        List<RunLog> runs = runs(3);

        assertThat(GroupLog.parse(GROUP, GroupLog.text(GROUP, runs)).runs().values())
                .containsExactlyElementsOf(runs);
        GroupLog before = GroupLog.parse(GROUP, IndexText.ofRuns(runs));
        assertThat(before.runs().values()).containsExactlyElementsOf(runs);
        assertThat(before.isWithout(facts -> false, SIZE)).isFalse();
        assertThat(before.run("0000000100000009")).isNull();
    }

    private static boolean afterMidnight(LogFacts facts) {
        LogFacts.Ends ends = facts.ends();
        return ends != null && ends.to().isAfter(Instant.parse("2026-11-23T00:00:00Z"));
    }

    private static List<RunLog> runs(int count) {
        List<RunLog> runs = new ArrayList<>();
        for (int number = 0; number < count; number++) {
            Instant time = NOON.plusSeconds(number);
            runs.add(new RunLog(
                    String.format(Locale.ROOT, "%s%02X", GROUP, number),
                    4,
                    new LogFacts(
                            1,
                            null,
                            new LogFacts.Ends(1, 0, time, time, new Lsn(8)),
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
                            ChangedFiles.UNKNOWN,
                            null),
                    0));
        }
        return runs;
    }
}
