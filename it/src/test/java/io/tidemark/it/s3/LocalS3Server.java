package io.tidemark.it.s3;

import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/** What the S3 servers with plain HTTP have in common. A subclass starts its program, and makes buckets. */
public abstract class LocalS3Server implements S3Server, AutoCloseable {
    /** Garage prescribes the form of both. */
    static final Identity OWNER = new Identity("GK" + "0a".repeat(12), "5b".repeat(32));

    static final Map<String, String> OBJECT_LOCK = Map.of("x-amz-bucket-object-lock-enabled", "true");
    private static final Duration READY = Duration.ofMinutes(2);
    private static final Duration PAUSE = Duration.ofMillis(100);

    private final String name;
    private final URI endpoint;
    private final AtomicInteger buckets = new AtomicInteger();

    LocalS3Server(String name, URI endpoint) {
        this.name = name;
        this.endpoint = endpoint;
    }

    static URI onLoopback(int port) {
        return URI.create("http://127.0.0.1:" + port);
    }

    @Override
    public final String name() {
        return name;
    }

    @Override
    public final URI endpoint() {
        return endpoint;
    }

    @Override
    public final Identity owner() {
        return OWNER;
    }

    @Override
    public final Optional<Path> authority() {
        return Optional.empty();
    }

    @Override
    public String newBucket() {
        return newBucket(Map.of());
    }

    final String newBucket(Map<String, String> headers) {
        String bucket = nextBucketName();
        put("/" + bucket, headers, "");
        return bucket;
    }

    final String nextBucketName() {
        return "bucket-" + buckets.incrementAndGet();
    }

    /** Sends a PUT as the owner, and repeats it while the server is starting. A server listens before it is ready. */
    final void put(String path, Map<String, String> headers, String body) {
        SignedRequests owner = new SignedRequests(endpoint, OWNER);
        long deadline = System.nanoTime() + READY.toNanos();
        HttpResponse<String> answer = owner.send("PUT", path, Map.of(), headers, body);
        while (answer.statusCode() != 200) {
            if (!mayBeStarting(answer.statusCode()) || System.nanoTime() > deadline) {
                throw new AssertionError(name + " refuses " + path + ": " + answer.statusCode() + " " + answer.body());
            }
            LockSupport.parkNanos(PAUSE.toNanos());
            answer = owner.send("PUT", path, Map.of(), headers, body);
        }
    }

    boolean mayBeStarting(int status) {
        return status == 503;
    }

    @Override
    public abstract void close();
}
