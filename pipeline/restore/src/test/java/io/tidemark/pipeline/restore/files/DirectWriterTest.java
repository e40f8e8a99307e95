package io.tidemark.pipeline.restore.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DirectWriterTest {
    private static final Path NAME = Path.of("16384");
    private static final int LARGE = 256 << 10;

    @TempDir
    private Path directory;

    private SecureDirectoryStream<Path> parent;

    @BeforeEach
    @SuppressWarnings("StreamResourceLeak") // closed by close()
    void open() throws IOException {
        Files.createFile(directory.resolve(NAME));
        parent = (SecureDirectoryStream<Path>) Files.newDirectoryStream(directory);
    }

    @AfterEach
    void close() throws IOException {
        parent.close();
    }

    private static ByteBuffer filled(int length) {
        byte[] bytes = new byte[length];
        new Random(length).nextBytes(bytes);
        return ChunkMemory.outsideHeap().take(length).put(bytes).flip();
    }

    /**
     * Some file systems, such as an old tmpfs, do not support this and leave all bytes to the caller. The test is for the
     * others.
     */
    @Test
    void bytesThatAreReportedAsWritten_areInTheFile() throws IOException {
        ByteBuffer bytes = filled(LARGE);
        long written;
        try (DirectWriter file = new DirectWriter(parent, NAME)) {
            written = file.write(bytes.duplicate(), LARGE) - LARGE;
        }

        byte[] found = Files.readAllBytes(directory.resolve(NAME));
        assertThat(written).isIn(0L, (long) LARGE);
        assertThat(found).hasSize(written == 0 ? 0 : 2 * LARGE);
        assertThat(ByteBuffer.wrap(found, found.length - (int) written, (int) written))
                .isEqualTo(bytes.limit((int) written));
    }

    @Test
    void smallOddAndMisplacedParts_areLeftToTheCaller() throws IOException {
        try (DirectWriter file = new DirectWriter(parent, NAME)) {
            assertThat(file.write(filled(8192), 0)).isZero();
            assertThat(file.write(filled(LARGE + 100), 0)).isZero();
            assertThat(file.write(filled(LARGE), 512)).isEqualTo(512);
            assertThat(file.write(ByteBuffer.allocate(LARGE), 0)).isZero();
            assertThat(file.write(filled(LARGE + 512).position(512), 0)).isZero();
        }
        assertThat(directory.resolve(NAME)).isEmptyFile();
    }

    @Test
    void fileThatCannotBeOpenedForDirectWriting_isLeftToTheCaller() throws IOException {
        try (DirectWriter file = new DirectWriter(parent, Path.of("missing"))) {
            assertThat(file.write(filled(LARGE), 0)).isZero();
            assertThat(file.write(filled(LARGE), LARGE)).isEqualTo(LARGE);
        }
    }
}
