package io.tidemark.pipeline.archive;

import static io.tidemark.pipeline.base.control.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.archive.request.FetchRequest;
import io.tidemark.pipeline.archive.request.RecoveryRules;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.postgres.pgwal.RestoredTimeline;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import io.tidemark.pipeline.postgres.wal.WalFixtures;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.segments.ChosenBranch;
import io.tidemark.pipeline.repository.stage.DurableFile.Admission;
import io.tidemark.sinks.testing.MemoryStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a restored server gets of the timelines before its own. */
final class BranchPointFetchTest {
    private static final WalSegmentSize SIZE = WalSegmentSize.MIN;
    private static final WalSegmentName NAME = WalFixtures.name(ArchiveBench.SEGMENT);
    private static final TimelineId SECOND = TimelineId.of(2);
    private static final int KEPT = 300_008;

    private final MemoryStore store = new MemoryStore("memory:a");
    private final byte[] segment = ArchiveBench.segment(ArchiveBench.SEGMENT, 1);
    private ArchiveBench bench;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        bench = new ArchiveBench(directory.resolve("data")).required("a", store);
        Files.write(bench.data.resolve(RestoredTimeline.FILE), RestoredTimeline.content(SECOND));
    }

    @AfterEach
    void close() {
        bench.close();
    }

    @Test
    void segmentWithTheBranchPoint_endsThere_alsoIfItIsFetchedAhead() throws IOException {
        archive(NAME);
        history(2, left(1, KEPT));
        WalFetcher fetcher = bench.fetcher();

        assertThat(fetch(NAME)).isEqualTo(new Answer.Found("a"));
        requireDelivered(KEPT);
        HeldSegment held = await(fetcher.ahead(request(NAME, null)));
        assertThat(await(fetcher.deliver(held, request(NAME, null), Admission.always())))
                .isEqualTo(new Answer.Found("a"));
        requireDelivered(KEPT);
        assertThat(await(fetcher.aheadIntoFile(request(NAME, null)))).isTrue();
        requireDelivered(KEPT);
    }

    @Test
    void segmentAfterTheBranchPoint_isAbsent_alsoIfItIsFetchedAhead() throws IOException {
        archive(NAME);
        history(2, left(1, 0));
        WalFetcher fetcher = bench.fetcher();

        assertThat(fetch(NAME)).isEqualTo(new Answer.Absent());
        HeldSegment held = await(fetcher.ahead(request(NAME, null)));
        assertThat(await(fetcher.deliver(held, request(NAME, null), Admission.always())))
                .isEqualTo(new Answer.Absent());
        assertThat(await(fetcher.aheadIntoFile(request(NAME, null)))).isFalse();
        assertThat(bench.data.resolve("pg_wal/RECOVERYXLOG")).doesNotExist();
    }

    @Test
    void segmentBeforeTheBranchPoint_andThoseOfTheServersTimeline_areWhole() throws IOException {
        archive(NAME);
        archive(NAME.withTimeline(SECOND));
        history(2, left(1, SIZE.bytes()));

        fetch(NAME);
        requireDelivered(SIZE.bytes());
        history(2, left(1, KEPT));
        history(3, left(1, KEPT) + left(2, KEPT + 8));
        fetch(NAME.withTimeline(SECOND));
        requireDelivered(SIZE.bytes());
    }

    @Test
    void damageBehindTheBranchPoint_isStillADoubt() throws IOException {
        archive(NAME);
        history(2, left(1, KEPT));
        String object = ObjectNames.segment(ArchiveBench.SYSTEM_ID, NAME).value();
        byte[] sealed = store.content(object);
        sealed[sealed.length - 1] ^= 1;
        store.plant(object, sealed);

        assertThat(fetch(NAME)).isInstanceOf(Answer.InDoubt.class);
    }

    @Test
    void timelineThatSomebodyHasSetSinceTheRestore_wins() throws IOException {
        archive(NAME);
        history(2, left(1, KEPT));
        history(3, left(1, KEPT + 800));

        configure("2");
        fetch(NAME);
        requireDelivered(KEPT);
        for (String later : List.of("3", "latest")) {
            configure(later);
            fetch(NAME);
            requireDelivered(KEPT + 800);
        }
        for (String first : List.of("1", "current")) {
            configure(first);
            fetch(NAME);
            requireDelivered(SIZE.bytes());
        }
    }

    /** The recovery that began timeline 3 was on its way to timeline 2. PostgreSQL asks for the segments of both earlier ones. */
    @Test
    void timelineThatWasNeverReached_endsWhereItsParentWasLeft() throws IOException {
        archive(NAME.withTimeline(SECOND));
        history(3, left(1, KEPT + 800) + left(2, KEPT));
        configure("3");

        fetch(NAME.withTimeline(SECOND));

        requireDelivered(KEPT);
    }

    @Test
    void walThatThePlanHasSeenOnTheParent_isADoubtIfItIsGone() throws IOException {
        history(2, left(1, KEPT));
        Lsn planned = NAME.start(SIZE).plus(KEPT);

        assertThat(await(bench.fetcher().fetch(request(NAME.withTimeline(SECOND), planned))))
                .isEqualTo(new Answer.Absent());
        assertThat(await(bench.fetcher().fetch(request(NAME, planned)))).isInstanceOf(Answer.InDoubt.class);
    }

    @Test
    void serverThatNoRestoreHasLedToATimeline_getsAll_andADamagedFileIsAnError() throws IOException {
        archive(NAME);
        history(2, left(1, KEPT));
        Path file = bench.data.resolve(RestoredTimeline.FILE);

        for (String damaged : List.of("", "0", "two")) {
            Files.writeString(file, damaged);
            assertThatThrownBy(() -> fetch(NAME))
                    .isInstanceOf(IntegrityFailed.class)
                    .hasMessageContaining(RestoredTimeline.FILE);
        }
        Files.delete(file);
        fetch(NAME);
        requireDelivered(SIZE.bytes());
    }

    private void archive(WalSegmentName name) {
        bench.plant(store, ObjectNames.segment(ArchiveBench.SYSTEM_ID, name), segment, Facts.WAL);
    }

    private static String left(int timeline, int offset) {
        return timeline + "\t" + NAME.start(SIZE).plus(offset) + "\tno recovery target specified\n";
    }

    private void history(int timeline, String text) throws IOException {
        bench.offer(TimelineId.of(timeline) + ".history", text.getBytes(StandardCharsets.US_ASCII));
    }

    private void configure(String timeline) throws IOException {
        Files.writeString(
                bench.data.resolve("postgresql.auto.conf"), "recovery_target_timeline = '" + timeline + "'\n");
    }

    private FetchRequest request(WalSegmentName name, @Nullable Lsn planned) {
        return new FetchRequest(
                new WalFileName.Segment(name),
                Path.of("pg_wal", "RECOVERYXLOG"),
                new RecoveryRules(null, planned, ChosenBranch.none()),
                bench.origin().branchPoints(name.timeline()));
    }

    private Answer fetch(WalSegmentName name) {
        return await(bench.fetcher().fetch(request(name, null)));
    }

    /** Checks that the delivered file has so many bytes of the segment and zeros behind them, and removes it. */
    private void requireDelivered(int bytes) throws IOException {
        assertThat(bench.fetched()).isEqualTo(Arrays.copyOf(Arrays.copyOf(segment, bytes), segment.length));
        Files.delete(bench.data.resolve("pg_wal/RECOVERYXLOG"));
    }
}
