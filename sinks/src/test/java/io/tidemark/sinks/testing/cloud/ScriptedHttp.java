package io.tidemark.sinks.testing.cloud;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** An HTTP server on loopback. It gives the answers that a test has queued, and otherwise those of a service. */
public final class ScriptedHttp implements AutoCloseable {
    static {
        // Otherwise each answer waits for a delayed acknowledgement.
        System.setProperty("sun.net.httpserver.nodelay", "true");
    }

    private final HttpServer server;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Function<Call, Reply> service;
    private final Queue<Function<Call, Reply>> script = new ConcurrentLinkedQueue<>();
    private final List<String> calls = new CopyOnWriteArrayList<>();

    /** A request. */
    @SuppressWarnings("ArrayRecordComponent")
    public record Call(String method, URI uri, Headers headers, byte[] body) {
        public String header(String name) {
            return Objects.requireNonNullElse(headers.getFirst(name), "");
        }

        public String parameter(String name) {
            return Stream.of(String.valueOf(uri.getRawQuery()).split("&"))
                    .filter(pair -> pair.startsWith(name + "="))
                    .map(pair -> URLDecoder.decode(pair.substring(name.length() + 1), StandardCharsets.UTF_8))
                    .findFirst()
                    .orElse("");
        }

        public String text() {
            return new String(body, StandardCharsets.ISO_8859_1);
        }
    }

    /** @param sent how much of the body is sent before the connection is closed; negative to close it without any answer */
    @SuppressWarnings("ArrayRecordComponent")
    public record Reply(int status, Map<String, String> headers, byte[] body, int sent) {
        public static Reply of(int status, String text) {
            return of(status, text.getBytes(StandardCharsets.UTF_8));
        }

        public static Reply of(int status, byte[] body) {
            return new Reply(status, Map.of(), body, body.length);
        }

        public Reply with(String header, String value) {
            Map<String, String> all = new HashMap<>(headers);
            all.put(header, value);
            return new Reply(status, all, body, sent);
        }

        public Reply cutAfter(int bytes) {
            return new Reply(status, headers, body, bytes);
        }

        public Reply lost() {
            return cutAfter(-1);
        }
    }

    public ScriptedHttp(Function<Call, Reply> service) {
        this(service, null);
    }

    /** @param tls null for plain HTTP */
    public ScriptedHttp(Function<Call, Reply> service, @Nullable SSLContext tls) {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        this.service = service;
        try {
            server = tls == null ? HttpServer.create(address, 200) : HttpsServer.create(address, 200);
            if (server instanceof HttpsServer secure) {
                secure.setHttpsConfigurator(new HttpsConfigurator(tls));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        server.createContext("/", this::answer);
        server.setExecutor(threads);
        server.start();
    }

    public URI endpoint() {
        return URI.create((server instanceof HttpsServer ? "https" : "http") + "://127.0.0.1:"
                + server.getAddress().getPort());
    }

    /** Queues answers, one for each of the next requests. */
    public ScriptedHttp then(Reply... replies) {
        for (Reply reply : replies) {
            script.add(call -> reply);
        }
        return this;
    }

    public ScriptedHttp then(Function<Call, Reply> answer) {
        script.add(answer);
        return this;
    }

    /** Returns method, address and Authorization of each request so far. */
    public List<String> calls() {
        return calls;
    }

    private void answer(HttpExchange exchange) throws IOException {
        Call call = new Call(
                exchange.getRequestMethod(),
                exchange.getRequestURI(),
                exchange.getRequestHeaders(),
                exchange.getRequestBody().readAllBytes());
        calls.add((call.method() + " " + call.uri() + " " + call.header("Authorization")).strip());
        Reply reply = Objects.requireNonNullElse(script.poll(), service).apply(call);
        if (reply.sent() >= 0) {
            reply.headers().forEach(exchange.getResponseHeaders()::set);
            boolean empty = reply.body().length == 0 || call.method().equals("HEAD");
            exchange.sendResponseHeaders(reply.status(), empty ? -1 : reply.body().length);
            if (!empty) {
                exchange.getResponseBody().write(reply.body(), 0, reply.sent());
                exchange.getResponseBody().flush();
            }
        }
        if (reply.sent() < reply.body().length) {
            // The server closes the connection of a handler that fails.
            throw new IOException("cut by the script");
        }
        exchange.close();
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdown();
    }
}
