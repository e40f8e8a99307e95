package io.tidemark.sinks.s3;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.sinks.ObjectMissing;
import io.tidemark.sinks.upload.PartMemory;
import io.tidemark.sinks.upload.PartPlan;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.test.StepVerifier;
import reactor.util.context.Context;
import reactor.util.retry.Retry;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;

/** The store's refusal may arrive just as its request is cancelled. */
final class LateAnswerTest {
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

    @AfterEach
    void endTimer() {
        timer.shutdownNow();
    }

    @Test
    void refusalThatOvertakesTheCancellation_isNotDroppedAsAnExceptionOfTheSdk() {
        CompletableFuture<String> sent = new CompletableFuture<>() {
            @Override
            public boolean cancel(boolean interrupt) {
                completeExceptionally(noSuchKey());
                return false;
            }
        };
        List<Throwable> dropped = new ArrayList<>();

        call(sent)
                .contextWrite(Context.of("reactor.onErrorDropped.local", (Consumer<Throwable>) dropped::add))
                .subscribe()
                .dispose();

        assertThat(sent).as("the cancellation has reached the request").isDone();
        assertThat(dropped).allMatch(ObjectMissing.class::isInstance);
    }

    @Test
    void refusalInTime_isTranslated() {
        StepVerifier.create(call(CompletableFuture.failedFuture(noSuchKey()))).verifyError(ObjectMissing.class);
    }

    private static CompletionException noSuchKey() {
        return new CompletionException(NoSuchKeyException.builder()
                .statusCode(404)
                .awsErrorDetails(
                        AwsErrorDetails.builder().errorCode("NoSuchKey").build())
                .build());
    }

    private Mono<String> call(CompletableFuture<String> sent) {
        S3Settings settings = new S3Settings(
                "bucket",
                "p/",
                "eu-west-3",
                null,
                S3Settings.Addressing.PATH,
                null,
                WriteOptions.PLAIN,
                S3Settings.Payer.OWNER,
                PartPlan.LEAST_PART);
        S3Connection.Tools tools = new S3Connection.Tools(
                new PartMemory(PartPlan.GREATEST_PART),
                Schedulers.immediate(),
                () -> Retry.max(0),
                Clock.systemUTC(),
                file -> List.of(),
                name -> false,
                null,
                null);
        CredentialSource credentials = new CredentialSource(
                new S3Credentials.Given("a test", () -> new S3Credentials.KeyPair("AKIATEST", "secret")), null);
        S3Failure failure = new S3Failure(settings, credentials, new SigningRegion(settings), tools.clock(), null);
        return new S3Requests(new UnusedClient(), settings, "p/", failure, tools, timer)
                .call(new S3Failure.Request("s3:GetObject", "s3://bucket/p/key"), () -> sent);
    }

    private static final class UnusedClient implements S3AsyncClient {
        @Override
        public String serviceName() {
            return SERVICE_NAME;
        }

        @Override
        public void close() {}
    }
}
