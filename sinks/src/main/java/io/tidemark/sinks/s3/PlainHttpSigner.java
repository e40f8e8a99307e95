package io.tidemark.sinks.s3;

import io.netty.buffer.ByteBufInputStream;
import io.netty.buffer.Unpooled;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.scheme.AwsV4AuthScheme;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.http.auth.spi.signer.AsyncSignRequest;
import software.amazon.awssdk.http.auth.spi.signer.AsyncSignedRequest;
import software.amazon.awssdk.http.auth.spi.signer.SignRequest;
import software.amazon.awssdk.http.auth.spi.signer.SignedRequest;
import software.amazon.awssdk.http.auth.spi.signer.SignerProperty;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;
import software.amazon.awssdk.identity.spi.IdentityProvider;
import software.amazon.awssdk.identity.spi.IdentityProviders;

/**
 * Signs requests without copying their bodies. Without TLS, the signature covers the body. The SDK's asynchronous signer copies
 * the whole body for that, which doubles the memory of each {@link Part}. Its synchronous signer only reads it, so this class
 * uses that one. All our bodies are in memory already, and do not change during a request.
 */
final class PlainHttpSigner implements AwsV4AuthScheme, AwsV4HttpSigner {
    private final AwsV4AuthScheme usual = AwsV4AuthScheme.create();
    private final Supplier<@Nullable String> region;

    /** @param region returns the region to sign for, or null for that of the client */
    PlainHttpSigner(Supplier<@Nullable String> region) {
        this.region = region;
    }

    @Override
    public String schemeId() {
        return usual.schemeId();
    }

    @Override
    public IdentityProvider<AwsCredentialsIdentity> identityProvider(IdentityProviders providers) {
        return usual.identityProvider(providers);
    }

    @Override
    public AwsV4HttpSigner signer() {
        return this;
    }

    @Override
    public SignedRequest sign(SignRequest<? extends AwsCredentialsIdentity> request) {
        // The SDK calls this method for requests without a body.
        String other = region.get();
        return usual.signer()
                .sign(
                        other == null
                                ? request
                                : request.toBuilder()
                                        .putProperty(REGION_NAME, other)
                                        .build());
    }

    @Override
    public CompletableFuture<AsyncSignedRequest> signAsync(AsyncSignRequest<? extends AwsCredentialsIdentity> request) {
        String other = region.get();
        return signed(
                other == null
                        ? request
                        : request.toBuilder().putProperty(REGION_NAME, other).build());
    }

    private CompletableFuture<AsyncSignedRequest> signed(AsyncSignRequest<? extends AwsCredentialsIdentity> request) {
        Publisher<ByteBuffer> body = request.payload().orElse(null);
        if (body == null || request.request().protocol().equals("https")) {
            return usual.signer().signAsync(request);
        }
        CompletableFuture<AsyncSignedRequest> signed = new CompletableFuture<>();
        var unused = Flux.from(body)
                .collectList()
                .map(buffers -> AsyncSignedRequest.builder()
                        .request(usual.signer()
                                .sign(new InMemory(request, buffers))
                                .request())
                        .payload(Flux.fromIterable(buffers).map(ByteBuffer::duplicate))
                        .build())
                .subscribe(signed::complete, signed::completeExceptionally);
        return signed;
    }

    /** The same request for the synchronous signer. The SDK has no way to copy the properties into its own class. */
    private record InMemory(AsyncSignRequest<? extends AwsCredentialsIdentity> original, List<ByteBuffer> buffers)
            implements SignRequest<AwsCredentialsIdentity> {
        @Override
        public SdkHttpRequest request() {
            return original.request();
        }

        @Override
        public Optional<ContentStreamProvider> payload() {
            return Optional.of(() -> new SequenceInputStream(Collections.enumeration(buffers.stream()
                    .map(buffer -> new ByteBufInputStream(Unpooled.wrappedBuffer(buffer.duplicate())))
                    .toList())));
        }

        @Override
        public AwsCredentialsIdentity identity() {
            return original.identity();
        }

        @Override
        public <T> T property(SignerProperty<T> property) {
            return original.property(property);
        }

        @Override
        public Builder<AwsCredentialsIdentity> toBuilder() {
            throw new UnsupportedOperationException("a signer does not change its request");
        }
    }
}
