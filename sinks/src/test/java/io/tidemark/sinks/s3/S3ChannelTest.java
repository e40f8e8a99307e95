package io.tidemark.sinks.s3;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.sinks.ObjectBody;
import io.tidemark.sinks.ObjectName;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A new version of the SDK may build its connections in another way. */
final class S3ChannelTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    @Test
    void download_isNotCutIntoPiecesOf8KiB() {
        try (Scripted scripted = new Scripted(WriteOptions.PLAIN)) {
            ObjectName name = ObjectName.of("large");
            scripted.store()
                    .putIfAbsent(name, ObjectBody.of(new byte[2 << 20]))
                    .then()
                    .block(LIMIT);

            List<Integer> lengths = scripted.store()
                    .get(name)
                    .map(buffer -> {
                        int length = buffer.readableBytes();
                        buffer.release();
                        return length;
                    })
                    .collectList()
                    .block(LIMIT);

            assertThat(lengths).anyMatch(length -> length > 8192).allMatch(length -> length <= 65536);
        }
    }
}
