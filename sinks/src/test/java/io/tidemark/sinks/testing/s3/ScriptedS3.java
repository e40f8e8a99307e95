package io.tidemark.sinks.testing.s3;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A small S3 server for unit tests, over HTTP on a free loopback port. It keeps the bucket {@value #BUCKET} and others in
 * memory, accepts any signature, records each request, and plays faults. Each connection has a thread.
 *
 * <p>It knows PutObject and CompleteMultipartUpload with {@code If-None-Match: *}, GetObject with ranges, HeadObject,
 * ListObjectsV2 in pages, DeleteObject, CopyObject, multipart uploads and their listing, retention, and CRC-32C in headers and
 * trailers. It answers all other requests with 501. The client may close a connection at any time. Any other failure of the
 * server fails the test at {@link #close}.
 */
public final class ScriptedS3 implements AutoCloseable {

    /** The bucket that exists from the start. */
    public static final String BUCKET = "bucket";

    private final ServerSocket listening;
    private final Map<String, Bucket> buckets = new ConcurrentHashMap<>();
    private final Service service = new Service(buckets);
    private final List<Played> faults = new CopyOnWriteArrayList<>();
    private final List<S3Request> requests = new CopyOnWriteArrayList<>();
    private final List<Socket> sockets = new ArrayList<>();
    private final List<Throwable> failures = new CopyOnWriteArrayList<>();

    /** A fault, and how many requests it has counted. */
    private record Played(S3Fault fault, AtomicLong seen) {}

    private ScriptedS3(ServerSocket listening) {
        this.listening = listening;
        buckets.put(BUCKET, new Bucket());
    }

    /** Returns a server that plays these faults. If several hit a request, the first one decides. */
    public static ScriptedS3 playing(S3Fault... faults) {
        try {
            ScriptedS3 server = new ScriptedS3(new ServerSocket(0, 64, InetAddress.getLoopbackAddress()));
            server.play(faults);
            start(server::accept, "scripted-s3");
            return server;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Replaces all faults by these, and counts anew. Without arguments, the server has no faults. */
    public void play(S3Fault... now) {
        faults.clear();
        faults.addAll(Arrays.stream(now)
                .map(fault -> new Played(fault, new AtomicLong()))
                .toList());
    }

    public URI endpoint() {
        return URI.create("http://127.0.0.1:" + listening.getLocalPort());
    }

    public void makeBucket(String name) {
        buckets.put(name, new Bucket());
    }

    /** Returns all requests so far, in the order in which they arrived. */
    public List<S3Request> requests() {
        return List.copyOf(requests);
    }

    /** Returns the requests of one kind. */
    public List<S3Request> requests(S3Operation operation) {
        return requests.stream()
                .filter(request -> request.operation() == operation)
                .toList();
    }

    public void forgetRequests() {
        requests.clear();
    }

    /** Stores an object in {@value #BUCKET} directly, without any fault. */
    public void plant(String key, byte[] content) {
        bucket().put(key, content.clone(), Map.of());
    }

    /** Makes an object of {@value #BUCKET} older. */
    public void age(String key, Duration time) {
        Bucket.Stored object = Objects.requireNonNull(bucket().find(key), key);
        object.modified = Instant.now().minus(time);
    }

    /** Lists {@value #BUCKET} as SeaweedFS does: {@code a/z} comes before {@code a-b} and {@code a.b}. */
    public void listDirectoryByDirectory() {
        bucket().listDirectoryByDirectory();
    }

    /** Gives {@value #BUCKET} lifecycle rules, as XML like in S3's reference. */
    public void lifecycle(String configuration) {
        bucket().lifecycle(configuration);
    }

    /** Returns the content of an object in {@value #BUCKET}. */
    public byte[] content(String key) {
        Bucket.Stored object = bucket().find(key);
        if (object == null) {
            throw new AssertionError("no object " + key + ", there are " + keys());
        }
        return object.content.clone();
    }

    /** Returns the headers of the request that stored an object in {@value #BUCKET}, or that began its upload. */
    public Map<String, String> headers(String key) {
        Bucket.Stored object = bucket().find(key);
        if (object == null) {
            throw new AssertionError("no object " + key + ", there are " + keys());
        }
        return Map.copyOf(object.headers);
    }

    /** Returns the keys in {@value #BUCKET}, in order. */
    public List<String> keys() {
        return List.copyOf(bucket().from("", "").keySet());
    }

    /** Returns the keys of uploads in {@value #BUCKET} that are neither completed nor aborted. */
    public List<String> uploads() {
        return bucket().uploads().values().stream().map(upload -> upload.key).toList();
    }

    private Bucket bucket() {
        return buckets.get(BUCKET);
    }

    private void accept() throws IOException {
        while (true) {
            Socket socket;
            try {
                socket = listening.accept();
            } catch (SocketException closed) {
                return;
            }
            synchronized (sockets) {
                sockets.add(socket);
            }
            socket.setTcpNoDelay(true);
            start(() -> serve(socket), "scripted-s3-connection");
        }
    }

    private void serve(Socket socket) {
        try (socket;
                InputStream in = new BufferedInputStream(socket.getInputStream());
                OutputStream out = new BufferedOutputStream(socket.getOutputStream())) {
            while (true) {
                HttpHead head = HttpHead.read(in);
                if (head == null) {
                    return;
                }
                S3Request request = S3Request.of(head);
                requests.add(request);
                Exchange exchange = new Exchange(request, service, in, out);
                effect(request).play(exchange);
                if (!exchange.isOpen()) {
                    return;
                }
            }
        } catch (SocketException | EOFException gone) {
            // The client may close the connection at any time.
        } catch (IOException | InterruptedException | RuntimeException failure) {
            failures.add(failure);
        }
    }

    private S3Fault.Effect effect(S3Request request) {
        S3Fault.Effect effect = null;
        for (Played played : faults) {
            if (played.fault.concerns(request) && played.fault.hits(played.seen.incrementAndGet()) && effect == null) {
                effect = played.fault.effect();
            }
        }
        return effect == null ? exchange -> exchange.send(exchange.perform()) : effect;
    }

    private static void start(Work work, String name) {
        Thread thread = new Thread(() -> {
            try {
                work.run();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        thread.setName(name);
        thread.setDaemon(true);
        thread.start();
    }

    private interface Work {
        void run() throws IOException;
    }

    /** Closes all connections and accepts no new ones, like a server that is shut down. */
    @Override
    public void close() {
        try {
            listening.close();
            synchronized (sockets) {
                for (Socket socket : sockets) {
                    socket.close();
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (!failures.isEmpty()) {
            throw new AssertionError("the server failed", failures.get(0));
        }
    }
}
