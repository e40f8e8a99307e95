package io.tidemark.pipeline.search.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.keys.OpenedRepository;
import io.tidemark.pipeline.postgres.wal.WalEnd;
import io.tidemark.pipeline.postgres.wal.WalFixtures;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.SealedBody;
import io.tidemark.pipeline.repository.stage.Compress;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.testing.MemoryStore;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import reactor.core.scheduler.Schedulers;

final class LogSegmentTest {
    private static final SystemIdentifier OLDER = new SystemIdentifier(7_000_000_000_000_000_000L);
    private static final SystemIdentifier SYSTEM = new SystemIdentifier(WalFixtures.BASIC_SYSTEM);
    private static final WalSegmentName FIRST = WalSegmentName.parse(WalFixtures.BASIC.get(0));

    private final Repository repository = OpenedRepository.on(new MemoryStore());

    @AfterEach
    void close() {
        repository.close();
    }

    private void put(ObjectName name, byte[] content) {
        SealedBody body = SealedBody.ofBytes(
                ByteBuffer.wrap(content),
                digest -> Facts.of(Facts.WAL, digest, Instant.EPOCH, "test").with("segmentSize", 1 << 20),
                new Compress(1, Schedulers.immediate()));
        assertThat(repository.objects().put(name, body).block()).isNotNull();
    }

    private static int read(LogSegment segment, List<WalEnd> ends) {
        List<String> records = new ArrayList<>();
        segment.read(record -> records.add(record.start().toString())).ifPresent(ends::add);
        return records.size();
    }

    @Test
    void archivedSegment_isReadWithItsLastRecord_whichEndsInTheNextSegment() {
        for (String name : WalFixtures.BASIC.subList(0, 2)) {
            put(ObjectNames.segment(SYSTEM, WalSegmentName.parse(name)), WalFixtures.basic(name));
        }
        List<WalEnd> ends = new ArrayList<>();

        LogSegment found = LogSegment.in(repository, null, FIRST).orElseThrow();

        assertThat(read(found, ends))
                .isEqualTo(WalFixtures.basicDump(FIRST.toString()).size());
        assertThat(ends).isEmpty();
    }

    @Test
    void segmentThatSeveralClustersHave_isTakenFromTheNewest_unlessAClusterIsNamed() {
        byte[] content = WalFixtures.basic(FIRST.toString());
        put(ObjectNames.segment(OLDER, FIRST), content);
        put(ObjectNames.segment(SYSTEM, FIRST), content);

        assertThat(LogSegment.in(repository, null, FIRST))
                .hasValueSatisfying(
                        found -> assertThat(found).hasToString(FIRST + " of system " + SYSTEM + " in " + repository));
        assertThat(LogSegment.in(repository, OLDER, FIRST))
                .hasValueSatisfying(found -> assertThat(found.toString()).contains(OLDER.toString()));
    }

    @Test
    void encryptedSegmentWithoutItsKey_isFound_andItsReadingFailsWithAHint() {
        put(ObjectNames.asFound(SYSTEM, FIRST, new Node("db1"), "0123456789abcdef"), new byte[1 << 20]);

        LogSegment found = LogSegment.in(repository, null, FIRST).orElseThrow();

        assertThatThrownBy(() -> read(found, new ArrayList<>()))
                .isInstanceOfSatisfying(
                        KeysFailed.class,
                        closed -> assertThat(closed.hint().orElseThrow()).contains("tidemark wal convert"));
    }

    @Test
    void missingSegment_isEmpty() {
        assertThat(LogSegment.in(repository, null, FIRST)).isEmpty();
    }
}
