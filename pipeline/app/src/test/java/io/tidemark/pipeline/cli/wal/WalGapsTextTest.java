package io.tidemark.pipeline.cli.wal;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.stops.GapCause;
import io.tidemark.pipeline.repository.json.Json;
import io.tidemark.pipeline.search.gaps.GapReport;
import io.tidemark.pipeline.search.gaps.WalGap;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import org.junit.jupiter.api.Test;

final class WalGapsTextTest {
    private static final Instant NOON = Instant.parse("2026-11-22T12:00:00Z");
    private static final WalGap LOST = new WalGap(
            WalSegmentName.parse("000000010000000000000004"),
            WalSegmentName.parse("000000010000000000000005"),
            2,
            WalGap.Why.LOST,
            GapCause.MISSING,
            NOON,
            new BackupLabel("20261122T020000Z-0a1b2c"),
            null,
            new WalGap.Lost(NOON, null));

    private static WalGapsText text(GapReport report) {
        return new WalGapsText("paris", report, ZoneOffset.UTC);
    }

    @Test
    void blockingGap_saysSinceWhen_andWhatToDo() {
        GapReport report = new GapReport(new SystemIdentifier(7), List.of(LOST), 0, 1, LOST);

        assertThat(text(report).lines())
                .containsExactly(
                        "repository \"paris\": WAL is missing in 1 place",
                        "  timeline 1: 2 segments, 000000010000000000000004 to 000000010000000000000005, lost",
                        "    last commit before it  2026-11-22 12:00:00+00:00",
                        "    backup before it       20261122T020000Z-0a1b2c",
                        "    backup after it        none",
                        "    cannot be restored     moments after 2026-11-22 12:00:00+00:00, until now",
                        "  1 segment is stored, but still encrypted by pg_tde: `tidemark wal convert` decrypts them",
                        "  no restore can reach the newest moment until you take a new backup: `tidemark backup`",
                        "  if another repository has the missing segments: `tidemark copy --to paris`");
        assertThat(JsonParser.parseString(Json.of(text(report).json()))
                        .getAsJsonObject()
                        .get("newestCanBeRestored")
                        .getAsBoolean())
                .isFalse();
    }

    @Test
    void completeWal_andNoWal_areOneLineEach() {
        assertThat(text(new GapReport(new SystemIdentifier(7), List.of(), 0, 0, null))
                        .lines())
                .containsExactly("repository \"paris\": no WAL is missing");
        assertThat(new WalGapsText("paris", null, ZoneOffset.UTC).lines())
                .containsExactly("repository \"paris\" has no WAL of this cluster");
    }
}
