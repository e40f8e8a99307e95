package io.tidemark.sinks.s3;

import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.regions.providers.AwsProfileRegionProvider;
import software.amazon.awssdk.regions.providers.AwsRegionProviderChain;
import software.amazon.awssdk.regions.providers.SystemSettingsRegionProvider;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * The region for which requests are signed, if the settings have an endpoint but no region. We begin with {@code us-east-1}, which stores
 * without regions expect, because {@code AWS_REGION} may be meant for another program. If the store refuses that, we take the region that its
 * answer names, or else that of the environment or the profile. After the first success the region stays.
 */
final class SigningRegion {

    static final String USUAL = "us-east-1";

    static final String NAME = "[\\w.-]{1,63}";

    private static final String[] REFUSALS = {
        "AuthorizationHeaderMalformed",
        "InvalidRegion",
        "InvalidRegionName",
        "PermanentRedirect",
        "SignatureDoesNotMatch"
    };

    /** Null if the SDK's client has the region. */
    private final AtomicReference<@Nullable String> current;

    private volatile boolean isSettled;

    SigningRegion(S3Settings settings) {
        isSettled = settings.region() != null || settings.endpoint() == null;
        current = new AtomicReference<>(isSettled ? null : USUAL);
    }

    /** Returns null if the region is the configured one, or Amazon's default. */
    @Nullable
    String current() {
        return current.get();
    }

    /** Sends a request, and sends it once more if the store has refused it and another region is worth a try. */
    <T> Mono<T> trying(Mono<T> request) {
        return Mono.defer(() -> {
                    String used = current.get();
                    return request.onErrorResume(error -> used != null && isRefusal(error), refusal -> {
                        String other = isSettled ? null : other(refusal);
                        boolean isOurChange = other != null && current.compareAndSet(used, other);
                        if (Objects.equals(used, current.get())) {
                            return Mono.error(refusal);
                        }
                        return request.doOnError(SigningRegion::isRefusal, again -> {
                            if (isOurChange && !isSettled) {
                                current.set(used);
                            }
                        });
                    });
                })
                .doOnNext(answer -> isSettled = true);
    }

    /**
     * Does the same for HEAD, whose refusal has no body and so no reason.
     *
     * @param question any request that goes through {@link #trying}, and whose refusal has a body
     */
    <T> Mono<T> tryingHead(Mono<T> head, Mono<Void> question) {
        return Mono.defer(() -> {
            String used = current.get();
            return isSettled
                    ? head
                    : head.onErrorResume(
                            error -> error.getCause() instanceof S3Exception answer && answer.statusCode() < 404,
                            refusal -> question.onErrorComplete()
                                    .then(Mono.defer(
                                            () -> Objects.equals(used, current.get()) ? Mono.error(refusal) : head)));
        });
    }

    private static boolean isRefusal(Throwable error) {
        return S3Failure.hasCode(error, REFUSALS);
    }

    /** Returns the region that a refusal names, or null. */
    static @Nullable String namedBy(S3Exception answer) {
        AwsErrorDetails details = answer.awsErrorDetails();
        if (details == null) {
            return null;
        }
        // S3Proof has put the element Region of the error's XML there.
        if (details.rawResponse() != null
                && details.rawResponse().asUtf8String().matches(NAME)) {
            return details.rawResponse().asUtf8String();
        }
        return details.sdkHttpResponse() == null
                ? null
                : details.sdkHttpResponse()
                        .firstMatchingHeader("x-amz-bucket-region")
                        .filter(region -> region.matches(NAME))
                        .orElse(null);
    }

    /** Blocks while it reads the profile. The instance's metadata is not asked: its region says nothing about another store. */
    private static @Nullable String other(Throwable refusal) {
        String named = refusal.getCause() instanceof S3Exception answer ? namedBy(answer) : null;
        if (named != null) {
            return named;
        }
        try {
            return new AwsRegionProviderChain(new SystemSettingsRegionProvider(), new AwsProfileRegionProvider())
                    .getRegion()
                    .id();
        } catch (SdkClientException none) {
            return null;
        }
    }
}
