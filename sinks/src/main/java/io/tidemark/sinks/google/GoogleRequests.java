package io.tidemark.sinks.google;

import com.google.api.client.http.javanet.NetHttpTransport;
import com.google.api.client.json.GenericJson;
import com.google.api.client.json.gson.GsonFactory;
import com.google.api.services.storage.Storage;
import com.google.api.services.storage.StorageRequest;
import com.google.api.services.storage.model.StorageObject;
import com.google.gson.JsonParser;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.DamagedObject;
import io.tidemark.sinks.StoreException;
import io.tidemark.sinks.StoreUnavailable;
import io.tidemark.sinks.StoreUnsuitable;
import io.tidemark.sinks.cloud.CloudSettings;
import io.tidemark.sinks.cloud.CloudTools;
import io.tidemark.sinks.cloud.Http;
import io.tidemark.sinks.cloud.Renewed;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpRequest;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Sends the requests of Google's JSON API, and says what their errors mean. Google's library writes the addresses and reads the answers, but
 * does not send anything: its transport blocks a thread for each request, and cannot be cancelled.
 *
 * <p>Source: Cloud Storage, "HTTP status and error codes for JSON" and "Retry strategy".
 */
final class GoogleRequests {
    private final Storage storage;
    private final Http http;
    private final @Nullable Renewed tokens;

    /** Describes a request with Google's library. */
    interface Description {
        StorageRequest<?> of(Storage storage) throws IOException;
    }

    /** A whole answer. */
    record Reply(Http.Answer head, String text) {
        int status() {
            return head.status();
        }

        /** Returns the error's message, from JSON or, as for a download, from plain text. */
        String message() {
            return Http.printable(errorField("message").orElse(text));
        }

        /** Returns whether the answer has this status, and is an error of the service itself. A status alone may be that of a proxy. */
        boolean isError(int code) {
            return status() == code && errorField("code").equals(Optional.of(String.valueOf(code)));
        }

        private Optional<String> errorField(String name) {
            try {
                return Optional.of(JsonParser.parseString(text)
                        .getAsJsonObject()
                        .getAsJsonObject("error")
                        .get(name)
                        .getAsString());
            } catch (RuntimeException noJson) {
                return Optional.empty();
            }
        }

        /**
         * Returns the resource of a successful answer, and throws the error of any other. Only an upload ends with 201.
         *
         * @param kind Google's name for the resource. Without it, any other server's "200 OK" could pass for an empty listing
         */
        <T extends GenericJson> T as(Class<T> type, String kind, String what) {
            if (status() != 200 && status() != 201) {
                throw failure(what);
            }
            T resource;
            try {
                // Google's own parser takes the end of the text for the end of the document.
                resource = JsonParser.parseString(text).isJsonObject()
                        ? GsonFactory.getDefaultInstance().fromString(text, type)
                        : null;
            } catch (IOException | RuntimeException e) {
                throw new StoreUnavailable(
                        what + ": the answer cannot be read: " + Http.printable(String.valueOf(e.getMessage())), e);
            }
            if (resource == null || !kind.equals(resource.get("kind"))) {
                throw unproven(what, "is not a " + kind);
            }
            return resource;
        }

        /** Returns the metadata of an object, which must be the one with this key. */
        StorageObject asObject(String key, String what) {
            StorageObject object = as(StorageObject.class, "storage#object", what);
            if (!key.equals(object.getName())) {
                throw unproven(what, "does not name the object");
            }
            return object;
        }

        StoreUnavailable unproven(String what, String fault) {
            return head.proof().lacking(fault).failureOf(what);
        }

        StoreException failure(String what) {
            if (status() / 100 == 2) {
                return unproven(what, "is not the one that the service gives");
            }
            String said = what + ": " + status() + " " + message();
            return switch (status()) {
                // The bytes were damaged on their way.
                case 400 ->
                    message().toLowerCase(Locale.ROOT).contains("crc32c")
                            ? new StoreUnavailable(said, null)
                            : new StoreUnsuitable(said, null);
                case 401 -> new AccessRefused(said + "\nHINT: are gcs.credentials or gcs.identity right?", null);
                case 403 ->
                    text.contains("ateLimitExceeded")
                            ? StoreUnavailable.slowDown(said, null)
                            : new AccessRefused(
                                    said
                                            + (text.contains("retentionPolicyNotMet")
                                                            || text.contains("objectUnderActiveHold")
                                                    ? "\nHINT: a retention policy or a hold protects the object; it can be deleted after that has ended"
                                                    : "\nHINT: the identity needs the role roles/storage.objectUser on the bucket, and a machine an access scope that allows writing"),
                                    null);
                case 404 ->
                    new StoreUnsuitable(said + "\nHINT: is gcs.bucket right? tidemark does not create buckets", null);
                case 408, 409, 412 -> new StoreUnavailable(said, null);
                // The service sends this error of a download as plain text or as XML.
                case 416 ->
                    text.toLowerCase(Locale.ROOT).contains("<html")
                            ? new StoreUnavailable(said, null)
                            : new DamagedObject(said + "; the object is shorter than expected", null);
                case 429, 503 -> StoreUnavailable.slowDown(said, null);
                default -> status() >= 500 ? new StoreUnavailable(said, null) : new StoreUnsuitable(said, null);
            };
        }
    }

    GoogleRequests(CloudSettings settings, CloudTools tools) {
        this.storage = new Storage.Builder(new NetHttpTransport(), GsonFactory.getDefaultInstance(), null)
                .setRootUrl(settings.address() + "/")
                .setApplicationName("tidemark")
                .build();
        this.http = tools.http(tools.trusted());
        this.tokens = GoogleLogin.tokens(settings, tools);
    }

    HttpRequest.Builder request(Description description) {
        try {
            return HttpRequest.newBuilder(description
                    .of(storage)
                    .setPrettyPrint(false)
                    .buildHttpRequestUrl()
                    .toURI());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    Mono<Reply> send(HttpRequest.Builder request) {
        return authorized(request, http::send).flatMap(GoogleRequests::reply);
    }

    /** As {@link Http#stream}. */
    Mono<Http.Answer> stream(HttpRequest.Builder request) {
        return authorized(request, http::stream);
    }

    static Mono<Reply> reply(Http.Answer answer) {
        return answer.text().map(text -> new Reply(answer, text));
    }

    private Mono<Http.Answer> authorized(
            HttpRequest.Builder request, Function<HttpRequest, Mono<Http.Answer>> sending) {
        if (tokens == null) {
            return sending.apply(request.build());
        }
        return tokens.sent(
                token -> sending.apply(request.copy()
                        .header("Authorization", "Bearer " + token)
                        .build()),
                status -> status == 401);
    }
}
