package io.tidemark.pipeline.keys.tde;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.crypto.tde.keys.InternalKey;
import io.tidemark.crypto.tde.wal.WalCipher;
import io.tidemark.crypto.tde.wal.WalEncryptionRange;
import io.tidemark.crypto.tde.wal.WalRangeTable;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.security.SecureRandom;
import java.util.List;
import org.junit.jupiter.api.Test;

final class UnwrittenPagesTest {
    private static final WalSegmentSize SIZE = WalSegmentSize.MIN;
    private static final WalSegmentName SEGMENT = WalSegmentName.parse("000000030000000000000019");
    private static final int PAGE = 0xFC000;

    private static WalLocation at(long offset) {
        return new WalLocation(SEGMENT.timeline(), SEGMENT.start(SIZE).plus(offset));
    }

    private static ByteBuffer zerosUnder(WalEncryptionRange range) {
        ByteBuffer page = ByteBuffer.allocate(UnwrittenPages.BYTES);
        try (WalCipher cipher = new WalCipher(WalRangeTable.of(List.of(range)), SIZE)) {
            cipher.encrypt(at(PAGE), page);
        }
        return page.clear();
    }

    /** At a promotion, the server fills the new timeline's first segment with encrypted zeros. Each start brings a new key. */
    @Test
    void zerosUnderTheKeyFromBeforeARestart_areUnwritten_butNotThoseUnderAnUnknownKey() {
        try (InternalKey promotion = InternalKey.random(InternalKey.Cipher.AES_128, new SecureRandom());
                InternalKey restart = InternalKey.random(InternalKey.Cipher.AES_128, new SecureRandom());
                InternalKey lost = InternalKey.random(InternalKey.Cipher.AES_128, new SecureRandom())) {
            WalEncryptionRange first = WalEncryptionRange.encrypted(at(0), promotion);
            WalRangeTable ranges = WalRangeTable.of(List.of(first, WalEncryptionRange.encrypted(at(0xE000), restart)));

            try (UnwrittenPages pages = new UnwrittenPages(ranges, SIZE)) {
                assertThat(pages.isUnwritten(SEGMENT, PAGE, zerosUnder(first))).isTrue();
                assertThat(pages.isUnwritten(SEGMENT, PAGE, zerosUnder(WalEncryptionRange.encrypted(at(0), lost))))
                        .isFalse();
            }
        }
    }

    private static ByteBuffer header(long address) {
        return ByteBuffer.allocate(UnwrittenPages.BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putShort(0, (short) 0xD116)
                .putInt(4, 2)
                .putLong(8, address);
    }

    /** A promotion copies only an earlier page, so no file has a later page of a segment at its beginning. */
    @Test
    void firstPageWithADamagedAddress_isNotUnwritten() {
        try (UnwrittenPages pages = new UnwrittenPages(WalRangeTable.of(List.of()), SIZE)) {
            ByteBuffer damaged = header(at(0x4000).lsn().value());

            assertThat(pages.isUnwritten(SEGMENT, 0, damaged)).isFalse();
        }
    }

    private static ByteBuffer encrypted(ByteBuffer page, WalLocation at, WalRangeTable ranges) {
        try (WalCipher cipher = new WalCipher(ranges, SIZE)) {
            cipher.encrypt(at, page);
        }
        return page.clear();
    }

    /** At a promotion, PostgreSQL fills the rest of the new timeline's first segment with the page in which it begins. */
    @Test
    void copiesOfThePageOfAPromotion_areUnwritten_plainAndEncrypted_alsoAfterRecycling() {
        long fork = at(0x7C000).lsn().value();
        WalSegmentName recycled = WalSegmentName.parse("00000003000000000000001D");
        try (InternalKey promotion = InternalKey.random(InternalKey.Cipher.AES_128, new SecureRandom());
                InternalKey restart = InternalKey.random(InternalKey.Cipher.AES_128, new SecureRandom())) {
            WalEncryptionRange first = WalEncryptionRange.encrypted(at(0), promotion);
            WalRangeTable one = WalRangeTable.of(List.of(first));
            WalRangeTable two = WalRangeTable.of(List.of(first, WalEncryptionRange.encrypted(at(0x80000), restart)));

            for (WalRangeTable ranges : List.of(WalRangeTable.of(List.of()), one, two)) {
                WalRangeTable then = ranges.ranges().isEmpty() ? ranges : one;
                try (UnwrittenPages pages = new UnwrittenPages(ranges, SIZE)) {
                    ByteBuffer copy = encrypted(header(fork), at(PAGE), then);
                    assertThat(pages.isUnwritten(SEGMENT, PAGE, copy)).isTrue();
                    assertThat(pages.isUnwritten(recycled, PAGE, copy)).isTrue();
                    ByteBuffer own = encrypted(header(at(PAGE).lsn().value()), at(PAGE), ranges);
                    assertThat(pages.isUnwritten(SEGMENT, PAGE, own)).isFalse();
                }
            }
        }
    }
}
