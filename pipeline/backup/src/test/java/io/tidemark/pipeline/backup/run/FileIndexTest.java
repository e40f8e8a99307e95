package io.tidemark.pipeline.backup.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.repository.catalog.manifest.ChunkReference;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.scheduler.Schedulers;

final class FileIndexTest {
    private static final int FILES = 20_000;

    @TempDir
    Path directory;

    private static FileIndex.Entry entry(int i) {
        return new FileIndex.Entry(new ChunkReference(1 + i % 7, 100L * i, 50, 60), -i, i, i % 3);
    }

    private static FileIndex filled(IndexRoom room) {
        FileIndex index = new FileIndex();
        for (int i = 0; i < FILES; i++) {
            index.put(FileIndex.hash(FilePath.of("base/5/" + i)), entry(i), room);
        }
        return index;
    }

    @Test
    void index_thatOutgrowsTheHeap_findsEveryFile_andLeavesNoFileBehind() {
        FileIndex index = filled(new IndexRoom(200_000, directory, Schedulers.immediate()));

        for (int i = 0; i < FILES; i++) {
            assertThat(index.find(FilePath.of("base/5/" + i))).isEqualTo(entry(i));
        }
        assertThat(index.find(FilePath.of("base/6/1"))).isNull();
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void index_neverTakesMoreOfTheHeapThanItMay() {
        assertThatThrownBy(() -> filled(new IndexRoom(200_000, directory.resolve("missing"), Schedulers.immediate())))
                .isInstanceOf(StoreFailed.class);
    }
}
