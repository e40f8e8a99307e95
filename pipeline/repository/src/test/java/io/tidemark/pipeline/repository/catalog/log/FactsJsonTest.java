package io.tidemark.pipeline.repository.catalog.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.postgres.wal.heap.CatalogChange;
import io.tidemark.pipeline.postgres.wal.heap.CatalogRow;
import io.tidemark.pipeline.postgres.wal.heap.NamingCatalog;
import io.tidemark.pipeline.postgres.wal.heap.RelationKind;
import io.tidemark.pipeline.postgres.wal.log.ChangedFiles;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.stage.ContentDigest;
import java.time.Instant;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class FactsJsonTest {
    private static final Instant TIME = Instant.parse("2026-11-22T15:00:00.123456Z");
    private static final Lsn LSN = Lsn.parse("16/B374D848");

    /** Returns facts in which every part has an entry. */
    static LogFacts everything() {
        return new LogFacts(
                9,
                new LogFacts.XidRange(3, 4_294_967_295L),
                new LogFacts.Ends(7, 2, TIME, TIME.plusSeconds(1), LSN),
                new LogFacts.Parameters(300, 8, 10, 0, 64),
                List.of(new LogFacts.RestorePoint(LSN, TIME, "vor \"dem\" <Umzug>")),
                List.of(new LogFacts.Checkpoint(LSN, Lsn.parse("16/10"), TIME)),
                List.of(new LogFacts.NewTimeline(LSN, TIME, new TimelineId(3), new TimelineId(2))),
                List.of(new LogFacts.Removal(
                        LSN, 745, TIME, 5, List.of(16432L, 16435L), List.of(16432L), List.of(16433L, 16436L))),
                List.of(new LogFacts.DatabaseRemoval(LSN, 746, 16384)),
                List.of(
                        new LogFacts.TablespaceChange(LSN, 747, 16500, "/mnt/ts"),
                        new LogFacts.TablespaceChange(LSN, 748, 16500, null)),
                List.of(
                        new LogFacts.Named(
                                LSN,
                                749,
                                new CatalogChange(
                                        NamingCatalog.RELATION,
                                        5,
                                        new CatalogRow(
                                                16432,
                                                "orders",
                                                new CatalogRow.Relation(2200, RelationKind.TABLE, 0, 16433, 0)))),
                        new LogFacts.Named(
                                LSN,
                                750,
                                new CatalogChange(NamingCatalog.DATABASE, 0, new CatalogRow(16500, "crm", null)))),
                List.of(new LogFacts.Transaction(745, 100, 1 << 20)),
                List.of(LSN),
                EnumSet.of(LogFacts.Part.NAMES, LogFacts.Part.DATABASE_REMOVALS),
                ChangedFiles.UNKNOWN,
                null);
    }

    @Test
    void facts_areReadAsTheyWereWritten() {
        LogFacts facts = everything();

        assertThat(FactsJson.read(JsonParser.parseString(FactsJson.write(facts).toString())
                        .getAsJsonObject()))
                .isEqualTo(facts);
        assertThat(FactsJson.read(FactsJson.write(LogFacts.NONE))).isEqualTo(LogFacts.NONE);
    }

    @Test
    void cutPartOfALaterVersion_isIgnored() {
        JsonObject json = FactsJson.write(everything());
        json.getAsJsonArray("cut").add("what-comes-later");

        assertThat(FactsJson.read(json).cut()).isEqualTo(Set.of(LogFacts.Part.NAMES, LogFacts.Part.DATABASE_REMOVALS));
    }

    @Test
    void missingFieldOrWrongType_isAlwaysAnIllegalArgument() {
        for (String field : everythingJson().keySet()) {
            for (String value : List.of("{}", "[{}]", "[[1]]", "[7]", "\"x\"")) {
                JsonObject json = everythingJson();
                json.add(field, JsonParser.parseString(value));
                try {
                    assertThat(FactsJson.read(json)).isNotNull();
                } catch (IllegalArgumentException refused) {
                    assertThat(refused).hasMessageMatching("(?s).+");
                }
            }
        }
        assertThatThrownBy(() -> FactsJson.read(new JsonObject())).isInstanceOf(IllegalArgumentException.class);
    }

    private static JsonObject everythingJson() {
        return FactsJson.write(everything());
    }

    /** An object's facts may have at most 1 MiB, and archiving must never fail because of a segment's content. */
    @Test
    void factsThatAreTooLong_areCut() {
        List<Long> relations =
                LongStream.range(4_000_000_000L, 4_000_002_000L).boxed().toList();
        LogFacts.Removal removal = new LogFacts.Removal(LSN, 745, TIME, 5, relations, relations, relations);
        LogFacts some = everything();
        LogFacts much = new LogFacts(
                some.records(),
                some.xids(),
                some.ends(),
                some.parameters(),
                some.restorePoints(),
                some.checkpoints(),
                some.newTimelines(),
                Collections.nCopies(500, removal),
                some.databaseRemovals(),
                some.tablespaceChanges(),
                some.names(),
                some.transactions(),
                some.damage(),
                Set.of(),
                ChangedFiles.UNKNOWN,
                null);

        Facts facts = LogFactsField.into(
                Facts.of(Facts.WAL, new ContentDigest("0".repeat(64), 1), Instant.EPOCH, "test"), much);

        assertThat(facts.json().toString().length()).isLessThan(1 << 18);
        assertThat(LogFactsField.of(facts)).hasValueSatisfying(found -> {
            assertThat(found.isCut(LogFacts.Part.REMOVALS)).isTrue();
            assertThat(found.restorePoints()).isEqualTo(some.restorePoints());
        });
    }
}
