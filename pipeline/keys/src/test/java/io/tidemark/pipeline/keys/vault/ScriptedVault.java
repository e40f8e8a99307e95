package io.tidemark.pipeline.keys.vault;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;

/**
 * A KV store that speaks HTTP. It has versions, tokens, policies and conditions like Vault 1.15, and can give any other answer.
 * Its version is 2 unless a test changes that. Each connection has a thread and one request.
 */
public final class ScriptedVault implements AutoCloseable {
    private final ServerSocket listener;
    private final Thread listening;
    private final Map<String, List<byte[]>> secrets = new HashMap<>();
    private final List<String> requests = Collections.synchronizedList(new ArrayList<>());
    private final AtomicInteger connections = new AtomicInteger();
    private volatile String token = "s.first";
    private volatile Script script = null;
    private volatile Set<String> capabilities = Set.of("create", "read", "update");
    private volatile Kind kind = Kind.VERSION_2;
    /** What a store of version 1 received, by the path below the mount. */
    private final Map<String, String> written = new HashMap<>();

    /** What is mounted at {@code secret}. */
    public enum Kind {
        VERSION_1,
        VERSION_2,
        /** Version 2 behind a proxy that allows only requests for secrets. */
        VERSION_2_THAT_IS_NOT_NAMED
    }

    /** Answers instead of the store. */
    @FunctionalInterface
    public interface Script {
        /**
         * @param request head and body
         * @return null to let the store answer
         */
        byte[] answer(String request, OutputStream raw) throws IOException;
    }

    public ScriptedVault() {
        this(null);
    }

    /** @param tls null for http */
    public ScriptedVault(SSLContext tls) {
        try {
            InetAddress here = InetAddress.getByName("127.0.0.1");
            listener = tls == null
                    ? new ServerSocket(0, 50, here)
                    : tls.getServerSocketFactory().createServerSocket(0, 50, here);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        listening = new Thread(this::listen, "scripted vault");
        listening.setDaemon(true);
        listening.start();
    }

    public int port() {
        return listener.getLocalPort();
    }

    /** Adds a version of the key with this name. */
    public void put(String name, byte[] key) {
        put(name, "\"key\":\"" + Base64.getEncoder().encodeToString(key) + "\"");
    }

    /** Adds a version with these fields in JSON; null for a destroyed version. */
    public synchronized void put(String name, String fields) {
        secrets.computeIfAbsent(name, any -> new ArrayList<>()).add(fields == null ? null : fields.getBytes(UTF_8));
    }

    public synchronized void destroy(String name, int version) {
        secrets.get(name).set(version - 1, null);
    }

    public synchronized void remove(String name) {
        secrets.remove(name);
    }

    public synchronized String fields(String name) {
        List<byte[]> versions = secrets.get(name);
        return new String(versions.get(versions.size() - 1), UTF_8);
    }

    /** Accepts only this token from now on. */
    public void letIn(String other) {
        token = other;
    }

    /** Sets the token's rights for secrets. */
    public void allow(String... only) {
        capabilities = Set.of(only);
    }

    public void become(Kind other) {
        kind = other;
    }

    /** Returns everything in a store of version 1 by its path below the mount. Changes to the map change the store. */
    public Map<String, String> writtenInVersionOne() {
        return written;
    }

    /** Answers by this script from now on; null ends this. */
    public void play(Script answers) {
        script = answers;
    }

    /** Answers every request in this way. */
    public void play(String status, String body) {
        script = (request, raw) -> http(status, body);
    }

    /** Returns the first lines and header fields of all requests. */
    public List<String> requests() {
        return List.copyOf(requests);
    }

    public int connections() {
        return connections.get();
    }

    public static byte[] http(String status, String body) {
        return ("HTTP/1.1 " + status + "\r\nContent-Type: application/json\r\nContent-Length: "
                        + body.getBytes(UTF_8).length + "\r\n\r\n" + body)
                .getBytes(UTF_8);
    }

    @Override
    public void close() {
        try {
            listener.close();
            // The thread may still accept one connection.
            listening.join();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private void listen() {
        while (!listener.isClosed()) {
            try {
                Socket socket = listener.accept();
                connections.incrementAndGet();
                Thread thread = new Thread(() -> serve(socket), "scripted vault, one request");
                thread.setDaemon(true);
                thread.start();
            } catch (SocketException closed) {
                return;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private void serve(Socket socket) {
        try (socket) {
            String request = request(socket.getInputStream());
            requests.add(request);
            OutputStream out = socket.getOutputStream();
            Script played = script;
            byte[] answer = played == null ? null : played.answer(request, out);
            out.write(answer == null ? stored(request) : answer);
            out.flush();
        } catch (SSLException | SocketException refused) {
            // The client has refused this server, which is the purpose of some tests.
            requests.add("refused: " + refused.getMessage());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String request(InputStream raw) throws IOException {
        BufferedInputStream in = new BufferedInputStream(raw);
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            int one = in.read();
            if (one < 0) {
                throw new SocketException("closed before a request");
            }
            head.append((char) one);
        }
        int length = 0;
        for (String line : head.toString().split("\r\n")) {
            if (line.startsWith("Content-Length: ")) {
                length = Integer.parseInt(line.substring(16));
            }
        }
        return head + new String(in.readNBytes(length), US_ASCII);
    }

    private synchronized byte[] stored(String request) {
        if (!request.contains("X-Vault-Token: " + token + "\r\n")) {
            return http("403 Forbidden", "{\"errors\":[\"permission denied\"]}");
        }
        String[] words = request.split(" ", 3);
        String path = words[1];
        if (path.equals("/v1/sys/internal/ui/mounts/secret") && kind != Kind.VERSION_2_THAT_IS_NOT_NAMED) {
            return http(
                    "200 OK",
                    "{\"data\":{\"options\":" + (kind == Kind.VERSION_1 ? "null" : "{\"version\":\"2\"}")
                            + ",\"path\":\"secret/\",\"type\":\"kv\"}}");
        }
        if (path.equals("/v1/sys/capabilities-self")) {
            return http("200 OK", "{\"data\":{\"capabilities\":[\"" + String.join("\",\"", capabilities) + "\"]}}");
        }
        if (kind == Kind.VERSION_1 && path.startsWith("/v1/secret/")) {
            return ofVersionOne(words[0], path.substring(11), request);
        }
        if (!path.startsWith("/v1/secret/data/")) {
            return http("404 Not Found", "{\"errors\":[\"no handler for route\"]}");
        }
        String version = path.contains("?version=") ? path.substring(path.indexOf('=') + 1) : null;
        String name = path.substring(16).replaceAll("\\?.*", "");
        List<byte[]> versions = secrets.get(name);
        if (!capabilities.contains(words[0].equals("GET") ? "read" : versions == null ? "create" : "update")) {
            return http("403 Forbidden", "{\"errors\":[\"permission denied\"]}");
        }
        return words[0].equals("POST") ? written(name, versions, request) : read(versions, version);
    }

    /** Stores and returns any JSON at any path, and ignores conditions. */
    private byte[] ofVersionOne(String method, String path, String request) {
        if (method.equals("POST")) {
            written.put(path, request.substring(request.indexOf("\r\n\r\n") + 4));
            return "HTTP/1.1 204 No Content\r\n\r\n".getBytes(US_ASCII);
        }
        String there = written.get(path);
        return there == null
                ? http("404 Not Found", "{\"errors\":[]}")
                : http("200 OK", "{\"data\":" + there + ",\"warnings\":null}");
    }

    private static byte[] read(List<byte[]> versions, String version) {
        int number = versions == null ? 0 : version == null ? versions.size() : Integer.parseInt(version);
        if (number == 0 || number > versions.size()) {
            return http("404 Not Found", "{\"errors\":[]}");
        }
        byte[] fields = versions.get(number - 1);
        String metadata =
                "\"metadata\":{\"created_time\":\"2026-11-27T02:00:00Z\",\"custom_metadata\":null,\"deletion_time\":\"\","
                        + "\"destroyed\":" + (fields == null) + ",\"version\":" + number + "}";
        return fields == null
                ? http("404 Not Found", "{\"data\":{\"data\":null," + metadata + "}}")
                : http(
                        "200 OK",
                        "{\"request_id\":\"7d0b\",\"lease_id\":\"\",\"renewable\":false,\"data\":{\"data\":{"
                                + new String(fields, UTF_8) + "}," + metadata
                                + "},\"wrap_info\":null,\"warnings\":null}");
    }

    private byte[] written(String name, List<byte[]> versions, String request) {
        if (request.contains("\"cas\":0") && versions != null) {
            return http(
                    "400 Bad Request", "{\"errors\":[\"check-and-set parameter did not match the current version\"]}");
        }
        String body = request.substring(request.indexOf("\r\n\r\n") + 4);
        int start = body.indexOf("\"data\":{") + 8;
        put(name, body.substring(start, body.indexOf('}', start)));
        return http(
                "200 OK", "{\"data\":{\"created_time\":\"2026-11-27T02:00:00Z\",\"version\":1,\"destroyed\":false}}");
    }
}
