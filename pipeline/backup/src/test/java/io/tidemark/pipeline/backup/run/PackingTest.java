package io.tidemark.pipeline.backup.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.UnpooledByteBufAllocator;
import io.tidemark.pipeline.backup.request.BackupSettings;
import io.tidemark.pipeline.backup.run.SourceEntry.SourceFile;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.stage.Spill;
import io.tidemark.pipeline.repository.stage.tar.TarEntry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** In these tests "a2" is the third chunk of the file a. Each file has four chunks, and "!" marks one as the last. */
class PackingTest {
    private static final int PAGE = 8192;

    @TempDir
    Path directory;

    @Test
    void pack_chunksInOrder_usesOnePack() throws IOException {
        assertThat(pack("a0 a1 a2 a3! b0 b1 b2 b3!")).isOne();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a0 a1 a1 a3!",
                "a0 a2 a1 a3!",
                "a1 a2 a3!",
                "a0 a1 a2!",
                "a0 a1 a2 a3! a3!",
                "a0 a1 a2 b0 b1 b2 b3!",
                "a0 a1 a2 a3! b0"
            })
    void pack_chunkLostOrRepeated_fails(String chunks) {
        assertThatThrownBy(() -> pack(chunks))
                .isInstanceOf(IntegrityFailed.class)
                .hasMessageContaining("nothing was published");
    }

    @Test
    void tally_pieceRepeatedOrLost_fails() {
        Tally repeats = new Tally();
        Tally.Numbered<String> first = repeats.enter("first");
        repeats.enter("second");
        assertThat(repeats.leave(first)).isEqualTo("first");

        assertThatThrownBy(repeats::requireAll).hasMessageContaining("2 pieces were read, and 1 arrived");
        assertThatThrownBy(() -> repeats.leave(first)).hasMessageContaining("piece 0 arrived in place of piece 1");
    }

    private int pack(String chunks) throws IOException {
        Map<Character, FileProgress> files = new HashMap<>();
        try (Spill spill = new Spill(directory, new Random(1));
                Packing packing = new Packing(
                        new BackupLabel("20261224T023000Z-50d1c6"),
                        new BackupSettings(1, 2, 1 << 20, 1, 1 << 20, directory, "test"),
                        Clock.systemUTC(),
                        UnpooledByteBufAllocator.DEFAULT,
                        new EntrySort(spill, 1 << 20),
                        PAGE,
                        new ConcurrentLinkedQueue<>())) {
            for (String chunk : chunks.split(" ", -1)) {
                FileProgress file = files.computeIfAbsent(chunk.charAt(0), PackingTest::file);
                ChunkEnd end = chunk.endsWith("!") ? ChunkEnd.OF_FILE : ChunkEnd.NOT_YET;
                packing.accept(Piece.Chunk.read(file, ChunkSlot.forSmall(PAGE), chunk.charAt(1) - '0', PAGE, end)
                        .with(new Piece.Findings(new Piece.Storing.Zeros(), List.of(), new long[1], List.of())));
            }
            packing.end().forEach(NewPack::release);
            return packing.used().size();
        }
    }

    private static FileProgress file(char name) {
        FileStat stat = FileStat.ofServer(TarEntry.Kind.FILE, 0600, 4 * PAGE, Instant.EPOCH);
        FileProgress file = FileProgress.of(
                new SourceFile(FilePath.of(String.valueOf(name)), stat, null), PAGE, 131_072, FileProgress.Pages.BARE);
        file.ended(new Evidence.Sent(stat.size(), 0));
        return file;
    }
}
