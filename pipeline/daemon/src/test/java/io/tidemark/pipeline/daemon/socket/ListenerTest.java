package io.tidemark.pipeline.daemon.socket;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.daemon.protocol.Call;
import io.tidemark.pipeline.daemon.protocol.CallFormat;
import io.tidemark.pipeline.daemon.protocol.CallHandler;
import io.tidemark.pipeline.daemon.protocol.CallOutcome;
import io.tidemark.pipeline.daemon.protocol.SocketPlace;
import io.tidemark.sinks.testing.ManualTimer;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/** Uses real sockets. Seconds pass when the test says so. */
@Timeout(60)
final class ListenerTest {
    private static final Path ROOT = Path.of("/");

    private final ManualTimer timer = new ManualTimer();
    private final Scheduler calls = Schedulers.newBoundedElastic(8, 1000, "test-calls", 60, true);
    private final List<SocketChannel> open = new ArrayList<>();
    private final CountDownLatch begun = new CountDownLatch(1);
    private final CountDownLatch cancelled = new CountDownLatch(1);

    @TempDir
    Path directory;

    private SocketPlace place;
    private Listener listener;

    /** Does what the first argument of the call says. */
    private final CallHandler handler = (call, told) -> switch (call.arguments().get(0)) {
        case "archive-push" -> {
            told.say("one\ntwo");
            told.print("three");
            yield Mono.just(new CallOutcome.Ended(4));
        }
        case "hang" ->
            Mono.<CallOutcome>never().doOnSubscribe(s -> begun.countDown()).doOnCancel(cancelled::countDown);
        case "fail" -> throw new IllegalStateException("broken\nbadly");
        case "talk" -> {
            told.print("x".repeat(900_000));
            told.print("x".repeat(900_000));
            yield Mono.<CallOutcome>never().doOnCancel(cancelled::countDown);
        }
        default -> Mono.empty();
    };

    @BeforeEach
    void listen() {
        place = new SocketPlace(directory.resolve("d"));
        place.make();
        listener = Listener.open(place, handler, calls, timer);
    }

    @AfterEach
    void close() throws IOException {
        listener.end("the test is over");
        listener.ended().block(Duration.ofSeconds(30));
        for (SocketChannel channel : open) {
            channel.close();
        }
        calls.dispose();
    }

    private SocketChannel connect() throws IOException {
        SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
        channel.connect(UnixDomainSocketAddress.of(place.socket()));
        open.add(channel);
        return channel;
    }

    private SocketChannel ask(String... arguments) throws IOException {
        return ask(connect(), arguments);
    }

    private static SocketChannel ask(SocketChannel channel, String... arguments) throws IOException {
        channel.write(CallFormat.write(new Call(ROOT, ROOT, new Call.Place(1, 2), 3, List.of(arguments), Map.of())));
        channel.shutdownOutput();
        return channel;
    }

    private static List<String> answer(SocketChannel channel) throws IOException {
        return new String(Channels.newInputStream(channel).readAllBytes(), StandardCharsets.UTF_8)
                .lines()
                .toList();
    }

    /** Lets time pass until the call is done. The listener sees each second on its own thread. */
    private void untilDone(CountDownLatch done) throws InterruptedException {
        while (!done.await(1, TimeUnit.MILLISECONDS)) {
            timer.advanceTimeBy(Duration.ofSeconds(1));
        }
    }

    @Test
    void call_isAnsweredInLinesWithTheCodeLast() throws IOException {
        assertThat(answer(ask("archive-push"))).containsExactly("wait", "say one", "say two", "print three", "end 4");
    }

    @Test
    void workThatFails_orHasNoAnswer_isLeftToTheCommand() throws IOException {
        assertThat(answer(ask("fail"))).containsExactly("wait", "no the daemon failed: broken badly");
        assertThat(answer(ask("else"))).containsExactly("wait", "no the daemon has no answer");
    }

    @Test
    void garbage_isRefused() throws IOException {
        SocketChannel channel = connect();
        channel.write(ByteBuffer.wrap("GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII)));
        channel.shutdownOutput();
        assertThat(answer(channel)).singleElement().asString().startsWith("no the call ends");
    }

    @Test
    void callThatIsTooLong_isRefusedBeforeItsEnd() throws IOException {
        SocketChannel channel = connect();
        ByteBuffer bytes = ByteBuffer.allocate(2 << 20);
        int written = 0;
        try {
            while (bytes.hasRemaining()) {
                written += channel.write(bytes);
            }
        } catch (IOException closed) {
            assertThat(written).isGreaterThanOrEqualTo(1 << 20);
        }
        assertThat(answer(channel)).containsExactly("no the call is longer than 1048576 bytes");
    }

    @Test
    void silentCaller_isToldNoAfterAWhile_andKeepsNobodyWaiting() throws Exception {
        SocketChannel silent = connect();
        assertThat(answer(ask("archive-push"))).endsWith("end 4");
        CountDownLatch answered = new CountDownLatch(1);
        List<String> lines = new ArrayList<>();
        Thread reader = new Thread(() -> {
            try {
                lines.addAll(answer(silent));
            } catch (IOException e) {
                lines.add(e.toString());
            }
            answered.countDown();
        });
        reader.start();
        untilDone(answered);
        assertThat(lines).containsExactly("no the call was not complete after 5 s");
    }

    @Test
    void ticksThatComeAtOnceAfterAPause_sendNoCallerAway() throws IOException {
        List<Runnable> ticks = new ArrayList<>();
        listener.end("the test needs another timer");
        listener.ended().block(Duration.ofSeconds(30));
        listener = Listener.open(place, handler, calls, new Scheduler() {
            @Override
            public Disposable schedulePeriodically(Runnable tick, long delay, long period, TimeUnit unit) {
                ticks.add(tick);
                return Disposables.single();
            }

            @Override
            public long now(TimeUnit unit) {
                return timer.now(unit);
            }

            @Override
            public Disposable schedule(Runnable task) {
                return timer.schedule(task);
            }

            @Override
            public Worker createWorker() {
                return timer.createWorker();
            }
        });
        SocketChannel early = connect();
        // The answer to a later call shows that the listener has done all that came before.
        answer(ask("archive-push"));

        timer.advanceTimeBy(Duration.ofMinutes(1));
        for (int i = 0; i < 60; i++) {
            ticks.forEach(Runnable::run);
        }
        answer(ask("archive-push"));

        assertThat(answer(ask(early, "archive-push"))).endsWith("end 4");
    }

    @Test
    void callerWhoGoes_cancelsHisCall() throws Exception {
        SocketChannel channel = ask("hang");
        begun.await();
        channel.close();
        untilDone(cancelled);
    }

    @Test
    void callerWhoDoesNotRead_isLeftAloneAfterAWhile() throws Exception {
        ask("talk");
        untilDone(cancelled);
    }

    @Test
    void callsUnderWay_areHandedBackWhenTheDaemonEnds() throws Exception {
        SocketChannel channel = ask("hang");
        begun.await();
        listener.end("the daemon ends");
        assertThat(answer(channel)).startsWith("wait").endsWith("no the daemon ends");
        cancelled.await();
        listener.ended().block(Duration.ofSeconds(30));
        assertThat(place.socket()).doesNotExist();
    }

    @Test
    void callsAboveTheLimit_areHandedBackAtOnce() throws Exception {
        for (int i = 0; i < Listener.MOST_CALLERS; i++) {
            connect();
        }
        assertThat(answer(connect())).containsExactly("no 128 calls are being answered already");
        open.get(0).close();
        open.get(1).close();
        assertThat(answer(ask("archive-push"))).endsWith("end 4");
    }

    @Test
    void socket_isItsOwnersAlone_andReplacesOneThatWasLeft() throws IOException {
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(place.socket())))
                .isEqualTo("rw-------");
        Listener next = Listener.open(place, handler, calls, timer);
        assertThat(answer(ask("archive-push"))).endsWith("end 4");
        listener.end("replaced");
        listener.ended().block(Duration.ofSeconds(30));
        assertThat(place.socket()).as("the other one's socket").exists();
        next.end("the test is over");
        next.ended().block(Duration.ofSeconds(30));
        assertThat(place.socket()).doesNotExist();
    }
}
