package io.tidemark.pipeline.archive;

import static io.tidemark.pipeline.archive.ArchiveBench.MIB;
import static io.tidemark.pipeline.archive.ArchiveBench.SEGMENT;
import static io.tidemark.pipeline.archive.ArchiveBench.SYSTEM;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.postgres.wal.MadeSegment;
import io.tidemark.pipeline.repository.stage.Bytes;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.testing.MemoryStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

/** Files of a timeline that was left in a switchover or a promotion. Archiving goes on, and nothing is lost. */
@Tag("slow")
final class LeftTimelineTest {
    private static final String OBJECT = SYSTEM + "/wal/00000001/0000000100000000/" + SEGMENT;
    /** The segment goes from 0/F00000 to 0/1000000. */
    private static final byte[] LEFT_INSIDE = history("1\t0/F10000\tno recovery target specified\n");

    private static final byte[] LEFT_BEFORE = history("1\t0/E10000\tno recovery target specified\n");
    private static final byte[] LEFT_BEHIND = history("1\t0/1210000\tno recovery target specified\n");

    private final MemoryStore store = new MemoryStore("memory:a");
    private final byte[] unfinished = MadeSegment.of(SEGMENT, MIB, SYSTEM, 1).unfinishedAfter(65_536);
    private ArchiveBench bench;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        bench = new ArchiveBench(directory.resolve("data"));
        bench.required("a", store).followingTimeline(2);
    }

    @AfterEach
    void close() {
        bench.close();
    }

    @Test
    void lastSegmentOfTheTimelineThatWasLeft_isStoredAsPartialHoweverOftenItIsOffered() throws IOException {
        bench.offer("00000002.history", LEFT_INSIDE);
        bench.offer(SEGMENT, unfinished);

        done(bench.push(SEGMENT));
        done(bench.push(SEGMENT));

        assertThat(store.names()).singleElement().asString().startsWith(OBJECT + ".partial.");
        assertThat(read(store.names().get(0))).isEqualTo(unfinished);
        assertThat(bench.told()).contains("TM-ARC-023");
    }

    /** A standby may have recycled the file, so that pages of an older segment follow the end of the old primary's WAL. */
    @Test
    void lastSegmentWithOldPagesBehindItsEnd_isStoredAsPartial() throws IOException {
        byte[] recycled =
                MadeSegment.of("000000010000000000000003", MIB, SYSTEM, 2).full();
        System.arraycopy(unfinished, 0, recycled, 0, 10 * 8192);
        bench.offer("00000002.history", LEFT_INSIDE);
        bench.offer(SEGMENT, recycled);

        done(bench.push(SEGMENT));

        assertThat(read(store.names().get(0))).isEqualTo(recycled);
    }

    @Test
    void lastSegment_whoseHistoryOnlyTheNewPrimaryHasArchived_isStoredAsPartial() throws IOException {
        bench.offer("00000002.history", LEFT_INSIDE);
        done(bench.push("00000002.history"));
        Files.delete(bench.data.resolve("pg_wal/00000002.history"));
        bench.offer(SEGMENT, unfinished);

        done(bench.push(SEGMENT));

        assertThat(store.names()).anyMatch(name -> name.startsWith(OBJECT + ".partial."));
    }

    /** After a restore to an earlier time, pg_wal may have a partial segment of a timeline that recovery never asked about. */
    @Test
    void firstSegmentOfATimeline_whoseHistoryIsNotInPgWal_isStored() throws IOException {
        String first = "00000002000000000000000F";
        byte[] content = MadeSegment.of(first, MIB, SYSTEM, 1)
                .afterTimeline(1, Lsn.parse("0/F04000"))
                .unfinishedAfter(65_536);
        bench.onTimeline(4).offer(first + ".partial", content);

        done(bench.push(first + ".partial"));

        assertThat(read(store.names().get(0))).isEqualTo(content);
    }

    /** This file has no record that can be replayed. {@link PartialFetchTest} covers files that have such records. */
    @Test
    void archiveGet_ofALastSegmentWhosePartialFileHasNoRecord_isAbsent() throws IOException {
        bench.offer("00000002.history", LEFT_INSIDE);
        bench.offer(SEGMENT, unfinished);
        done(bench.push("00000002.history"));
        done(bench.push(SEGMENT));

        StepVerifier.create(bench.fetch(SEGMENT))
                .expectNext(new Answer.Absent())
                .verifyComplete();
        StepVerifier.create(bench.fetch(SEGMENT + ".partial"))
                .expectNext(new Answer.Found("a"))
                .verifyComplete();
    }

    @Test
    void lastSegment_beingStoredWholeByAServerThatWentOn_isKeptBesideIt() throws IOException {
        bench.onTimeline(1).offer(SEGMENT, ArchiveBench.segment(SEGMENT, 1));
        done(bench.push(SEGMENT));
        bench.followingTimeline(2).offer("00000002.history", LEFT_INSIDE);
        bench.offer(SEGMENT, unfinished);

        done(bench.push(SEGMENT));

        assertThat(store.names()).hasSize(2).contains(OBJECT).anyMatch(name -> name.startsWith(OBJECT + ".partial."));
    }

    @Test
    void unfinishedSegment_thatNoHistoryEnds_isRefused() throws IOException {
        bench.offer(SEGMENT, unfinished);
        refused(SEGMENT);
        for (byte[] other : List.of(LEFT_BEFORE, LEFT_BEHIND, new byte[0], new byte[60], history("2\t0/F10000\tx\n"))) {
            bench.offer("00000003.history", other);
            refused(SEGMENT);
        }
        assertThat(store.names()).isEmpty();
    }

    /**
     * A copy of this cluster was promoted from a point inside of the segment. But this server still writes on the timeline, so
     * the segment is damaged.
     */
    @Test
    void unfinishedSegment_ofAServerThatIsOnTheTimelineItself_isRefused() throws IOException {
        bench.onTimeline(1).offer("00000002.history", LEFT_INSIDE);
        bench.offer(SEGMENT, unfinished);

        refused(SEGMENT);
    }

    @Test
    void rivalSegments_passWhenTheirServerHasGoneOnToANewTimeline() throws IOException {
        byte[] first = ArchiveBench.segment(SEGMENT, 1);
        byte[] second = ArchiveBench.segment(SEGMENT, 2);
        bench.onTimeline(1).offer(SEGMENT, first);
        done(bench.push(SEGMENT));
        bench.offer(SEGMENT, second);
        refused(SEGMENT);
        bench.offer("00000002.history", LEFT_BEHIND);
        refused(SEGMENT);

        bench.onTimeline(2);
        done(bench.push(SEGMENT));

        assertThat(bench.told()).contains("TM-ARC-022");
        assertThat(read(OBJECT)).isEqualTo(first);
        assertThat(read(rival())).isEqualTo(second);
    }

    @Test
    void rivalSegments_ofAServerWhoseTimelineComesFromElsewhere_areRefused() throws IOException {
        bench.onTimeline(1).offer(SEGMENT, ArchiveBench.segment(SEGMENT, 1));
        done(bench.push(SEGMENT));
        bench.offer(SEGMENT, ArchiveBench.segment(SEGMENT, 2));

        bench.onTimeline(3).offer("00000003.history", history("2\t0/1210000\tx\n"));

        refused(SEGMENT);
    }

    /** Two servers were promoted to timeline 2. This one was promoted once more, to get a timeline number of its own. */
    @Test
    void timelineWhoseNumberAnotherServerHas_isKeptAsRivalAsAWhole() throws IOException {
        String second = "00000002000000000000000F";
        bench.onTimeline(2).offer("00000002.history", LEFT_BEFORE);
        done(bench.push("00000002.history"));
        bench.offer("00000002.history", history("1\t0/E20000\tno recovery target specified\n"));
        refused("00000002.history");

        bench.onTimeline(3).offer("00000003.history", history("1\t0/E20000\tx\n\n2\t0/1210000\tx\n"));
        bench.offer(second, MadeSegment.of(second, MIB, SYSTEM, 2).full());
        for (String file : List.of("00000002.history", "00000003.history", second)) {
            done(bench.push(file));
        }

        assertThat(store.names())
                .filteredOn(name -> name.contains("/wal/"))
                .containsExactlyInAnyOrder(SYSTEM + "/wal/00000002.history", SYSTEM + "/wal/00000003.history");
        assertThat(store.names()).anyMatch(name -> name.contains("/rival/00000002/" + second));
    }

    /** A copy that was promoted with archive_mode off never offers its history file. The name of its segment is free. */
    @Test
    void segment_ofAServerWithAnotherHistory_isRefusedAndKeptBeside() throws IOException {
        String second = "00000002000000000000000F";
        bench.onTimeline(2).offer("00000002.history", LEFT_BEFORE);
        done(bench.push("00000002.history"));
        bench.offer(second, MadeSegment.of(second, MIB, SYSTEM, 2).full());

        for (String other :
                List.of("1\t0/E20000\tno recovery target specified\n", "1\t0/E10000\tafter LSN 0/E0FFD8\n")) {
            bench.offer("00000002.history", history(other));
            refused(second);
        }

        assertThat(store.names())
                .filteredOn(name -> name.contains("/wal/"))
                .containsExactly(SYSTEM + "/wal/00000002.history");
        assertThat(store.names())
                .anyMatch(name -> name.contains("/rival/00000002/" + second))
                .anyMatch(name -> name.contains("/rival/00000002/00000002.history."));
    }

    @Test
    void segment_whoseHistoryWasNeverOffered_takesTheNumberForItsServer() throws IOException {
        String first = "00000002000000000000000F";
        String next = "000000020000000000000010";
        bench.onTimeline(2).offer("00000002.history", LEFT_BEFORE);
        bench.offer(first, MadeSegment.of(first, MIB, SYSTEM, 1).full());
        done(bench.push(first));

        bench.offer("00000002.history", history("1\t0/E20000\tno recovery target specified\n"));
        bench.offer(next, MadeSegment.of(next, MIB, SYSTEM, 2).full());

        refused(next);
        assertThat(read(SYSTEM + "/wal/00000002.history")).isEqualTo(LEFT_BEFORE);
    }

    @Test
    void emptyHistoryFile_passesOnlyWhereTheRepositoryHasItWhole() throws IOException {
        for (byte[] damaged : List.of(new byte[0], new byte[44], history("1\t0/F1"))) {
            bench.offer("00000002.history", damaged);
            refused("00000002.history");
        }
        bench.offer("00000002.history", LEFT_INSIDE);
        done(bench.push("00000002.history"));

        for (byte[] damaged : List.of(new byte[0], new byte[44], history("1\t0/F1"))) {
            bench.offer("00000002.history", damaged);
            done(bench.push("00000002.history"));
        }

        assertThat(bench.told()).contains("TM-ARC-024");
        assertThat(store.names()).hasSize(1);
    }

    private void refused(String file) {
        StepVerifier.create(bench.push(file)).verifyError(IntegrityFailed.class);
    }

    private static void done(Mono<Void> push) {
        StepVerifier.create(push).verifyComplete();
    }

    private String rival() {
        return store.names().stream()
                .filter(name -> name.contains("/rival/"))
                .findFirst()
                .orElseThrow();
    }

    private byte[] read(String name) {
        byte[] file = Bytes.joined(bench.repository("a", store).objects().file(ObjectName.of(name)))
                .block();
        assertThat(file).isNotNull();
        return file;
    }

    private static byte[] history(String text) {
        return text.getBytes(US_ASCII);
    }
}
