package io.tidemark.sinks.s3;

import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.ObjectMissing;
import io.tidemark.sinks.StoreException;
import io.tidemark.sinks.StoreFull;
import io.tidemark.sinks.StoreUnavailable;
import io.tidemark.sinks.StoreUnsuitable;
import io.tidemark.sinks.answer.UnprovenAnswer;
import io.tidemark.sinks.proxy.HttpProxy;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.time.Clock;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import javax.xml.stream.XMLStreamException;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.core.exception.ApiCallAttemptTimeoutException;
import software.amazon.awssdk.core.exception.ApiCallTimeoutException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * Translates errors of S3 and of the connection to it into {@link StoreException}s. An unknown error becomes {@link
 * StoreUnavailable}. Only {@code NoSuchKey} and {@code NoSuchVersion} mean that an object is missing.
 *
 * <p>Source: Amazon S3 API Reference, "Error responses".
 */
final class S3Failure {
    /**
     * Another writer was storing an object of this name at the same time. The store has not made an object of this put, and the
     * put may be repeated.
     */
    private static final Set<String> CONFLICTS = Set.of("ConditionalRequestConflict", "OperationAborted");

    private static final Set<String> OF_CREDENTIALS = Set.of(
            "ExpiredToken",
            "ExpiredTokenException",
            "TokenRefreshRequired",
            "InvalidToken",
            "InvalidAccessKeyId",
            "SignatureDoesNotMatch");

    private static final int TEMPORARY = 307;
    private static final String UNKNOWN = "unknown";

    private final S3Settings settings;
    private final S3Hints hints;
    private final CredentialSource credentials;
    private final SigningRegion signing;
    private final Clock clock;
    private final @Nullable HttpProxy proxy;

    S3Failure(
            S3Settings settings,
            CredentialSource credentials,
            SigningRegion signing,
            Clock clock,
            @Nullable HttpProxy proxy) {
        this.signing = signing;
        this.proxy = proxy;
        this.settings = settings;
        this.hints = new S3Hints(settings);
        this.credentials = credentials;
        this.clock = clock;
    }

    /**
     * A request, as messages name it.
     *
     * @param action its name in policies, such as {@code s3:GetObject}
     * @param where the key or bucket
     * @param also further permissions that it needs, as the end of a sentence; empty for none
     */
    record Request(String action, String where, String also) {
        Request(String action, String where) {
            this(action, where, "");
        }

        /** Returns the permission for hints: {@code s3:GetObject on s3://bucket/key}. */
        String right() {
            return action + " on " + where + also;
        }
    }

    /** Sends a request, and returns its answer or its translated error. Cancelling the result cancels the request. */
    <T> CompletableFuture<T> translating(Request asked, Supplier<CompletableFuture<T>> request) {
        CompletableFuture<T> sent;
        try {
            sent = request.get();
        } catch (RuntimeException notSent) {
            return CompletableFuture.failedFuture(of(asked, notSent));
        }
        CompletableFuture<T> translated = new CompletableFuture<>();
        var unused = sent.handle((answer, error) -> error == null
                        ? translated.complete(answer)
                        : translated.completeExceptionally(of(asked, error)))
                .exceptionally(translated::completeExceptionally);
        var unusedToo = translated.whenComplete((answer, error) -> {
            if (translated.isCancelled()) {
                sent.cancel(true);
            }
        });
        return translated;
    }

    Throwable of(Request asked, Throwable thrown) {
        Throwable error =
                thrown instanceof CompletionException && thrown.getCause() != null ? thrown.getCause() : thrown;
        StoreException known = caused(error, StoreException.class);
        if (known != null) {
            return known;
        }
        UnprovenAnswer unproven = caused(error, UnprovenAnswer.class);
        if (unproven != null) {
            return unproven.failureOf(start(asked));
        }
        if (error instanceof S3Exception answered) {
            return answered(asked, withoutSecrets(answered));
        }
        // Errors of the client itself: no answer came, or one that it could not read.
        return error instanceof SdkException || error instanceof java.io.IOException ? unanswered(asked, error) : error;
    }

    /**
     * Removes secrets from the answer, because some servers repeat what was sent to them, and logs show causes of failures,
     * too.
     */
    private S3Exception withoutSecrets(S3Exception answer) {
        AwsErrorDetails details = answer.awsErrorDetails();
        String id = answer.requestId();
        S3Exception.Builder clean = answer.toBuilder();
        if (details != null && details.errorMessage() != null) {
            clean.awsErrorDetails(details.toBuilder()
                    .errorMessage(credentials.withoutSecrets(details.errorMessage()))
                    .build());
        }
        return (S3Exception) clean.message(credentials.withoutSecrets(String.valueOf(answer.getMessage())))
                .requestId(id == null ? null : credentials.withoutSecrets(id))
                .build();
    }

    /** Returns the error code in the answer's body; empty if there is none, as in answers to HEAD. */
    static String code(S3Exception answer) {
        AwsErrorDetails details = answer.awsErrorDetails();
        return details == null || details.errorCode() == null ? "" : details.errorCode();
    }

    /** Returns whether the store has answered with one of these codes. A status alone may be that of a proxy. */
    static boolean hasCode(Throwable failure, String... codes) {
        return failure.getCause() instanceof S3Exception answer
                && List.of(codes).contains(code(answer));
    }

    static boolean isNotImplemented(Throwable failure) {
        return failure.getCause() instanceof S3Exception answer
                && (answer.statusCode() == 501 || code(answer).equals("NotImplemented"));
    }

    /** Takes "not implemented" in a trial of conditional writes for a refusal of the condition. Returns any other failure as it is. */
    static Throwable asRefusedCondition(Throwable failure, String location) {
        return isNotImplemented(failure) && failure.getCause() instanceof S3Exception answer
                ? StoreUnsuitable.withoutConditionalWrites(
                        location + " refuses a conditional write: " + words(answer), answer)
                : failure;
    }

    /** Returns whether other credentials might be accepted. An answer to HEAD has no code; its status is 400 if a token has expired. */
    static boolean isAboutCredentials(Throwable failure) {
        return failure.getCause() instanceof S3Exception answer
                && (OF_CREDENTIALS.contains(code(answer))
                        || code(answer).isEmpty() && (answer.statusCode() == 400 || answer.statusCode() == 401));
    }

    CredentialSource credentials() {
        return credentials;
    }

    SigningRegion signing() {
        return signing;
    }

    /** What is known about an upload whose completion failed. */
    enum Completion {
        /** The store has refused the completion, so it has made no object. */
        REFUSED,
        /** The store has tried to complete the upload, and failed. */
        FAILED,
        /** No answer came, or only one of a proxy. The store may still be completing the upload. */
        UNKNOWN
    }

    /** @param error returned by this class; null if the request was cancelled before its answer came */
    static Completion completion(@Nullable Throwable error) {
        if (error == null
                || !(error.getCause() instanceof S3Exception answer)
                || code(answer).isEmpty()) {
            return Completion.UNKNOWN;
        }
        // An answer with status 200 and an error in its body may be either of the two.
        return answer.statusCode() / 100 == 4 || CONFLICTS.contains(code(answer))
                ? Completion.REFUSED
                : Completion.FAILED;
    }

    private StoreException answered(Request asked, S3Exception answer) {
        String code = code(answer);
        String said = start(asked) + ": " + words(answer);
        return switch (S3Hints.isWrongKeyAtGarage(code, said) ? "SignatureDoesNotMatch" : code) {
            case "NoSuchKey", "NoSuchVersion" -> new ObjectMissing(said, answer);
            case "NoSuchBucket", "InvalidBucketName" ->
                new StoreUnsuitable(
                        said + "\nHINT: is bucket " + settings.bucket() + " spelled correctly, and in this region ("
                                + region() + ")? tidemark does not create buckets",
                        answer);
            case "AccessDenied", "AllAccessDisabled", "AccountProblem", "MethodNotAllowed" ->
                new AccessRefused(
                        said + "\nHINT: " + need(asked)
                                + (asked.action().equals("s3:GetObject")
                                        ? "; without s3:ListBucket, S3 also gives this answer for a key that does not exist"
                                        : ""),
                        answer);
            case "InvalidAccessKeyId", "SignatureDoesNotMatch", "InvalidToken", "InvalidSecurity" ->
                new AccessRefused(
                        said + "\nHINT: " + credentials.describe() + " are not valid there; "
                                + credentials.whyPerhaps(),
                        answer);
            case "ExpiredToken", "ExpiredTokenException", "TokenRefreshRequired" ->
                new StoreUnavailable(
                        said + "\nHINT: " + credentials.describe() + " have expired and were not renewed", answer);
            case "RequestTimeTooSkewed" ->
                new StoreUnavailable(
                        said + "\nHINT: this host's clock says " + clock.instant() + ", the store's "
                                + header(answer, "Date") + "; is NTP running?",
                        answer);
            case "PermanentRedirect",
                    "TemporaryRedirect",
                    "AuthorizationHeaderMalformed",
                    "IllegalLocationConstraintException" -> elsewhere(answer, said);
            case "InvalidObjectState" -> new AccessRefused(said + "\nHINT: " + hints.thawing(asked, answer), answer);
            case "SlowDown", "RequestLimitExceeded", "Throttling", "ThrottlingException", "TooManyRequests" ->
                StoreUnavailable.slowDown(said, answer);
            case "BadDigest", "InvalidDigest", "XAmzContentChecksumMismatch", "IncompleteBody" ->
                new StoreUnavailable(said + "\nHINT: the bytes were changed or truncated in transit", answer);
            case "EntityTooLarge" -> new StoreUnsuitable(said, answer);
            case "QuotaExceeded", "InsufficientStorage", "XMinioStorageFull", "NoSpaceLeft" ->
                new StoreFull(said + "\nHINT: make room, or raise the quota", answer);
            case "NotImplemented",
                    "InvalidArgument",
                    "InvalidRequest",
                    "InvalidStorageClass",
                    "MissingContentMD5",
                    "KMS.DisabledException",
                    "KMS.InvalidStateException",
                    "KMS.KMSInvalidStateException",
                    "KMS.NotFoundException" ->
                new StoreUnsuitable(said + "\nHINT: " + hints.rejected(code, said), answer);
            default -> byStatus(asked, answer, said);
        };
    }

    /**
     * A redirect means that the bucket is in another region. But a new bucket also causes redirects until its name is known
     * everywhere; these pass.
     */
    private StoreException elsewhere(S3Exception answer, String said) {
        String there = SigningRegion.namedBy(answer);
        return answer.statusCode() == TEMPORARY && (there == null || there.equals(region()))
                ? new StoreUnavailable(
                        said
                                + "\nHINT: was the bucket made just now? Its name is known everywhere after a few hours; until then"
                                + " the repository's s3.region leads to it",
                        answer)
                : new StoreUnsuitable(
                        said + "\nHINT: "
                                + hints.otherRegion(there == null ? null : credentials.withoutSecrets(there), region()),
                        answer);
    }

    private StoreException byStatus(Request asked, S3Exception answer, String said) {
        return switch (answer.statusCode()) {
            case 401, 403 -> new AccessRefused(said + "\nHINT: " + need(asked), answer);
            case 301, 307, 308 -> elsewhere(answer, said);
            case 429, 503 -> StoreUnavailable.slowDown(said, answer);
            case 501 -> new StoreUnsuitable(said, answer);
            case 507 -> new StoreFull(said, answer);
            default -> new StoreUnavailable(said, answer);
        };
    }

    /**
     * Returns a hint about the bucket and the permissions. The answer is the same if the bucket belongs to somebody else, or
     * does not exist and the account may not list buckets.
     */
    private String need(Request asked) {
        return "is " + settings.bucket() + " the right bucket? If it is, " + credentials.describe() + " need "
                + asked.right();
    }

    private StoreException unanswered(Request asked, Throwable error) {
        String start = start(asked);
        CertificateException untrusted = caused(error, CertificateException.class);
        if (untrusted != null) {
            return new AccessRefused(
                    start + ": the certificate of " + host() + " is not trusted: " + untrusted.getMessage()
                            + "\nHINT: name the certificate of the authority that signed it with the repository's"
                            + " s3.trust",
                    error);
        }
        String text = String.valueOf(error.getMessage());
        if (text.contains("Unable to load credentials")) {
            return new AccessRefused(
                    start + ": no credentials were found" + CredentialSource.whyNone(text)
                            + "\nHINT: the repository's s3.access-key and s3.secret-key, a profile in ~/.aws, the"
                            + " variables AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or an instance's role can provide them",
                    error);
        }
        if (caused(error, XMLStreamException.class) != null) {
            // The SDK fails on such a body before S3Proof sees the answer. Most web pages are not valid XML.
            return new StoreUnavailable(
                    start + ": the answer of " + host()
                            + " is a web page or a broken XML document, so the result is unknown\nHINT: "
                            + UnprovenAnswer.HINT,
                    error);
        }
        boolean proxied = proxy != null && (settings.endpoint() == null || proxy.serves(settings.endpoint()));
        return new StoreUnavailable(
                start + ": " + credentials.withoutSecrets(silence(error, text))
                        + (proxied ? ", with " + proxy + "\nHINT: " + HttpProxy.HINT : ""),
                error);
    }

    private String silence(Throwable error, String text) {
        SSLException tls = caused(error, SSLException.class);
        if (tls != null) {
            return "no TLS with " + host() + ": " + tls.getMessage();
        }
        if (caused(error, UnknownHostException.class) != null) {
            return "cannot resolve the host name of " + host();
        }
        ConnectException refused = caused(error, ConnectException.class);
        if (refused != null) {
            // Remove the address that Netty adds: "Connection refused: localhost/127.0.0.1:9000".
            return "no connection to " + host() + ": "
                    + String.valueOf(refused.getMessage()).replaceFirst(": [^ /]*/[^ /]+$", "");
        }
        return error instanceof ApiCallTimeoutException || error instanceof ApiCallAttemptTimeoutException
                ? "no answer in time from " + host()
                : SdkWords.of(text);
    }

    private static String words(S3Exception answer) {
        String code = code(answer);
        AwsErrorDetails details = answer.awsErrorDetails();
        String message =
                details == null || details.errorMessage() == null ? "" : ": " + SdkWords.of(details.errorMessage());
        return answer.statusCode() + (code.isEmpty() ? "" : " " + code) + message;
    }

    private static String start(Request asked) {
        String verb = asked.action().substring(asked.action().indexOf(':') + 1);
        return verb + " " + asked.where();
    }

    private String region() {
        String region = settings.region() == null ? signing.current() : settings.region();
        return region == null ? "that of the environment" : region;
    }

    private String host() {
        return settings.endpoint() == null ? "Amazon S3" : settings.endpoint().toString();
    }

    private String header(S3Exception answer, String name) {
        AwsErrorDetails details = answer.awsErrorDetails();
        return details == null || details.sdkHttpResponse() == null
                ? UNKNOWN
                : details.sdkHttpResponse()
                        .firstMatchingHeader(name.toLowerCase(Locale.ROOT))
                        .map(credentials::withoutSecrets)
                        .orElse(UNKNOWN);
    }

    private static <T extends Throwable> @Nullable T caused(Throwable error, Class<T> type) {
        for (Throwable at = error; at != null; at = at.getCause()) {
            if (type.isInstance(at)) {
                return type.cast(at);
            }
        }
        return null;
    }
}
