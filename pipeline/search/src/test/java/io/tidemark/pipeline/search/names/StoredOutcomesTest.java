package io.tidemark.pipeline.search.names;

import static io.tidemark.pipeline.base.control.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.postgres.wal.heap.HeapRow;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;

final class StoredOutcomesTest {
    private static final int PAGE = 8192;
    private static final long COMMITTED = 4_000_000_000L;
    private static final long ABORTED = COMMITTED + 1;
    private static final long OPEN = COMMITTED + 2;

    /** It is later than the others, because the IDs have wrapped around. */
    private static final long COMMITTED_LATER = 5;

    private static final int FROZEN = 0x0300;
    private static final int LOCKED_ONLY = 0x0080;
    private static final int OLD_EXCLUSIVE_LOCK = 0x0040;
    private static final int MULTI = 0x1000;

    private final Map<String, ByteBuffer> files = new HashMap<>();

    @BeforeEach
    void endTransactions() {
        file("pg_xact/0EE6").put((int) (COMMITTED / 4 % (32 * PAGE)), (byte) (1 | 2 << 2));
        file("pg_xact/0000").put(1, (byte) (1 << 2));
    }

    @Test
    void version_countsByTheOutcomes_andNotByTheSizeOfTheIds() {
        assertThat(judged(17, COMMITTED, COMMITTED_LATER, 0)).isEqualTo("none");
        assertThat(judged(17, COMMITTED_LATER, ABORTED, 0)).isEqualTo("0 0");
        assertThat(judged(17, ABORTED, 0, 0)).isEqualTo("none");
        assertThat(judged(17, OPEN, 0, 0)).isEqualTo(OPEN + " 0");
        assertThat(judged(17, COMMITTED, OPEN, 0)).isEqualTo("0 " + OPEN);
        assertThat(judged(17, 70_000_000, 0, 0)).as("newer than pg_xact").isEqualTo("70000000 0");
    }

    @Test
    void frozenRow_counts_andALockDeletesNothing() {
        assertThat(judged(17, ABORTED, 0, FROZEN)).isEqualTo("0 0");
        assertThat(judged(17, COMMITTED, COMMITTED_LATER, LOCKED_ONLY)).isEqualTo("0 0");
        assertThat(judged(17, COMMITTED, COMMITTED_LATER, OLD_EXCLUSIVE_LOCK)).isEqualTo("0 0");
        assertThat(judged(17, COMMITTED, 7, MULTI | LOCKED_ONLY)).isEqualTo("0 0");
    }

    /** The last group of a page has the members 1632 to 1635, so the updater is in the next page. */
    @ParameterizedTest
    @ValueSource(ints = {17, 19})
    void multixact_removesARow_onlyIfItsUpdaterCommits(int major) {
        ByteBuffer offsets = file("pg_multixact/offsets/0000");
        offsets.putInt(7 * (major == 19 ? Long.BYTES : Integer.BYTES), 1635);
        ByteBuffer members = file(major == 19 ? "pg_multixact/members/000000000000000" : "pg_multixact/members/0000");
        members.putInt(408 * 20 + 16, (int) COMMITTED).put(PAGE, (byte) 4);

        members.putInt(PAGE + 4, (int) COMMITTED_LATER);
        assertThat(judged(major, COMMITTED, 7, MULTI)).isEqualTo("none");
        members.putInt(PAGE + 4, (int) ABORTED);
        assertThat(judged(major, COMMITTED, 7, MULTI)).isEqualTo("0 0");
        members.putInt(PAGE + 4, (int) OPEN);
        assertThat(judged(major, COMMITTED, 7, MULTI)).isEqualTo("0 " + OPEN);
        assertThat(judged(major, COMMITTED, 8, MULTI))
                .as("newer than pg_multixact")
                .isEqualTo("0 0");
    }

    private ByteBuffer file(String path) {
        return files.computeIfAbsent(
                path, first -> ByteBuffer.allocate(32 * PAGE).order(ByteOrder.LITTLE_ENDIAN));
    }

    private String judged(int major, long xmin, long xmax, int hints) {
        return await(
                new StoredOutcomes(path -> Mono.justOrEmpty(files.get(path)).map(ByteBuffer::array), PAGE, major)
                        .of("row", new HeapRow(1, xmin, xmax, hints, ByteBuffer.allocate(0)))
                        .map(version -> version.madeBy() + " " + version.removedBy())
                        .defaultIfEmpty("none"));
    }
}
