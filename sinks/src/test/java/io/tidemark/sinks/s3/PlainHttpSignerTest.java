package io.tidemark.sinks.s3;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Random;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.http.auth.spi.signer.AsyncSignedRequest;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;

final class PlainHttpSignerTest {
    private final byte[] page = new byte[100_000];

    private AsyncSignedRequest signed(AwsV4HttpSigner signer) {
        return signer.signAsync(request -> request.identity(AwsCredentialsIdentity.create("id", "secret"))
                        .request(SdkHttpRequest.builder()
                                .method(SdkHttpMethod.PUT)
                                .uri(URI.create("http://127.0.0.1:1/bucket/key"))
                                .build())
                        .payload(Flux.just(
                                ByteBuffer.wrap(page).asReadOnlyBuffer(),
                                ByteBuffer.wrap(page, 0, 7).asReadOnlyBuffer()))
                        .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, "s3")
                        .putProperty(AwsV4HttpSigner.REGION_NAME, "us-east-1")
                        .putProperty(AwsV4HttpSigner.SIGNING_CLOCK, Clock.fixed(Instant.EPOCH, ZoneOffset.UTC)))
                .join();
    }

    @Test
    void signature_isThatOfTheSdk_andTheBodyIsNoCopy() {
        new Random(1).nextBytes(page);
        AsyncSignedRequest ours = signed(new PlainHttpSigner(() -> null));
        assertThat(ours.request().headers())
                .isEqualTo(signed(AwsV4HttpSigner.create()).request().headers());

        page[0]++;

        assertThat(Flux.from(ours.payload().orElseThrow()).blockFirst()).isEqualTo(ByteBuffer.wrap(page));
    }
}
