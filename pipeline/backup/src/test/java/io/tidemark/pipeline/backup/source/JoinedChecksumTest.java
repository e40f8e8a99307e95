package io.tidemark.pipeline.backup.source;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

final class JoinedChecksumTest {
    @Test
    void chunksOfAnyLength_giveTheChecksumOfTheWholeFile() {
        Random random = new Random(73);
        JoinedChecksum joined = new JoinedChecksum();
        for (int file = 0; file < 200; file++) {
            CRC32C whole = new CRC32C();
            for (int chunks = random.nextInt(5); chunks > 0; chunks--) {
                int most = 1 << random.nextInt(21);
                byte[] chunk = new byte[random.nextBoolean() ? most : random.nextInt(most)];
                if (random.nextInt(4) > 0) {
                    random.nextBytes(chunk);
                }
                whole.update(chunk);
                joined.append(JoinedChecksum.of(chunk, chunk.length), chunk.length);
            }
            assertThat(joined.take()).as("file " + file).isEqualTo((int) whole.getValue());
        }
    }
}
