package io.tidemark.pipeline.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.tidemark.pipeline.repository.stage.Buffers;
import io.tidemark.sinks.ByteRange;
import io.tidemark.sinks.ForwardingStore;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.testing.MemoryStore;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Schedulers;

final class KeptRangesTest {
    private final AtomicInteger downloads = new AtomicInteger();
    private final AtomicBoolean breaks = new AtomicBoolean();
    private final KeptRanges ranges = new KeptRanges(Schedulers.boundedElastic());

    /** The content of each object is its name. */
    private final ObjectStore store = ranges.over(new ForwardingStore(new MemoryStore()) {
        @Override
        public Flux<ByteBuf> get(ObjectName name, ByteRange range) {
            downloads.incrementAndGet();
            byte[] bytes = name.value()
                    .substring((int) range.offset(), (int) range.end())
                    .getBytes(StandardCharsets.UTF_8);
            return breaks.get()
                    ? Buffers.of(new byte[] {bytes[0]}).concatWith(Flux.error(new IllegalStateException("cut")))
                    : Buffers.of(bytes);
        }
    });

    @Test
    void range_thatIsReadAgain_isDownloadedOnce_whileRangesAreKept(@TempDir Path directory) {
        ranges.keepIn(directory);
        for (int i = 0; i < 2; i++) {
            assertThat(read("first", 0)).isEqualTo("fir");
            assertThat(read("first", 2)).isEqualTo("rst");
            assertThat(read("second", 0)).isEqualTo("sec");
        }
        assertThat(downloads).hasValue(3);

        ranges.keepIn(null);
        assertThat(read("first", 0)).isEqualTo("fir");
        assertThat(downloads).hasValue(4);
    }

    @Test
    void download_thatBreaks_isNotKept(@TempDir Path directory) {
        ranges.keepIn(directory);
        breaks.set(true);
        assertThatThrownBy(() -> read("first", 0)).hasMessage("cut");

        breaks.set(false);
        assertThat(read("first", 0)).isEqualTo("fir");
    }

    private String read(String name, long offset) {
        return new String(
                Buffers.bytes(store.get(ObjectName.of(name), ByteRange.of(offset, 3)))
                        .block(),
                StandardCharsets.UTF_8);
    }
}
