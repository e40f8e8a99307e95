package io.tidemark.pipeline.base.host.lock;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LockFileTest {
    @TempDir
    Path directory;

    /** The kernel is asked, because Java does not notice that it has lost a lock. */
    private static long locksOn(Path file) throws IOException {
        String inode = ":" + Files.getAttribute(file, "unix:ino") + " ";
        String process = " " + ProcessHandle.current().pid() + " ";
        return Files.readAllLines(Path.of("/proc/locks")).stream()
                .filter(line -> line.contains(process) && line.contains(inode))
                .count();
    }

    @Test
    void ownLock_survivesEachLookAndEachTry_alsoUnderAnotherName() throws IOException {
        Path file = directory.resolve("lock");
        Path linked =
                Files.createSymbolicLink(directory.resolve("link"), directory).resolve("lock");

        try (LockFile lock = LockFile.take(file).orElseThrow()) {
            lock.write("process 1");

            for (Path name : new Path[] {file, linked}) {
                assertThat(LockFile.holder(name)).contains("process 1");
                assertThat(LockFile.take(name)).isEmpty();
                assertThat(locksOn(file)).isOne();
            }
        }

        assertThat(locksOn(file)).isZero();
        assertThat(LockFile.holder(file)).isEmpty();
    }

    @Test
    void nextHolder_getsTheTextOfTheLastOne_andReplacesAllOfIt() throws IOException {
        Path file = Files.writeString(directory.resolve("lock"), "a long text");

        try (LockFile lock = LockFile.take(file).orElseThrow()) {
            assertThat(lock.text()).isEqualTo("a long text");
            lock.write("short");
        }

        assertThat(file).hasContent("short");
    }

    @Test
    void look_createsNoFile() throws IOException {
        assertThat(LockFile.holder(directory.resolve("lock"))).isEmpty();
        assertThat(directory).isEmptyDirectory();
    }
}
