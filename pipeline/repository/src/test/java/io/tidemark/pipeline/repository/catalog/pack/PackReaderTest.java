package io.tidemark.pipeline.repository.catalog.pack;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.repository.catalog.testing.TestRepository;
import io.tidemark.sinks.ByteRange;
import io.tidemark.sinks.ObjectName;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

/** The memory of a large range is used again, but never while somebody may still read it. */
final class PackReaderTest {
    private static final ObjectName PACK = ObjectName.of("packs/any");
    private static final int LARGE = PackReader.LARGE_BYTES;

    private final TestRepository repository = new TestRepository();
    private final PackReader reader = new PackReader(repository.objects(), new ReadingTurns(1));
    private final byte[] content = new byte[2 << 20];
    private final List<byte[]> lent = new ArrayList<>();
    private long sealedLength;

    @BeforeEach
    void store() {
        new Random(1).nextBytes(content);
        sealedLength = repository.put(PACK, "pack", content, content);
    }

    @Test
    void rangesOfSimilarLength_shareOneArray_andALongerOneGetsItsOwn() {
        read(0, LARGE + 5, Mono.empty()).block();
        read(7, LARGE, Mono.empty()).block();
        read(9, 2 * LARGE, Mono.empty()).block();
        read(0, content.length, Mono.empty()).block();

        assertThat(lent.get(1)).isSameAs(lent.get(0)).isSameAs(lent.get(2)).isNotSameAs(lent.get(3));
    }

    @Test
    void arrayOfAUseThatFailedOrWasCancelled_isNotWrittenAgain() {
        read(0, LARGE, Mono.error(new IllegalStateException("the disk is full")))
                .onErrorComplete(IllegalStateException.class)
                .block();
        read(1, LARGE, Mono.never()).subscribe().dispose();
        read(2, LARGE, Mono.empty()).block();

        assertThat(lent).hasSize(3);
        for (int offset = 0; offset < lent.size(); offset++) {
            assertBegins(lent.get(offset), offset, LARGE);
        }
    }

    private Mono<Void> read(int offset, int length, Mono<Void> outcome) {
        return reader.during(PACK, ByteRange.of(offset, length), sealedLength, bytes -> {
            assertBegins(bytes, offset, length);
            lent.add(bytes);
            return outcome;
        });
    }

    private void assertBegins(byte[] bytes, int offset, int length) {
        assertThat(Arrays.mismatch(bytes, 0, length, content, offset, offset + length))
                .isEqualTo(-1);
    }
}
