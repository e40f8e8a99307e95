package io.tidemark.kmip.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.concurrent.Ticker;
import io.tidemark.kmip.KmipException;
import io.tidemark.kmip.KmipException.Attempt;
import io.tidemark.kmip.KmipException.Kind;
import io.tidemark.kmip.message.Operation;
import io.tidemark.kmip.message.ProtocolVersion;
import io.tidemark.kmip.message.RequestPayload;
import io.tidemark.kmip.testing.ByteStrings;
import io.tidemark.kmip.testing.Pki;
import io.tidemark.kmip.tls.KmipTls;
import io.tidemark.kmip.tls.TlsFiles;
import io.tidemark.kmip.tls.TlsOptions;
import io.tidemark.kmip.ttlv.Structure;
import io.tidemark.kmip.ttlv.Tag;
import io.tidemark.kmip.ttlv.TtlvWriter;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.Disposable;

/** The end of one request must not affect other requests on the same connection. */
final class ConnectionTest {
    private static final KmipSettings SETTINGS =
            KmipSettings.of(List.of(new KmipHost("kms", 5696))).withRequestTimeout(Duration.ofSeconds(30));

    @TempDir
    private Path directory;

    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final List<Object> told = new ArrayList<>();
    private Connection connection;
    private int freed;

    /** A request of any operation, with the given code to read the answer. */
    private record Asking(Operation operation, Runnable reading) implements RequestPayload<String> {
        @Override
        public Structure payload(ProtocolVersion version) {
            return Structure.of(Tag.REQUEST_PAYLOAD).build();
        }

        @Override
        public String read(Structure payload, ProtocolVersion version) {
            reading.run();
            return "answered";
        }
    }

    @BeforeEach
    void open() {
        TlsFiles files = TlsFiles.trusting(Pki.in(directory).file("ca.crt"));
        connection = new Connection(KmipTls.read(files, TlsOptions.STANDARD), SETTINGS, new Connection.Owner() {
            @Override
            public void freed(Connection one) {
                freed++;
            }

            @Override
            public void ended(Connection one) {}
        });
        channel.freezeTime();
        channel.pipeline().addLast(connection);
    }

    @AfterEach
    void close() {
        channel.finishAndReleaseAll();
    }

    private Ticker ticker() {
        return channel.eventLoop().ticker();
    }

    private void ask(Operation operation, Duration deadline) {
        ask(new Asking(operation, () -> {}), deadline);
    }

    private void ask(Asking payload, Duration deadline) {
        Attempt attempt = new Attempt(payload.operation().toString(), "kms:5696");
        Disposable unused = Exchange.of(
                        new Exchange.Question<>(
                                payload, ProtocolVersion.V1_4, attempt, Deadline.in(deadline, ticker())),
                        connection)
                .subscribe(told::add, failure -> told.add(((NoAnswer) failure).failure()));
    }

    private void pass(Duration time) {
        channel.advanceTimeBy(time.toNanos(), TimeUnit.NANOSECONDS);
        channel.runScheduledPendingTasks();
    }

    private static ByteBuf answer(long id, Operation operation) {
        byte[] number = ByteBuffer.allocate(8).putLong(id).array();
        Structure message = Structure.of(Tag.RESPONSE_MESSAGE)
                .add(Structure.of(Tag.RESPONSE_HEADER)
                        .add(ProtocolVersion.V1_4.item())
                        .integer(Tag.BATCH_COUNT, 1)
                        .build())
                .add(Structure.of(Tag.BATCH_ITEM)
                        .enumeration(Tag.OPERATION, operation.code())
                        .add(ByteStrings.copyOf(Tag.UNIQUE_BATCH_ITEM_ID, number))
                        .enumeration(Tag.RESULT_STATUS, 0)
                        .add(Structure.of(Tag.RESPONSE_PAYLOAD).build())
                        .build())
                .build();
        return TtlvWriter.write(message, UnpooledByteBufAllocator.DEFAULT);
    }

    private void answers(Operation... operations) {
        ByteBuf all = Unpooled.buffer();
        for (int i = 0; i < operations.length; i++) {
            ByteBuf one = answer(i + 1L, operations[i]);
            all.writeBytes(one);
            one.release();
        }
        channel.writeInbound(all);
    }

    private static Kind kind(Object failure) {
        return ((KmipException) failure).kind();
    }

    @Test
    void anUnexpectedException_failsOnlyItsOwnRequest() {
        ask(Operation.GET, Duration.ofSeconds(60));
        ask(
                new Asking(Operation.LOCATE, () -> {
                    throw new ArithmeticException("nobody thought of this");
                }),
                Duration.ofSeconds(60));

        answers(Operation.GET, Operation.LOCATE);

        assertThat(told).hasSize(2).contains("answered");
        assertThat(told)
                .filteredOn(KmipException.class::isInstance)
                .singleElement()
                .satisfies(failure -> assertThat(kind(failure)).isEqualTo(Kind.PROTOCOL_VIOLATION));
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void aRequestWhoseDeadlineHasPassed_isNotSent_andTheConnectionGoesOn() {
        ask(Operation.GET, Duration.ofSeconds(60));
        channel.releaseOutbound();

        ask(Operation.LOCATE, Duration.ZERO);
        pass(Duration.ofMillis(1));

        assertThat(channel.outboundMessages()).isEmpty();
        assertThat(told)
                .singleElement()
                .satisfies(failure -> assertThat(kind(failure)).isEqualTo(Kind.TIMED_OUT));
        assertThat(freed).isEqualTo(1);
        answers(Operation.GET);
        assertThat(told).hasSize(2).contains("answered");
    }

    @Test
    void aCallerWithAShortDeadline_leavesTheConnectionToOtherRequests() {
        ask(Operation.GET, Duration.ofSeconds(1));
        ask(Operation.LOCATE, Duration.ofSeconds(20));

        pass(Duration.ofSeconds(2));

        assertThat(told)
                .singleElement()
                .satisfies(failure -> assertThat(kind(failure)).isEqualTo(Kind.TIMED_OUT));
        answers(Operation.GET, Operation.LOCATE);
        assertThat(told).hasSize(2).contains("answered");
        assertThat(channel.isOpen()).isTrue();
    }

    @Test
    void aServerThatIsSilentForTooLong_failsAllRequestsOfTheConnection() {
        ask(Operation.GET, Duration.ofSeconds(1));
        pass(Duration.ofMillis(500));
        ask(Operation.LOCATE, Duration.ofSeconds(40));

        pass(Duration.ofSeconds(1));
        pass(Duration.ofSeconds(29));

        assertThat(told).hasSize(2);
        assertThat(kind(told.get(1))).isEqualTo(Kind.UNREACHABLE);
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void aChangeThatWasSentAndGotNoAnswer_isInDoubt() {
        ask(Operation.DESTROY, Duration.ofSeconds(60));
        ask(Operation.GET, Duration.ofSeconds(60));
        ask(Operation.CREATE, Duration.ZERO);

        channel.close().syncUninterruptibly();

        assertThat(told).hasSize(3).allSatisfy(failure -> {
            KmipException lost = (KmipException) failure;
            boolean doubt = lost.operation().equals("Destroy");
            assertThat(lost.isInDoubt()).as(lost.operation()).isEqualTo(doubt);
            assertThat(lost.getMessage().contains("it is not known whether the server carried it out"))
                    .isEqualTo(doubt);
        });
    }
}
