package io.tidemark.pipeline.backup.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.keyset.PageDigests;
import io.tidemark.pipeline.backup.run.PagePlan.Changed;
import io.tidemark.pipeline.backup.run.PagePlan.Kept;
import io.tidemark.pipeline.repository.catalog.manifest.ChunkReference;
import io.tidemark.pipeline.repository.catalog.manifest.Layout;
import io.tidemark.pipeline.repository.catalog.manifest.LayoutChunk;
import io.tidemark.pipeline.repository.catalog.manifest.PageList;
import io.tidemark.pipeline.repository.catalog.manifest.PageRun;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Which pages need not be stored again, because an earlier backup has them. */
final class KnownFileTest {
    private static final int PAGE = 8192;
    private static final LayoutChunk FIRST = chunk(0, 128);
    private static final LayoutChunk SECOND = chunk(5000, 72);

    private static LayoutChunk chunk(long offset, int pages) {
        return new LayoutChunk.Stored(new ChunkReference(1, offset, 4000, pages * PAGE));
    }

    /** Returns digests in which the digest of page n is n. */
    private static long[] digests(long first, int pages) {
        return LongStream.range(first, first + pages).toArray();
    }

    private static KnownFile known(List<LayoutChunk> chunks, List<PageRun> map) {
        return new KnownFile(
                new ChunkReference(1, 9000, 100, 200),
                new Layout(chunks, map, PageList.of(PageDigests.Kind.HMAC, digests(0, 200)), List.of()),
                PAGE,
                Set.of(),
                /* isVerified= */ false);
    }

    private static KnownFile inOrder() {
        return known(List.of(FIRST, SECOND), List.of());
    }

    @Test
    void unchangedPages_areNotStoredAgain() {
        assertThat(inOrder().plan(0, digests(0, 128)).runs()).containsExactly(new Kept(FIRST, 0, 128));
        assertThat(inOrder().plan(128, digests(128, 72)).runs()).containsExactly(new Kept(SECOND, 0, 72));
    }

    @Test
    void changedPages_areStoredBetweenUnchangedOnes() {
        long[] digests = digests(0, 128);
        digests[5] = -1;
        digests[6] = -2;

        PagePlan plan = inOrder().plan(0, digests);

        assertThat(plan.runs()).containsExactly(new Kept(FIRST, 0, 5), new Changed(5, 2), new Kept(FIRST, 7, 121));
        assertThat(plan.changed()).isEqualTo(2);
    }

    @Test
    void pagesAfterTheEndOfTheEarlierFile_areStored() {
        PagePlan plan = inOrder().plan(128, digests(128, 100));

        assertThat(plan.runs()).containsExactly(new Kept(SECOND, 0, 72), new Changed(72, 28));
    }

    @Test
    void scatteredPages_areAllStoredAgain() {
        long[] digests = digests(0, 128);
        Arrays.fill(digests, 0, 65, -1);

        assertThat(inOrder().plan(0, digests).isAllChanged())
                .as("128 pages would be expanded for 63")
                .isTrue();
    }

    @Test
    void layoutWithAMap_saysWhereThePagesAre() {
        LayoutChunk changed = chunk(7000, 2);
        KnownFile known = known(
                List.of(FIRST, changed, SECOND),
                List.of(
                        new PageRun(0, 5, 0, 0),
                        new PageRun(5, 2, 1, 0),
                        new PageRun(7, 121, 0, 7),
                        new PageRun(128, 72, 2, 0)));

        assertThat(known.plan(0, digests(0, 128)).runs())
                .containsExactly(new Kept(FIRST, 0, 5), new Kept(changed, 0, 2), new Kept(FIRST, 7, 121));
    }

    @Test
    void unknownFile_isStoredCompletely() {
        assertThat(KnownFile.NONE.plan(0, digests(0, 3)).isAllChanged()).isTrue();
    }
}
