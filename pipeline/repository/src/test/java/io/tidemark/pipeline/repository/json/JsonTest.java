package io.tidemark.pipeline.repository.json;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.annotations.SerializedName;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.repository.catalog.text.UtcTime;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class JsonTest {
    private enum State {
        NOT_FOUND
    }

    private record Position(Lsn lsn, @Nullable Instant time) {}

    private record Result(
            @SerializedName("public") String text,
            State state,
            @Json.IfPresent @Nullable String problem,
            @Json.Inline @Nullable Position position,
            @Json.Hidden Thread worker,
            List<Object> more) {}

    @Test
    void record_withEveryKindOfComponent_becomesOneLine() {
        Result result = new Result(
                "<a>\n",
                State.NOT_FOUND,
                null,
                new Position(Lsn.parse("0/1000028"), null),
                Thread.currentThread(),
                List.of(
                        Path.of("/a"),
                        Instant.parse("2026-01-02T03:04:05Z"),
                        new Result("", State.NOT_FOUND, "p", null, Thread.currentThread(), List.of())));

        assertThat(Json.of(result)).isEqualTo("""
                {"public":"<a>\\n","state":"not-found","lsn":"0/1000028","time":null,"more":["/a","%s",\
                {"public":"","state":"not-found","problem":"p","more":[]}]}""".formatted(UtcTime.format(Instant.parse("2026-01-02T03:04:05Z"))));
    }
}
