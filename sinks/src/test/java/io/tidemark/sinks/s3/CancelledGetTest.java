package io.tidemark.sinks.s3;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.tidemark.sinks.ByteRange;
import io.tidemark.sinks.ObjectBody;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.testing.CountingLeakDetector;
import io.tidemark.sinks.testing.s3.ScriptedS3;
import io.tidemark.sinks.upload.PartMemory;
import io.tidemark.sinks.upload.PartPlan;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;
import reactor.test.subscriber.TestSubscriber;
import reactor.util.retry.Retry;

/** A reader may lose interest while the answer is on its way, for example because another repository was faster. */
final class CancelledGetTest {
    private static final ObjectName NAME = ObjectName.of("small");
    private static final String EVENT_LOOP = "aws-java-sdk-NettyEventLoop";
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private volatile Sinks.Empty<Void> answered = Sinks.empty();
    private final AtomicInteger unfinished = new AtomicInteger();

    /** The SDK's event loop hands a task over when an answer has arrived. */
    private final Scheduler files = Schedulers.fromExecutor(task -> {
        unfinished.incrementAndGet();
        if (Thread.currentThread().getName().startsWith(EVENT_LOOP)) {
            var unused = answered.tryEmitEmpty();
        }
        Schedulers.boundedElastic().schedule(() -> {
            try {
                task.run();
            } finally {
                unfinished.decrementAndGet();
            }
        });
    });

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void answerThatNobodyReads_leavesNoBuffer(boolean ofARange) {
        try (ScriptedS3 server = ScriptedS3.playing();
                S3Connection connection = connected(server.endpoint())) {
            S3Store store = connection.store("prod");
            store.putIfAbsent(NAME, ObjectBody.of(new byte[100])).then().block(LIMIT);
            CountingLeakDetector.forgetThoseOfTheSdk();

            // The body does not always arrive together with the head.
            for (int i = 0; i < 20; i++) {
                answered = Sinks.empty();
                (ofARange ? store.get(NAME, new ByteRange(1, 50)) : store.get(NAME))
                        .doOnNext(ByteBuf::release)
                        .takeUntilOther(answered.asMono())
                        .then()
                        .block(LIMIT);
            }

            assertAllReleased();
        }
    }

    @Test
    @Tag("slow")
    void requestsCancelledAtAnyMoment_leaveNoBuffer() {
        try (ScriptedS3 server = ScriptedS3.playing();
                S3Connection connection = connected(server.endpoint())) {
            S3Store store = connection.store("prod");
            store.putIfAbsent(NAME, ObjectBody.of(new byte[100])).then().block(LIMIT);
            CountingLeakDetector.forgetThoseOfTheSdk();
            SplittableRandom moments = new SplittableRandom(1);

            for (int i = 0; i < 200; i++) {
                Disposable reading = Flux.just(NAME, NAME, NAME, ObjectName.of("missing"))
                        .flatMap(name ->
                                store.get(name).doOnNext(ByteBuf::release).onErrorComplete())
                        .subscribe();
                LockSupport.parkNanos(moments.nextLong(Duration.ofMillis(20).toNanos()));
                reading.dispose();
                // A whole read still works. It also keeps the cancelled ones from piling up on a busy machine.
                assertThat(store.get(NAME).doOnNext(ByteBuf::release).count().block(LIMIT))
                        .isPositive();
            }

            assertAllReleased();
        }
    }

    @Test
    @Tag("slow")
    void cancelledRequestThatGetsNoAnswer_closesItsConnection() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"));
                S3Connection connection = connected(URI.create("http://127.0.0.1:" + silent.getLocalPort()))) {
            silent.setSoTimeout((int) LIMIT.toMillis());
            Disposable reading = connection.store("prod").get(NAME).subscribe(ByteBuf::release);
            try (Socket accepted = silent.accept()) {
                // The client closes a connection on which nothing moves only after 30 s.
                accepted.setSoTimeout(20_000);
                assertThat(accepted.getInputStream().read()).isEqualTo('G');

                reading.dispose();

                assertThat(accepted.getInputStream().readAllBytes()).asString().contains("/p/prod/small");
            }
        }
    }

    @Test
    void answerThatIsCancelledAfterItsConnectionWasClosed_logsNothing() throws Exception {
        Set<Thread> others = eventLoops();
        try (NettyWarnings warnings = new NettyWarnings();
                ServerSocket server = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            server.setSoTimeout((int) LIMIT.toMillis());
            S3Connection connection = connected(URI.create("http://127.0.0.1:" + server.getLocalPort()));
            TestSubscriber<ByteBuf> reader =
                    TestSubscriber.builder().initialRequest(0).build();
            connection.store("prod").get(NAME).subscribe(reader);
            try (Socket accepted = server.accept()) {
                accepted.setSoTimeout((int) LIMIT.toMillis());
                assertThat(accepted.getInputStream().read()).isEqualTo('G');
                accepted.getOutputStream().write("HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\nbody".getBytes(US_ASCII));
                answered.asMono().block(LIMIT);
                awaitThat("the reader has subscribed to the body", () -> unfinished.get() == 0);

                connection.close();
                assertThat(accepted.getInputStream().readAllBytes()).asString().contains("/p/prod/small");
                reader.cancel();
            }

            for (Thread loop : eventLoops()) {
                if (!others.contains(loop)) {
                    loop.join(LIMIT.toMillis());
                }
            }
            assertThat(warnings.exceptions()).isEmpty();
        }
    }

    private static Set<Thread> eventLoops() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith(EVENT_LOOP))
                .collect(Collectors.toSet());
    }

    private static void assertAllReleased() {
        awaitThat("the SDK has released what it has received", () -> !CountingLeakDetector.anyOpenInTheSdk());
    }

    private static void awaitThat(String what, BooleanSupplier condition) {
        assertThat(Flux.interval(Duration.ofMillis(10))
                        .onBackpressureDrop()
                        .take(LIMIT)
                        .any(tick -> condition.getAsBoolean())
                        .block())
                .as(what)
                .isTrue();
    }

    private S3Connection connected(URI endpoint) {
        return S3Connection.open(
                new S3Settings(
                        ScriptedS3.BUCKET,
                        "p/",
                        "eu-west-3",
                        endpoint,
                        S3Settings.Addressing.PATH,
                        null,
                        WriteOptions.PLAIN,
                        S3Settings.Payer.OWNER,
                        PartPlan.LEAST_PART),
                new S3Credentials.Given("a test", () -> new S3Credentials.KeyPair("AKIATEST", "secret")),
                new S3Connection.Tools(
                        new PartMemory(PartPlan.GREATEST_PART),
                        files,
                        () -> Retry.max(0),
                        Clock.systemUTC(),
                        file -> List.of(),
                        name -> false,
                        null,
                        null));
    }
}
