package io.tidemark.sinks.s3;

import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.s3.S3Failure.Request;
import io.tidemark.sinks.upload.Part;
import io.tidemark.sinks.upload.Upload;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.services.s3.model.ChecksumAlgorithm;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.ObjectLockMode;
import software.amazon.awssdk.services.s3.model.ServerSideEncryption;

/**
 * The requests that make objects, each in one method. They are sent as those of {@link S3Requests} are.
 *
 * @param unconditional the kinds of upload for which the store has refused the header {@code If-None-Match}; all stores of a connection share it
 */
record PutRequests(
        S3AsyncClient client,
        S3Settings settings,
        S3Requests requests,
        S3Connection.Tools tools,
        Set<Upload.Form> unconditional) {

    private static final String CRC32C_OF_NOTHING = "AAAAAA==";

    /**
     * Time limit for requests that carry bytes or put many parts together. The connection's own limits end a request in which
     * nothing moves.
     */
    private static final Duration LONG = Duration.ofMinutes(30);
    /** Stores an object with one request. Returns its ETag, or nothing if the store says that the name is taken. */
    Mono<String> put(ObjectName name, Part content) {
        String key = requests.key(name);
        return onlyOnce(
                Upload.Form.WHOLE_IF_SHORT,
                condition -> requests.call(
                                toMake(key),
                                () -> client.putObject(
                                        request -> {
                                            request.bucket(settings.bucket())
                                                    .key(key)
                                                    .contentLength((long) content.size())
                                                    .ifNoneMatch(condition.orElse(null))
                                                    .storageClass(storageClass(name))
                                                    .serverSideEncryption(encryption())
                                                    .ssekmsKeyId(kmsKey())
                                                    .requestPayer(requests.payer())
                                                    .overrideConfiguration(S3Requests.within(LONG));
                                            if (settings.write().checksum() == WriteOptions.Checksum.CRC32C) {
                                                request.checksumCRC32C(content.checksum());
                                            }
                                            WriteOptions.Lock lock =
                                                    settings.write().lock();
                                            if (lock != null) {
                                                request.objectLockMode(mode(lock))
                                                        .objectLockRetainUntilDate(until(lock));
                                            }
                                        },
                                        S3Upload.body(content)))
                        .map(answer -> answer.eTag()));
    }

    /** Stores an empty object that is deleted in a moment, so it gets neither a storage class nor a lock. */
    Mono<Void> putEmpty(ObjectName name) {
        String key = requests.key(name);
        return requests.call(
                        toMake(key),
                        () -> client.putObject(
                                request -> request.bucket(settings.bucket())
                                        .key(key)
                                        .contentLength(0L)
                                        .checksumCRC32C(
                                                settings.write().checksum() == WriteOptions.Checksum.CRC32C
                                                        ? CRC32C_OF_NOTHING
                                                        : null)
                                        .serverSideEncryption(encryption())
                                        .ssekmsKeyId(kmsKey())
                                        .requestPayer(requests.payer())
                                        .overrideConfiguration(S3Requests.within(S3Requests.QUICK)),
                                AsyncRequestBody.empty()))
                .then();
    }

    /**
     * Names the permissions for making an object. A lock and a KMS key need further ones, which the store's answer does not
     * always name.
     */
    private Request toMake(String key) {
        String lock =
                settings.write().lock() == null ? "" : ", s3:PutObjectRetention for the lock (object-lock.retention)";
        String kms = settings.write().encryption() instanceof WriteOptions.Encryption.Kms
                ? ", kms:GenerateDataKey and kms:Decrypt for its key"
                : "";
        return new Request("s3:PutObject", requests.where(key), lock + kms);
    }

    /** Begins a multipart upload and returns its id. */
    Mono<String> createUpload(ObjectName name) {
        String key = requests.key(name);
        return requests.call(
                        toMake(key),
                        () -> client.createMultipartUpload(request -> {
                            request.bucket(settings.bucket())
                                    .key(key)
                                    .storageClass(storageClass(name))
                                    .serverSideEncryption(encryption())
                                    .ssekmsKeyId(kmsKey())
                                    .requestPayer(requests.payer())
                                    .overrideConfiguration(S3Requests.within(S3Requests.QUICK));
                            if (settings.write().checksum() == WriteOptions.Checksum.CRC32C) {
                                request.checksumAlgorithm(ChecksumAlgorithm.CRC32_C);
                            }
                            WriteOptions.Lock lock = settings.write().lock();
                            if (lock != null) {
                                request.objectLockMode(mode(lock)).objectLockRetainUntilDate(until(lock));
                            }
                        }))
                .map(answer -> answer.uploadId());
    }

    /** Uploads one part. A part with the same number is replaced. */
    Mono<CompletedPart> uploadPart(ObjectName name, String upload, int number, Part content) {
        String key = requests.key(name);
        boolean checked = settings.write().checksum() == WriteOptions.Checksum.CRC32C;
        return requests.call(
                        new Request("s3:PutObject", requests.where(key) + " part " + number),
                        () -> client.uploadPart(
                                request -> {
                                    request.bucket(settings.bucket())
                                            .key(key)
                                            .uploadId(upload)
                                            .partNumber(number)
                                            .contentLength((long) content.size())
                                            .requestPayer(requests.payer())
                                            .overrideConfiguration(S3Requests.within(LONG));
                                    if (checked) {
                                        request.checksumCRC32C(content.checksum());
                                    }
                                },
                                S3Upload.body(content)))
                .map(answer -> CompletedPart.builder()
                        .partNumber(number)
                        .eTag(answer.eTag())
                        .checksumCRC32C(checked ? content.checksum() : null)
                        .build());
    }

    /**
     * Makes the object from its parts, and answers as {@link #put} does. An answer with status 200 may still have an error in its body.
     */
    Mono<String> completeUpload(ObjectName name, String upload, List<CompletedPart> parts) {
        String key = requests.key(name);
        return onlyOnce(
                Upload.Form.IN_PARTS,
                condition -> requests.call(
                                new Request("s3:PutObject", requests.where(key)),
                                () -> client.completeMultipartUpload(request -> request.bucket(settings.bucket())
                                        .key(key)
                                        .uploadId(upload)
                                        .ifNoneMatch(condition.orElse(null))
                                        .requestPayer(requests.payer())
                                        .multipartUpload(made -> made.parts(parts))
                                        .overrideConfiguration(S3Requests.within(LONG))))
                        .map(answer -> answer.eTag()));
    }

    private @Nullable String storageClass(ObjectName name) {
        String configured = settings.write().storageClass();
        return configured != null && tools.shortLived().test(name) ? "STANDARD" : configured;
    }

    private @Nullable ServerSideEncryption encryption() {
        WriteOptions.Encryption encryption = settings.write().encryption();
        if (encryption == null) {
            return null;
        }
        return encryption instanceof WriteOptions.Encryption.Kms
                ? ServerSideEncryption.AWS_KMS
                : ServerSideEncryption.AES256;
    }

    private @Nullable String kmsKey() {
        return settings.write().encryption() instanceof WriteOptions.Encryption.Kms kms ? kms.keyId() : null;
    }

    private static ObjectLockMode mode(WriteOptions.Lock lock) {
        return ObjectLockMode.valueOf(lock.mode().name());
    }

    private Instant until(WriteOptions.Lock lock) {
        return tools.clock().instant().plus(lock.retention());
    }

    /**
     * Sends a request with the condition, where it is wanted. If the name is taken, the error has status 412, or is in the body of an answer
     * with status 200, which the store had begun before it checked the name.
     */
    private Mono<String> onlyOnce(Upload.Form form, Function<Optional<String>, Mono<String>> request) {
        WriteOptions.Condition condition = settings.write().condition();
        return Mono.defer(() -> condition == WriteOptions.Condition.SINGLE_WRITER || unconditional.contains(form)
                        ? request.apply(Optional.empty())
                        : request.apply(Optional.of("*"))
                                .onErrorResume(
                                        error -> condition == WriteOptions.Condition.CLAIM
                                                && S3Failure.isNotImplemented(error),
                                        refusal -> request.apply(Optional.empty())
                                                .doOnNext(tag -> unconditional.add(form))))
                .onErrorComplete(error -> S3Failure.hasCode(error, "PreconditionFailed"));
    }
}
