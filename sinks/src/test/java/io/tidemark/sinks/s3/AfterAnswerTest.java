package io.tidemark.sinks.s3;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

final class AfterAnswerTest {
    @Test
    void answerThatComesAfterTheSchedulerHasEnded_stillCompletesItsRequest() {
        EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        Scheduler ended = Schedulers.newSingle("ended");
        ended.dispose();
        CompletableFuture<String> request = new CompletableFuture<>();
        try {
            loops.execute(() -> new AfterAnswer(loops, ended).execute(() -> request.complete("answer")));

            assertThat(request).succeedsWithin(Duration.ofSeconds(10));
        } finally {
            loops.shutdownGracefully(0, 5, TimeUnit.SECONDS).syncUninterruptibly();
        }
    }
}
