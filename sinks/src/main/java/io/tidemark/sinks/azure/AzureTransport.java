package io.tidemark.sinks.azure;

import com.azure.core.http.HttpClient;
import com.azure.core.http.HttpHeader;
import com.azure.core.http.HttpHeaderName;
import com.azure.core.http.HttpHeaders;
import com.azure.core.http.HttpRequest;
import com.azure.core.http.HttpResponse;
import com.azure.core.util.DateTimeRfc1123;
import com.azure.core.util.FluxUtil;
import io.tidemark.sinks.cloud.CloudSettings;
import io.tidemark.sinks.cloud.CloudTools;
import io.tidemark.sinks.cloud.Http;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.time.Clock;
import java.time.ZoneOffset;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Carries the SDK's requests: directs each to the configured address, lets {@link AzureLogin} sign it, sends it, and lets {@link AzureProof} check the answer. */
final class AzureTransport implements HttpClient {
    /**
     * The address that the SDK is given. From a real one, it would guess whether the account's name is in the host or in the path, and guess
     * wrong for a host of your own.
     */
    static final String PLACEHOLDER = "https://account.blob.invalid";

    private final Http http;
    private final AzureLogin login;
    private final Clock clock;
    private final String base;

    AzureTransport(CloudSettings settings, CloudTools tools) {
        this.http = tools.http(tools.trusted());
        this.login = new AzureLogin(settings, tools, http);
        this.clock = tools.clock();
        this.base = base(settings.address(), settings.account());
    }

    /** Returns the part of a URL before the container. */
    static String base(String address, String account) {
        // Azure adds words to the account's name for the readable copy in the second region, and for a routing
        // preference.
        boolean inHost = address.matches(
                "[a-z]+://" + Pattern.quote(account) + "(-secondary|-internetrouting|-microsoftrouting)*\\..*");
        return address + (inHost ? "" : "/" + account);
    }

    @Override
    public Mono<HttpResponse> send(HttpRequest given) {
        return login.sent(
                        () -> given.copy()
                                .setUrl(base + given.getUrl().getFile())
                                .setHeader(
                                        HttpHeaderName.fromString("x-ms-date"),
                                        DateTimeRfc1123.toRfc1123String(
                                                clock.instant().atOffset(ZoneOffset.UTC))),
                        request -> AzureProof.isDownload(given)
                                ? http.stream(converted(request).build())
                                : http.send(converted(request).build()))
                .flatMap(answer -> AzureProof.proven(given, answer))
                .map(answer -> new Received(given, answer));
    }

    static java.net.http.HttpRequest.Builder converted(HttpRequest request) {
        var builder =
                java.net.http.HttpRequest.newBuilder(URI.create(request.getUrl().toString()));
        long length = 0;
        for (HttpHeader header : request.getHeaders()) {
            if (header.getName().equalsIgnoreCase("Content-Length")) {
                length = Long.parseLong(header.getValue());
            } else if (header.getValue() != null) {
                builder.header(header.getName(), header.getValue());
            }
        }
        return builder.method(
                request.getHttpMethod().toString(), Http.body(length == 0 ? Flux.empty() : request.getBody(), length));
    }

    /** An answer in the form that the SDK reads. */
    static final class Received extends HttpResponse {
        private final Http.Answer answer;
        private final HttpHeaders headers = new HttpHeaders();

        Received(HttpRequest request, Http.Answer answer) {
            super(request);
            this.answer = answer;
            answer.headers().map().forEach((name, values) -> headers.set(HttpHeaderName.fromString(name), values));
        }

        @Override
        public int getStatusCode() {
            return answer.status();
        }

        @Override
        @SuppressWarnings("deprecation")
        public @Nullable String getHeaderValue(String name) {
            return answer.header(name);
        }

        @Override
        public HttpHeaders getHeaders() {
            return headers;
        }

        @Override
        public Flux<ByteBuffer> getBody() {
            return answer.body();
        }

        @Override
        public Mono<byte[]> getBodyAsByteArray() {
            return FluxUtil.collectBytesInByteBufferStream(answer.body()).filter(all -> all.length > 0);
        }

        @Override
        public Mono<String> getBodyAsString() {
            return answer.text();
        }

        @Override
        public Mono<String> getBodyAsString(Charset charset) {
            return getBodyAsByteArray().map(all -> new String(all, charset));
        }
    }
}
