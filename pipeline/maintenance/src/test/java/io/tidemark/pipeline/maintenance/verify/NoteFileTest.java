package io.tidemark.pipeline.maintenance.verify;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.pipeline.base.failure.StoreFailed;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Notes come back, from the buffer and from the file. */
final class NoteFileTest {
    @Test
    void lists_thatAreLargerThanTheBuffer_comeBack_andLeaveNoFile(@TempDir Path directory) {
        Random random = new Random(36);
        long[] lists = {NoteFile.EMPTY, NoteFile.EMPTY, NoteFile.EMPTY};
        List<List<Integer>> expected = List.of(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        try (NoteFile notes = new NoteFile(directory, 100)) {
            for (int note = 0; note < 1000; note++) {
                int list = random.nextInt(3);
                lists[list] = notes.add(
                        lists[list], ByteBuffer.allocate(4 + random.nextInt(60)).putInt(0, note));
                expected.get(list).add(0, note);
            }
            for (int list = 0; list < 3; list++) {
                List<Integer> found = new ArrayList<>();
                notes.read(lists[list], block -> found.add(block.getInt()));
                assertThat(found).isEqualTo(expected.get(list));
            }
            assertThat(directory).isEmptyDirectory();
        }
    }

    @Test
    void directoryThatCannotBeWritten_isNamed(@TempDir Path directory) {
        try (NoteFile notes = new NoteFile(directory.resolve("none"), 30)) {
            long list = notes.add(NoteFile.EMPTY, ByteBuffer.allocate(10));

            assertThatThrownBy(() -> notes.add(list, ByteBuffer.allocate(10)))
                    .isInstanceOf(StoreFailed.class)
                    .hasMessageContaining("none");
        }
    }
}
