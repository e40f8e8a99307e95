package io.tidemark.pipeline.postgres.wal.encoding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ServerEncodingTest {
    private static final long SEED = 252;

    @ParameterizedTest
    @ValueSource(strings = {"UTF8", "SQL_ASCII", "LATIN1", "LATIN6", "WIN1252", "EUC_JP", "EUC_TW", "MULE_INTERNAL"})
    void anyBytes_comeBack_alsoFromTextsThatWereJoined(String name) {
        ServerEncoding encoding = ServerEncoding.of(name);
        Random random = new Random(SEED);
        for (int i = 0; i < 5000; i++) {
            byte[] one = new byte[random.nextInt(5)];
            byte[] other = new byte[random.nextInt(5)];
            random.nextBytes(one);
            random.nextBytes(other);
            assertThat(HexFormat.of().formatHex(encoding.encode(encoding.decode(one) + " " + encoding.decode(other))))
                    .isEqualTo(HexFormat.of().formatHex(one) + "20"
                            + HexFormat.of().formatHex(other));
        }
    }

    @Test
    void secondHalfOfASurrogatePair_isNotTakenForAByte() {
        String pair = Character.toString(0x1F4A9);
        String text = pair + ServerEncoding.SQL_ASCII.decode(new byte[] {(byte) 0xFC});

        assertThat(HexFormat.of().formatHex(ServerEncoding.SQL_ASCII.encode(text)))
                .isEqualTo("f09f92a9fc");
        assertThat(ServerEncoding.shown(text)).isEqualTo(pair + "ü");
    }

    @Test
    void characterThatTheEncodingLacks_isRefused() {
        assertThatThrownBy(() -> ServerEncoding.of("LATIN1").encode("ж")).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void nameInAnUnknownEncoding_isFoundByItsOwnSpellingOnly() {
        String stored = ServerEncoding.guess(ServerEncoding.of("WIN1251").encode("заказ"));

        assertThat(ServerEncoding.mayBeGuessedAs("заказ", stored)).isTrue();
        assertThat(ServerEncoding.mayBeGuessedAs("закон", stored)).isFalse();
        assertThat(ServerEncoding.guess("größe".getBytes(StandardCharsets.ISO_8859_1)))
                .isEqualTo("größe");
    }
}
