package io.tidemark.sinks.google;

import com.google.api.client.http.ByteArrayContent;
import com.google.api.client.json.gson.GsonFactory;
import com.google.api.services.storage.model.StorageObject;
import io.tidemark.sinks.DamagedObject;
import io.tidemark.sinks.PutOutcome;
import io.tidemark.sinks.StoreUnavailable;
import io.tidemark.sinks.cloud.CloudSettings;
import io.tidemark.sinks.cloud.CloudTools;
import io.tidemark.sinks.cloud.Http;
import io.tidemark.sinks.google.GoogleRequests.Reply;
import io.tidemark.sinks.upload.Part;
import io.tidemark.sinks.upload.PartPlan;
import io.tidemark.sinks.upload.Upload;
import io.tidemark.sinks.upload.UploadRequests;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * The requests that upload one object to Google Cloud Storage, on the condition that it has no generation yet. The service checks the whole
 * object against its CRC-32C before it shows it.
 *
 * <p>A long object is a resumable upload. Its chunks go one after the other, and the last one completes it. A chunk may be sent again,
 * because the service ignores the bytes that it already has. Source: Cloud Storage, "Perform resumable uploads", "Request preconditions".
 */
final class GoogleUpload implements UploadRequests<PutOutcome> {
    private static final int TAKEN = 412;
    private static final int INCOMPLETE = 308;

    private final GoogleRequests requests;
    private final CloudSettings settings;
    private final String key;
    private final @Nullable String storageClass;
    private final String boundary;
    private final String what;
    private final CRC32C crc = new CRC32C();

    /** Ends an upload early. It is no {@link StoreException}, so that the chunk is not sent again. */
    private static final class Ended extends RuntimeException {
        private static final long serialVersionUID = 1L;
        private final transient Mono<PutOutcome> result;

        Ended(Mono<PutOutcome> result) {
            super(null, null, /* enableSuppression= */ false, /* writableStackTrace= */ false);
            this.result = result;
        }
    }

    GoogleUpload(
            GoogleRequests requests,
            CloudSettings settings,
            String key,
            @Nullable String storageClass,
            String boundary) {
        this.storageClass = storageClass;
        this.requests = requests;
        this.settings = settings;
        this.key = key;
        this.boundary = boundary;
        this.what = "put " + settings.where(key);
    }

    /** Uploads the object. Call it once. */
    Mono<PutOutcome> run(Upload.Object object, CloudTools tools) {
        return Upload.of(this, object, new PartPlan(settings.partBytes()), tools.memory(), tools.partRetry())
                .onErrorResume(Ended.class, ended -> ended.result);
    }

    @Override
    public int mostInFlight() {
        return 1;
    }

    @Override
    public Mono<PutOutcome> whole(Part part) {
        String checksum = part.checksum();
        List<ByteBuffer> bytes = part.buffers();
        return Mono.defer(() -> {
                    List<ByteBuffer> body = new ArrayList<>();
                    body.add(utf8("--" + boundary + "\r\nContent-Type: application/json; charset=UTF-8\r\n\r\n"
                            + json(metadata().setCrc32c(checksum)) + "\r\n--" + boundary
                            + "\r\nContent-Type: application/octet-stream\r\n\r\n"));
                    body.addAll(bytes);
                    body.add(utf8("\r\n--" + boundary + "--\r\n"));
                    return requests.send(insert("multipart")
                            .header("Content-Type", "multipart/related; boundary=" + boundary)
                            .POST(Http.body(body)));
                })
                .map(reply -> outcome(reply, checksum, part.size()));
    }

    @Override
    public Mono<String> begin() {
        return Mono.defer(() -> requests.send(insert("resumable")
                        .header("Content-Type", "application/json; charset=UTF-8")
                        .POST(HttpRequest.BodyPublishers.ofString(json(metadata())))))
                .map(reply -> {
                    String session = reply.head().header("Location");
                    if (reply.isError(TAKEN)) {
                        throw new Ended(Mono.just(PutOutcome.PRESENT));
                    }
                    if (reply.status() != 200 || session == null) {
                        throw reply.failure(what);
                    }
                    // The token goes to the configured address only, whatever host the answer names.
                    return settings.address() + "/" + session.replaceFirst("^(https?://[^/]*)?/", "");
                });
    }

    /** Only the receipt of the last chunk has a meaning. */
    @Override
    public Mono<PutOutcome> part(Mono<String> upload, Part part, Position position) {
        part.buffers().forEach(crc::update);
        String checksum = Base64.getEncoder()
                .encodeToString(
                        ByteBuffer.allocate(4).putInt((int) crc.getValue()).array());
        List<ByteBuffer> bytes = part.buffers();
        long end = position.offset() + part.size();
        return upload.flatMap(session -> {
                    HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(session))
                            .PUT(Http.body(bytes))
                            .header(
                                    "Content-Range",
                                    "bytes " + position.offset() + "-" + (end - 1) + "/"
                                            + (position.last() ? Long.toString(end) : "*"));
                    return requests.send(
                            position.last() ? request.header("X-Goog-Hash", "crc32c=" + checksum) : request);
                })
                .map(reply -> {
                    if (reply.isError(TAKEN)) {
                        throw new Ended(Mono.just(PutOutcome.PRESENT));
                    }
                    if (reply.status() == 404
                            || reply.status() == 410
                            || reply.status() == 400 && reply.failure(what).isTransient()) {
                        throw new Ended(Mono.error(new StoreUnavailable(
                                what + ": the upload must begin again: " + reply.status() + " " + reply.message(),
                                null)));
                    }
                    if (reply.status() == INCOMPLETE) {
                        if (position.last()
                                || !("bytes=0-" + (end - 1)).equals(reply.head().header("Range"))) {
                            throw new StoreUnavailable(
                                    what + ": the service has not kept all bytes up to " + end, null);
                        }
                        return PutOutcome.CREATED;
                    }
                    if (!position.last()) {
                        throw reply.failure(what);
                    }
                    return outcome(reply, checksum, end);
                });
    }

    @Override
    public Mono<PutOutcome> complete(String upload, List<PutOutcome> receipts) {
        return Mono.just(receipts.get(receipts.size() - 1));
    }

    /** Cancelling a session that has made its object does not delete the object. */
    @Override
    public Mono<Void> abort(String upload) {
        return requests.send(HttpRequest.newBuilder(URI.create(upload)).DELETE())
                .then();
    }

    private PutOutcome outcome(Reply reply, String checksum, long size) {
        if (reply.isError(TAKEN)) {
            return PutOutcome.PRESENT;
        }
        StorageObject made = reply.asObject(key, what);
        // An empty object may come without its size.
        if (made.getSize() == null && size > 0) {
            throw reply.unproven(what, "has no size");
        }
        long stored = made.getSize() == null ? 0 : made.getSize().longValue();
        if (stored != size || made.getCrc32c() != null && !made.getCrc32c().equals(checksum)) {
            throw new DamagedObject(
                    what + ": " + size + " bytes with CRC-32C " + checksum + " were sent, but the service has stored "
                            + stored + " with " + Http.printable(String.valueOf(made.getCrc32c())),
                    null);
        }
        return PutOutcome.CREATED;
    }

    private HttpRequest.Builder insert(String uploadType) {
        // With content, the library writes the address for uploads.
        return requests.request(storage -> storage.objects()
                .insert(settings.bucket(), null, new ByteArrayContent(null, new byte[0]))
                .setName(key)
                .setIfGenerationMatch(0L)
                .set("uploadType", uploadType));
    }

    private StorageObject metadata() {
        return new StorageObject()
                .setName(key)
                .setContentType("application/octet-stream")
                .setStorageClass(storageClass);
    }

    private static String json(StorageObject metadata) {
        try {
            return GsonFactory.getDefaultInstance().toString(metadata);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static ByteBuffer utf8(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }
}
