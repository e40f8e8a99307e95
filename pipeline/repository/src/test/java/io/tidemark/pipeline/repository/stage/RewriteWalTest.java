package io.tidemark.pipeline.repository.stage;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.tidemark.pipeline.base.failure.NotInThisVersion;
import io.tidemark.pipeline.postgres.wal.MadeCopyKey;
import io.tidemark.pipeline.postgres.wal.ReadWal;
import io.tidemark.pipeline.postgres.wal.SegmentRewriter;
import io.tidemark.pipeline.postgres.wal.TdeRecordSample;
import io.tidemark.pipeline.postgres.wal.WalFixtures;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import io.tidemark.pipeline.postgres.wal.rmgr.MainData;
import io.tidemark.pipeline.postgres.wal.rmgr.XlogData;
import java.util.List;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.test.StepVerifier;

/** Rewriting a segment as a stage: the input may be cut anywhere, refused, or cancelled. */
final class RewriteWalTest {
    private static final long SEED = 20261218_02;
    private static final String SEGMENT = "000000010000000000000001";

    private final byte[] segment =
            TdeRecordSample.ROTATE_KEY.acrossSegments(2000).get(0);
    private final RewriteWal rewrite =
            new RewriteWal(out -> new SegmentRewriter(WalFixtures.name(SEGMENT), new MadeCopyKey().rules(), out));

    @Test
    void segmentCutAnywhere_comesOutWholeAndRewritten_atEachSubscription() {
        Flux<ByteBuf> rewritten = rewrite.apply(Bytes.cutAtRandom(segment, SEED));

        byte[] once = Bytes.joined(rewritten).block();
        byte[] again = Bytes.joined(rewritten).block();

        assertThat(once).isEqualTo(again).hasSameSizeAs(segment).isNotEqualTo(segment);
        List<WalRecord> records = ReadWal.of(SEGMENT, once).records();
        assertThat(records.stream().map(MainData::of).filter(new XlogData.Noop()::equals))
                .hasSize(4);
    }

    @Test
    void refusal_endsTheFlux_andReleasesWaitingBuffers() {
        byte[] foreign = segment.clone();
        foreign[0] ^= 1;

        StepVerifier.create(Bytes.joined(rewrite.apply(Bytes.cut(foreign, 65_536))))
                .verifyError(NotInThisVersion.class);
    }

    @Test
    void cancel_releasesWaitingBuffers() {
        StepVerifier.create(rewrite.apply(Bytes.cut(segment, 10_000)), 2)
                .consumeNextWith(ByteBuf::release)
                .consumeNextWith(ByteBuf::release)
                .thenCancel()
                .verify();
    }
}
