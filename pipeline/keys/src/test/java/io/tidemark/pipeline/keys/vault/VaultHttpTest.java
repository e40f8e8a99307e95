package io.tidemark.pipeline.keys.vault;

import static io.tidemark.pipeline.keys.Await.one;
import static io.tidemark.pipeline.keys.vault.VaultBench.KEY;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.KeysFailed.Reason;
import io.tidemark.pipeline.postgres.wire.EventLoops;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.test.StepVerifier;

/** Servers that do not speak HTTP, send too much, or send nothing. */
final class VaultHttpTest {
    private static final EventLoops LOOPS = EventLoops.open(1);

    private VaultBench bench;

    @BeforeEach
    void open(@TempDir Path directory) {
        bench = new VaultBench(directory, LOOPS);
    }

    @AfterEach
    void close() {
        bench.close();
    }

    @AfterAll
    static void end() {
        LOOPS.close().block();
    }

    @Test
    void fetch_redirect_isNotFollowedAndTheTokenStaysHere() {
        try (ScriptedVault elsewhere = new ScriptedVault()) {
            bench.vault.play((request, raw) -> ("HTTP/1.1 307 Temporary Redirect\r\nLocation: http://127.0.0.1:"
                            + elsewhere.port() + "/v1/secret/data/x\r\nContent-Length: 0\r\n\r\n")
                    .getBytes(US_ASCII));

            assertThat(bench.failure(KEY, Reason.UNUSABLE)).hasMessageContaining("is not followed");
            assertThat(elsewhere.connections()).isZero();
        }
    }

    @Test
    void fetch_bodyWithoutAnEnd_isGivenUpAtTheLimit() {
        bench.vault.play((request, raw) -> {
            raw.write("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n".getBytes(US_ASCII));
            byte[] chunk = ("1000\r\n" + "x".repeat(4096) + "\r\n").getBytes(US_ASCII);
            for (int i = 0; i < 1000; i++) {
                raw.write(chunk);
            }
            return new byte[0];
        });

        assertThat(bench.failure(KEY, Reason.UNUSABLE)).hasMessageContaining("longer than 65536 bytes");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SSH-2.0-OpenSSH_9.2\r\n",
                "HTTP/1.1 200 OK\r\nContent-Length: -1\r\n\r\n",
                "HTTP/1.1 200 OK\r\nContent-Length: 1\r\nContent-Length: 2\r\n\r\nxx",
                "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\nzz\r\n"
            })
    void fetch_answerThatIsNotHttp_isUnusable(String answer) {
        bench.vault.play((request, raw) -> answer.getBytes(US_ASCII));

        assertThat(bench.failure(KEY, Reason.UNUSABLE)).hasMessageContaining("HTTP");
    }

    @Test
    void fetch_headersWithoutAnEnd_areGivenUpAtTheLimit() {
        bench.vault.play((request, raw) ->
                ("HTTP/1.1 200 OK\r\n" + ("X-Y: " + "z".repeat(2000) + "\r\n").repeat(20) + "\r\n").getBytes(US_ASCII));

        bench.failure(KEY, Reason.UNUSABLE);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "HTTP/1.1 2", "HTTP/1.1 200 OK\r\nContent-Length: 50\r\n\r\n{\"data\":{\"data\":{\"key\""})
    void fetch_connectionThatEndsInTheAnswer_isNotAbsence(String answer) {
        bench.vault.play((request, raw) -> answer.getBytes(US_ASCII));

        bench.failure(KEY, Reason.UNREACHABLE);
    }

    @Test
    void fetch_serverThatDoesNotAnswer_endsByTheDeadline() {
        bench.vault.play((request, raw) -> {
            VaultBench.await(bench.end);
            return new byte[0];
        });

        assertThat(lateFailure()).hasMessageContaining("no answer within 300 ms");
    }

    @Test
    void fetch_serverThatNeverComesToAnEnd_endsByTheSameDeadline() {
        bench.vault.play((request, raw) -> interimAnswers(raw));

        assertThat(lateFailure()).hasMessageContaining("no answer within 300 ms");
    }

    @Test
    void fetch_interimAnswer_isPassedOver() {
        bench.vault.play((request, raw) -> {
            raw.write("HTTP/1.1 100 Continue\r\n\r\n".getBytes(US_ASCII));
            return null;
        });

        one(bench.provider().fetch(KEY)).close();
    }

    @Test
    void fetch_cancelled_closesTheConnection() {
        CountDownLatch asked = new CountDownLatch(1);
        CountDownLatch closed = new CountDownLatch(1);
        bench.vault.play((request, raw) -> {
            asked.countDown();
            try {
                return interimAnswers(raw);
            } catch (IOException gone) {
                closed.countDown();
                throw gone;
            }
        });

        StepVerifier.create(bench.provider().fetch(KEY))
                .then(() -> VaultBench.await(asked))
                .thenCancel()
                .verify();

        VaultBench.await(closed);
    }

    /** Sends until the client closes the connection. */
    private static byte[] interimAnswers(OutputStream raw) throws IOException {
        while (true) {
            raw.write("HTTP/1.1 100 Continue\r\n\r\n".getBytes(US_ASCII));
        }
    }

    private KeysFailed lateFailure() {
        KeysFailed failure = catchThrowableOfType(
                KeysFailed.class,
                () -> one(bench.provider(Duration.ofMillis(300)).fetch(KEY)));
        assertThat(failure.reason()).isEqualTo(Reason.UNREACHABLE);
        assertThat(failure.isTransient()).isTrue();
        return failure;
    }
}
