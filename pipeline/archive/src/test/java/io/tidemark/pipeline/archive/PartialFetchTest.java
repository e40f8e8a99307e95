package io.tidemark.pipeline.archive;

import static io.tidemark.pipeline.archive.ArchiveBench.MIB;
import static io.tidemark.pipeline.archive.ArchiveBench.SEGMENT;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.archive.Answer.Absent;
import io.tidemark.pipeline.archive.Answer.Found;
import io.tidemark.pipeline.archive.Answer.InDoubt;
import io.tidemark.pipeline.postgres.wal.MadeWal;
import io.tidemark.sinks.testing.MemoryStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What archive-get delivers if the last WAL is only in {@code .partial} files. Timeline 1 is left after the 500th commit of its last segment. */
@Tag("slow")
final class PartialFetchTest {
    private static final Instant NOON = Instant.parse("2026-11-22T12:00:00Z");
    private static final Lsn START = Lsn.parse("0/F00000");
    private static final int KEPT = 500;
    private static final String FIRST = "00000002000000000000000F";
    private static final String PARTIAL = SEGMENT + ".partial";

    private final MemoryStore store = new MemoryStore("memory:a");
    private ArchiveBench bench;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        bench = new ArchiveBench(directory.resolve("data"));
        bench.required("a", store).followingTimeline(2);
        archive("00000002.history", left(1, KEPT).getBytes(US_ASCII));
    }

    @AfterEach
    void close() {
        bench.close();
    }

    private static MadeWal commits(int count, Instant first) {
        MadeWal wal = MadeWal.from(START);
        for (int i = 0; i < count; i++) {
            wal.commit(700 + i, first.plusSeconds(i));
        }
        return wal;
    }

    private static byte[] segment(MadeWal wal) {
        byte[] bytes = wal.wholeSegments();
        ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).putLong(24, ArchiveBench.SYSTEM);
        return bytes;
    }

    private static byte[] segment(int commits) {
        return segment(commits(commits, NOON));
    }

    /** Returns the line of a history file that leaves a timeline after so many commits. */
    private static String left(int timeline, int commits) {
        return timeline + "\t" + commits(commits, NOON).position().plus(7).alignedDown(8)
                + "\tno recovery target specified\n";
    }

    /** Archives a file, and removes it from pg_wal, as if another server had archived it. */
    private void archive(String file, byte[] content) throws IOException {
        Path offered = bench.offer(file, content);
        bench.push(file).block();
        Files.delete(offered);
    }

    private void delivers(String file, byte[] expected) throws IOException {
        assertThat(bench.fetch(file).block()).isEqualTo(new Found("a"));
        assertThat(Arrays.mismatch(bench.fetched(), expected))
                .as("the first byte that differs")
                .isEqualTo(-1);
    }

    private String doubt(String file) {
        Answer answer = bench.fetch(file).block();
        assertThat(answer).isInstanceOf(InDoubt.class);
        return String.valueOf(((InDoubt) answer).why().getMessage());
    }

    private String damageNewest(String known) {
        String name = store.names().stream()
                .filter(one -> one.contains(".partial.") && !one.equals(known))
                .findAny()
                .orElseThrow();
        byte[] bytes = store.content(name);
        bytes[bytes.length / 2] ^= 1;
        store.plant(name, bytes);
        return name;
    }

    @Test
    void file_standsForBothSegments_upToTheBranchPoint() throws IOException {
        archive(PARTIAL, segment(KEPT + 100));

        delivers(FIRST, segment(KEPT));
        delivers(SEGMENT, segment(KEPT));
        assertThat(bench.fetch("000000020000000000000010").block()).isEqualTo(new Absent());
    }

    @Test
    void ofSeveralFiles_oneThatReachesTheBranchPointWins() throws IOException {
        for (int commits : new int[] {KEPT - 200, KEPT + 1, KEPT - 1, KEPT}) {
            archive(PARTIAL, segment(commits));
        }

        delivers(FIRST, segment(KEPT));
    }

    @Test
    void fileThatEndsBeforeTheBranchPoint_standsOnlyForTheOldSegment() throws IOException {
        archive(PARTIAL, segment(KEPT - 1));

        assertThat(bench.fetch(FIRST).block()).isEqualTo(new Absent());
        delivers(SEGMENT, segment(KEPT - 1));
    }

    @Test
    void longerFileInPgWal_isNotReplaced() throws IOException {
        archive(PARTIAL, segment(KEPT));
        bench.offer(SEGMENT, segment(KEPT + 1));

        assertThat(bench.fetch(SEGMENT).block()).isEqualTo(new Absent());
    }

    @Test
    void filesWithOtherCommitsBeforeTheBranchPoint_areADoubt() throws IOException {
        archive(PARTIAL, segment(KEPT));
        archive(PARTIAL, segment(commits(KEPT, NOON.plusSeconds(3600))));

        assertThat(doubt(FIRST)).contains("different WAL before the branch point");
    }

    @Test
    void fileWithARecordAcrossTheBranchPoint_isNeverUsed() throws IOException {
        MadeWal other = commits(KEPT - 1, NOON);
        other.record(10, 0x30, 900, new byte[400]);
        archive(PARTIAL, segment(other));

        assertThat(doubt(FIRST)).contains("a record across the branch point");

        archive(PARTIAL, segment(KEPT));
        delivers(FIRST, segment(KEPT));
    }

    @Test
    void damagedFile_isADoubt_unlessAnotherOneReachesTheBranchPoint() throws IOException {
        archive(PARTIAL, segment(KEPT + 1));
        String damaged = damageNewest("");
        assertThat(doubt(FIRST)).contains(damaged);

        archive(PARTIAL, segment(KEPT - 1));
        assertThat(doubt(FIRST)).contains(damaged);
        assertThat(doubt(SEGMENT)).contains(damaged);

        archive(PARTIAL, segment(KEPT));
        delivers(FIRST, segment(KEPT));
    }

    @Test
    void completeSegmentOfTheOldTimeline_isTakenInsteadOfTheFile() throws IOException {
        archive(PARTIAL, segment(KEPT));
        byte[] whole = ArchiveBench.segment(SEGMENT, 1);
        archive(SEGMENT, whole);

        assertThat(bench.fetch(FIRST).block()).isEqualTo(new Absent());
        delivers(SEGMENT, whole);
    }

    @Test
    void laterSegmentOfTheNewTimeline_makesItsFirstOneAGap() throws IOException {
        archive(PARTIAL, segment(KEPT));
        archive("000000020000000000000010", ArchiveBench.segment("000000020000000000000010", 1));

        assertThat(doubt(FIRST)).contains("a later file is there");
    }

    @Test
    void promotionsInARow_allGetTheFile() throws IOException {
        archive(PARTIAL, segment(KEPT));
        archive("00000003.history", (left(1, KEPT) + "\n" + left(2, KEPT)).getBytes(US_ASCII));

        delivers("00000003000000000000000F", segment(KEPT));
    }

    @Test
    void twoTimelinesFromOneSegment_eachGetTheWalUpToTheirOwnBranchPoint() throws IOException {
        archive(PARTIAL, segment(KEPT + 100));
        archive("00000003.history", left(1, KEPT - 100).getBytes(US_ASCII));

        delivers("00000003000000000000000F", segment(KEPT - 100));
        delivers(FIRST, segment(KEPT));
        delivers(SEGMENT, segment(KEPT));
    }

    /** Two servers were promoted to timeline 2, and this server follows the one that the repository does not have under that name. */
    @Test
    void historyFileOfTheServer_decidesTheBranchPoint() throws IOException {
        archive(PARTIAL, segment(KEPT));
        bench.offer("00000002.history", left(1, KEPT - 100).getBytes(US_ASCII));

        delivers(FIRST, segment(KEPT - 100));
    }

    @Test
    void fileWithOnlyTheEndOfOneRecord_isUsed() throws IOException {
        MadeWal wal = MadeWal.from(START.plus(-MIB));
        while (wal.position().isBefore(START)) {
            wal.record(10, 0x30, 900, new byte[3000]);
        }
        byte[] rest = Arrays.copyOfRange(wal.wholeSegments(), MIB, 2 * MIB);
        ByteBuffer.wrap(rest).order(ByteOrder.LITTLE_ENDIAN).putLong(24, ArchiveBench.SYSTEM);
        archive(PARTIAL, rest);
        archive("00000003.history", ("1\t" + wal.position().plus(7).alignedDown(8) + "\tx\n").getBytes(US_ASCII));

        delivers("00000003000000000000000F", rest);
    }
}
