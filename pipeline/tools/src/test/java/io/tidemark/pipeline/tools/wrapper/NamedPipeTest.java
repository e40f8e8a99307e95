package io.tidemark.pipeline.tools.wrapper;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.NoSuchFileException;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
final class NamedPipeTest {
    /** A cancellation closes the directory on one thread, and with that releases another thread, which removes the pipe's name. */
    @Test
    void nameRemovedWhileTheDirectoryIsClosed_leavesNoDirectory() throws Exception {
        for (int round = 0; round < 300; round++) {
            PrivateDirectory directory = PrivateDirectory.forPipes();
            NamedPipe pipe = NamedPipe.make(directory, "pipe");
            CyclicBarrier start = new CyclicBarrier(2);
            FutureTask<Boolean> removal = new FutureTask<>(() -> {
                start.await();
                try {
                    pipe.removeName();
                    return true;
                } catch (NoSuchFileException closedBefore) {
                    return false;
                }
            });
            new Thread(removal).start();

            start.await();
            directory.close();

            var unused = removal.get();
            assertThat(directory.path()).doesNotExist();
        }
    }
}
