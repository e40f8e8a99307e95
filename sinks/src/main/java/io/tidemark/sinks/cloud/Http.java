package io.tidemark.sinks.cloud;

import io.tidemark.sinks.StoreException;
import io.tidemark.sinks.StoreUnavailable;
import io.tidemark.sinks.StoreUnsuitable;
import io.tidemark.sinks.answer.AnswerProof;
import io.tidemark.sinks.answer.UnprovenAnswer;
import io.tidemark.sinks.proxy.HttpProxy;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.ProxySelector;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.channels.UnresolvedAddressException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import reactor.adapter.JdkFlowAdapter;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Sends requests with Java's own asynchronous client. It follows no redirects and repeats nothing. Cancelling closes the connection. A
 * request that gets no answer fails with a {@link StoreException} that names the host but not the query, which may be a secret.
 */
public final class Http {
    private static final Duration CONNECTING = Duration.ofSeconds(10);
    /** The last resort for callers without a deadline of their own. A part of 32 MiB must fit into it. */
    private static final Duration ANSWERING = Duration.ofMinutes(5);
    /** The longest answer that is kept in memory. A page of a listing is much shorter. */
    private static final int MOST_BYTES = 16 << 20;

    private static final Pattern TUNNEL_REFUSED = Pattern.compile("Tunnel failed, got: (40[137])");

    private final HttpClient client;
    private final Scheduler timer;

    private final @Nullable HttpProxy proxy;

    /** @param trusted empty for the certificates that Java trusts */
    public Http(List<X509Certificate> trusted, Scheduler timer) {
        this(trusted, timer, null);
    }

    /** @param proxy null to obey Java's system properties */
    public Http(List<X509Certificate> trusted, Scheduler timer, @Nullable HttpProxy proxy) {
        this(trusted, timer, proxy, proxy == null ? null : proxy.selector());
    }

    private Http(
            List<X509Certificate> trusted, Scheduler timer, @Nullable HttpProxy proxy, @Nullable ProxySelector way) {
        if (proxy != null) {
            HttpProxy.allowPasswords();
        }
        HttpClient.Builder builder =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(CONNECTING);
        builder = way == null ? builder : builder.proxy(way);
        this.client = (trusted.isEmpty() ? builder : builder.sslContext(trusting(trusted))).build();
        this.timer = timer;
        this.proxy = proxy;
    }

    /** Returns a client that uses no proxy at all. */
    static Http direct(Scheduler timer) {
        return new Http(List.of(), timer, null, HttpClient.Builder.NO_PROXY);
    }

    HttpClient client() {
        return client;
    }

    /** An answer whose body one subscriber must read or cancel. */
    public record Answer(int status, HttpHeaders headers, Flux<ByteBuffer> body) {
        public @Nullable String header(String name) {
            return headers.firstValue(name).orElse(null);
        }

        public AnswerProof proof() {
            return new AnswerProof(status, headers::firstValue);
        }

        /** Returns this answer, or ends it and fails with the {@link UnprovenAnswer} that the check throws. */
        public Mono<Answer> provenBy(Consumer<AnswerProof> check) {
            return Mono.fromRunnable(() -> check.accept(proof()))
                    .thenReturn(this)
                    // Without a subscriber of the body, the connection would stay open.
                    .onErrorResume(unproven -> body.take(1).onErrorComplete().then(Mono.error(unproven)));
        }

        public Mono<String> text() {
            return body.collect(ByteArrayOutputStream::new, Http::append)
                    .map(all -> all.toString(StandardCharsets.UTF_8));
        }
    }

    /** Returns a body of these buffers, which may be sent several times. */
    public static HttpRequest.BodyPublisher body(List<ByteBuffer> buffers) {
        return body(
                Flux.fromIterable(buffers),
                buffers.stream().mapToLong(ByteBuffer::remaining).sum());
    }

    public static HttpRequest.BodyPublisher body(Flux<ByteBuffer> buffers, long length) {
        return length == 0
                ? HttpRequest.BodyPublishers.noBody()
                : HttpRequest.BodyPublishers.fromPublisher(
                        JdkFlowAdapter.publisherToFlowPublisher(buffers.map(ByteBuffer::duplicate)), length);
    }

    /** Returns the answer after all of it has arrived. Its body need not be read. */
    public Mono<Answer> send(HttpRequest request) {
        return exchange(request).flatMap(Http::complete).transform(answer -> timed(request, answer));
    }

    /** Returns a successful answer as soon as its head has arrived, and any other one as {@link #send} does. */
    public Mono<Answer> stream(HttpRequest request) {
        return exchange(request)
                .flatMap(answer -> answer.status() / 100 == 2 ? Mono.just(answer) : complete(answer))
                .transform(answer -> timed(request, answer));
    }

    private Mono<Answer> timed(HttpRequest request, Mono<Answer> answer) {
        HttpProxy used = proxyFor(request);
        return answer.timeout(ANSWERING, timer)
                .flatMap(head ->
                        used != null && head.status() == 407 ? Mono.error(refusedBy(used, "407")) : Mono.just(head))
                .onErrorMap(error -> used == null ? failure(request, error) : failure(request, used, error));
    }

    /** Returns whether requests for this address go through the configured proxy. */
    public boolean usesProxyFor(URI address) {
        return proxy != null && proxy.serves(address);
    }

    private @Nullable HttpProxy proxyFor(HttpRequest request) {
        return usesProxyFor(request.uri()) ? proxy : null;
    }

    /** In a tunnel, Java's client sends this header only to the proxy. */
    private HttpRequest withLogin(HttpRequest request) {
        HttpProxy used = proxyFor(request);
        String authorization = used == null ? null : used.authorization();
        return authorization == null
                ? request
                : HttpRequest.newBuilder(request, (name, value) -> true)
                        .header("Proxy-Authorization", authorization)
                        .build();
    }

    private static StoreException refusedBy(HttpProxy proxy, String status) {
        return new StoreUnsuitable(
                proxy + " refuses the request with status " + status + "\nHINT: " + HttpProxy.HINT, null);
    }

    private static StoreException failure(HttpRequest request, HttpProxy proxy, Throwable error) {
        StoreException failure = failure(request, error);
        if (error instanceof StoreException || !failure.isTransient()) {
            return failure;
        }
        Matcher tunnel = TUNNEL_REFUSED.matcher(String.valueOf(failure.getMessage()));
        return tunnel.find()
                ? refusedBy(proxy, tunnel.group(1))
                : new StoreUnavailable(
                        failure.getMessage() + ", through " + proxy + "\nHINT: " + HttpProxy.HINT, error);
    }

    private Mono<Answer> exchange(HttpRequest request) {
        return Mono.create(sink -> {
            CompletableFuture<HttpResponse<Flow.Publisher<List<ByteBuffer>>>> running =
                    client.sendAsync(withLogin(request), HttpResponse.BodyHandlers.ofPublisher());
            AtomicBoolean cancelled = new AtomicBoolean();
            var unused = sink.onCancel(() -> {
                cancelled.set(true);
                running.cancel(true);
                // If the head has arrived, it is too late to cancel the request, and nobody will get the answer. Only a
                // subscriber of its body can close the connection.
                var ignored = running.thenAccept(response -> JdkFlowAdapter.flowPublisherToFlux(response.body())
                        .onErrorComplete()
                        .subscribe()
                        .dispose());
            });
            var unusedToo = running.whenComplete((response, error) -> {
                if (error == null) {
                    // If a proxy refuses a tunnel, its answer has no body.
                    Flux<ByteBuffer> body = response.body() == null
                            ? Flux.empty()
                            : JdkFlowAdapter.flowPublisherToFlux(response.body())
                                    .map(Http::joined)
                                    .onErrorMap(broken -> failure(request, broken));
                    sink.success(new Answer(response.statusCode(), response.headers(), body));
                } else if (!cancelled.get()) {
                    sink.error(error);
                }
            });
        });
    }

    private static Mono<Answer> complete(Answer answer) {
        return answer.body()
                .collect(ByteArrayOutputStream::new, Http::append)
                .map(ByteArrayOutputStream::toByteArray)
                .map(all -> new Answer(
                        answer.status(),
                        answer.headers(),
                        all.length == 0
                                ? Flux.empty()
                                : Mono.fromSupplier(() -> ByteBuffer.wrap(all)).flux()));
    }

    private static void append(ByteArrayOutputStream all, ByteBuffer more) {
        if (all.size() + more.remaining() > MOST_BYTES) {
            throw new IllegalStateException("the answer is longer than " + MOST_BYTES + " bytes");
        }
        byte[] bytes = new byte[more.remaining()];
        more.get(bytes);
        all.writeBytes(bytes);
    }

    /** The client gives small buffers that can only be read. Ciphers are faster on one that has an array. */
    private static ByteBuffer joined(List<ByteBuffer> buffers) {
        ByteBuffer all = ByteBuffer.allocate(
                buffers.stream().mapToInt(ByteBuffer::remaining).sum());
        buffers.forEach(all::put);
        return all.flip();
    }

    private static StoreException failure(HttpRequest request, Throwable error) {
        if (error instanceof StoreException known) {
            return known;
        }
        String what = request.method() + " " + request.uri().getScheme() + "://"
                + request.uri().getRawAuthority() + ": ";
        Throwable said = error instanceof CompletionException && error.getCause() != null ? error.getCause() : error;
        for (Throwable cause = said; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertificateException) {
                return new StoreUnsuitable(
                        what + "the server's certificate is not accepted: " + cause.getMessage()
                                + "\nHINT: is the endpoint right? The repository's setting trust names the certificates of your own authority",
                        error);
            }
            if (cause instanceof UnresolvedAddressException) {
                return new StoreUnavailable(what + "the host's name is not known", error);
            }
        }
        if (said instanceof TimeoutException) {
            return new StoreUnavailable(what + "no answer within " + ANSWERING.toSeconds() + " s", error);
        }
        return new StoreUnavailable(
                what
                        + (said.getMessage() == null
                                ? "no connection (" + said.getClass().getSimpleName() + ")"
                                : said.getMessage()),
                error);
    }

    private static SSLContext trusting(List<X509Certificate> certificates) {
        try {
            KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
            trusted.load(null, null);
            for (int i = 0; i < certificates.size(); i++) {
                trusted.setCertificateEntry("trusted-" + i, certificates.get(i));
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(trusted);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, factory.getTrustManagers(), null);
            return context;
        } catch (IOException | GeneralSecurityException e) {
            throw new StoreUnsuitable("the certificates of the setting trust cannot be used: " + e.getMessage(), e);
        }
    }

    /** Returns the beginning of a text from a server as one line, without the characters that could control a terminal. */
    public static String printable(String text) {
        String line = text.replaceAll("[^!-~]+", " ").strip();
        return line.length() > 400 ? line.substring(0, 400) + "..." : line;
    }

    /** Returns whether a secret may be sent to this address: with TLS, or within this host. */
    public static boolean isPrivate(URI address) {
        String host = String.valueOf(address.getHost());
        return "https".equals(address.getScheme())
                || "http".equals(address.getScheme())
                        && (host.equals("localhost") || host.equals("[::1]") || host.matches("127(\\.[0-9]{1,3}){3}"));
    }
}
