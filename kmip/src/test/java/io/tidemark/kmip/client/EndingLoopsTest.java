package io.tidemark.kmip.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.EventLoopGroup;
import io.tidemark.kmip.testing.TestLoops;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A program closes its client and ends the event loops at once. One loop may end while another still closes a connection. */
final class EndingLoopsTest {
    @TempDir
    private Path directory;

    @Test
    void loopThatEndsWhileItsTimersAreCancelled_leavesNoRequestOpen() throws Exception {
        AtomicBoolean isEnding = new AtomicBoolean();
        // Netty hands a cancelled timer to its loop, which takes it out of its queue.
        EventLoopGroup loops =
                TestLoops.refusing(2, task -> isEnding.get() && task instanceof Future<?> timer && timer.isCancelled());
        try (Lab lab = new Lab(directory)) {
            KmipClient client = new KmipClient(
                    Lab.pool(1, 1).apply(lab.settings()), lab.tls(), loops, lab.tasks, new SplittableRandom(1));
            lab.hasKey(client);
            CountDownLatch asked = lab.holdGets(new CompletableFuture<>());
            CompletableFuture<?> sent = client.ask(lab.get).toFuture();
            assertThat(asked.await(20, TimeUnit.SECONDS)).isTrue();
            CompletableFuture<?> waiting = client.ask(lab.get).toFuture();

            isEnding.set(true);
            client.close();

            assertThat(new CompletableFuture<?>[] {sent, waiting})
                    .allSatisfy(request -> assertThat(request)
                            .failsWithin(Lab.PATIENCE)
                            .withThrowableThat()
                            .havingCause()
                            .withMessageContaining("the client was closed"));
        } finally {
            TestLoops.end(loops);
        }
    }
}
