package io.tidemark.pipeline.repository.catalog.log;

import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.pipeline.repository.catalog.log.MadeArchive.SIZE;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.postgres.wal.log.LogFacts.Part;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Metadata of releases up to 1.4.0 makes a search read a segment only if a long commit may be missing in it. */
final class LongEndsTest {
    private static final String ONE_COMMIT = """
            "ends":{"commits":1,"aborts":0,"from":"2026-11-22T12:00:00.000000Z","to":"2026-11-22T12:00:00.000000Z","last":"0/100028"},""";
    private static final String LARGE = "\"transactions\":[[700,9000,2000000]]";
    private static final WalSegmentName FIRST = WalSegmentName.parse("000000010000000000000001");

    @Test
    void largeTransactionWithoutAnEnd_isASign_alsoAfterTheMetadataWasWrittenAgain() {
        LogFacts old = read("\"xids\":[700,701]," + ONE_COMMIT + LARGE);

        assertThat(old.isCut(Part.LONG_ENDS)).isTrue();
        assertThat(FactsJson.read(FactsJson.write(old))).isEqualTo(old);
    }

    @Test
    void smallTransactions_orAnEndForEachId_areNoSign() {
        assertThat(read("\"xids\":[700,900],\"transactions\":[[700,9000,1000000]]")
                        .cut())
                .containsExactly(Part.UNSEEN_ENDS);
        assertThat(read("\"xids\":[700,700]," + ONE_COMMIT + LARGE).cut()).containsExactly(Part.UNSEEN_ENDS);
    }

    /** COMMIT PREPARED has no ID in its header, so it leaves no sign at all. */
    @Test
    void onlyOldMetadata_mayLackAnEnd_withoutAnySign() {
        assertThat(read("\"changed\":{}").mayLackAnEnd()).isTrue();
        assertThat(read("\"anyLength\":1,\"xids\":[700,701]," + LARGE).cut()).isEmpty();
    }

    /** The segments are stored without content, so a search that reads one reports it as unreadable. */
    @Test
    void bulkLoad_isReadOnlyWhereItEnds_andOnlyForQuestionsAboutCommits() {
        try (MadeArchive archive = new MadeArchive()) {
            WalSegmentName last = FIRST.next(SIZE).next(SIZE);
            List<LogSpan> all = List.of(new LogSpan(FIRST, last));
            LogSpan.names(all, SIZE).forEach(name -> archive.putFacts(name, read("\"xids\":[700,900]," + LARGE)));
            ArchivedLog log = archive.log();

            assertThat(awaitList(
                            log.forwards(all, facts -> !facts.restorePoints().isEmpty())))
                    .isEmpty();
            assertThat(log.unreadable()).isEmpty();

            assertThat(awaitList(log.forwards(all, Commits::mayBeIn))).isEmpty();
            assertThat(log.unreadable()).containsOnlyKeys(last);
        }
    }

    private static LogFacts read(String members) {
        return FactsJson.read(
                JsonParser.parseString("{\"records\":9000," + members + "}").getAsJsonObject());
    }
}
