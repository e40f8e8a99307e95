package io.tidemark.pipeline.daemon.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.pipeline.base.failure.UsageError;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CallFormatTest {
    private static final Call CALL = new Call(
            Path.of("/opt/tidemark/lib"),
            Path.of("/var/lib/postgresql/17/main"),
            new Call.Place(65024, -1),
            4711,
            List.of("--config", "/etc/ä\n.yaml", "archive-push", "pg_wal/000000010000000000000001", ""),
            Map.of("TIDEMARK_CONFIG", "a=b", "TIDEMARK_KEYS__MEMORY", ""));

    @Test
    void call_writtenAndRead_isTheSame() {
        assertThat(CallFormat.read(CallFormat.write(CALL))).isEqualTo(CALL);
    }

    /** In these texts, blanks stand for zero bytes. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "tidemark-call 2;| understands",
                "tidemark-call 1;lib;| no absolute path",
                "tidemark-call 1;/lib;/;1;| device and inode",
                "tidemark-call 1;/lib;/;1:x;| no number",
                "tidemark-call 1;/lib;/;1:2;me;| no number",
                "tidemark-call 1;/lib;/;1:2;7;-1;| no number",
                "tidemark-call 1;/lib;/;1:2;7;18446744073709551615;| ends before the last",
                "tidemark-call 1;/lib;/;1:2;7;999999999;a;| ends before the last",
                "tidemark-call 1;/lib;/;1:2;7;1;a;1;PATH=/bin;| TIDEMARK_",
                "tidemark-call 1;/lib;/;1:2;7;1;a;0;more;| more bytes",
                "tidemark-call 1;/lib;/;1:2;7;1;a| ends within",
            })
    void bytes_thatAreNoCall_areRefusedWithTheReason(String text, String reason) {
        ByteBuffer bytes = ByteBuffer.wrap(text.replace(';', '\0').getBytes(StandardCharsets.UTF_8));
        assertThatThrownBy(() -> CallFormat.read(bytes))
                .isInstanceOf(UsageError.class)
                .hasMessageContaining(reason);
    }

    @Test
    void name_thatIsNotUtf8_isRefusedAndNotReadAsAnother() {
        byte[] bytes = "tidemark-call 1\0/lib\0/\0 1:2\0".getBytes(StandardCharsets.ISO_8859_1);
        bytes[bytes.length - 6] = (byte) 0xe4;
        assertThatThrownBy(() -> CallFormat.read(ByteBuffer.wrap(bytes))).hasMessageContaining("not UTF-8");
    }

    @Test
    void anyBytes_endInACallOrInARefusal() {
        long seed = 22;
        Random random = new Random(seed);
        byte[] good = CallFormat.write(CALL).array();
        int calls = 0;
        for (int round = 0; round < 50_000; round++) {
            byte[] bytes = good.clone();
            for (int changes = random.nextInt(4); changes >= 0; changes--) {
                bytes[random.nextInt(bytes.length)] =
                        random.nextBoolean() ? (byte) random.nextInt() : (byte) ('0' + random.nextInt(10));
            }
            ByteBuffer damaged =
                    ByteBuffer.wrap(bytes, 0, random.nextInt(8) == 0 ? random.nextInt(bytes.length) : bytes.length);
            try {
                Call call = CallFormat.read(damaged);
                assertThat(CallFormat.read(CallFormat.write(call)))
                        .as("seed " + seed)
                        .isEqualTo(call);
                calls++;
            } catch (UsageError refused) {
                assertThat(refused.getMessage()).as("seed " + seed).isNotEmpty();
            }
        }
        assertThat(calls).as("damaged calls that are calls still").isBetween(1, 49_999);
    }
}
