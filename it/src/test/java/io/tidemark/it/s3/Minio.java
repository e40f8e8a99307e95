package io.tidemark.it.s3;

import io.tidemark.it.child.CondaProgram;
import io.tidemark.pipeline.tools.scratch.ChildServer;
import io.tidemark.pipeline.tools.servers.MinioProcess;
import java.net.URI;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.opentest4j.TestAbortedException;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.utility.DockerImageName;

/** A MinIO server, as a process if the program can be installed, otherwise or with {@code -Dtidemark.minio-in-container} in a container. */
public final class Minio implements S3Server, AutoCloseable {
    public static final CondaProgram PROGRAM = new CondaProgram(MinioProcess.PROGRAM, MinioProcess.PACKAGE);
    /** MinIO has removed its images from Docker Hub. */
    private static final DockerImageName IMAGE =
            DockerImageName.parse("quay.io/minio/minio:RELEASE.2025-09-07T16-13-09Z");

    private static final Identity OWNER = new Identity("tidemark-owner", "owner-secret-of-a-test");
    private static final Map<String, String> ENVIRONMENT = Map.of(
            "MINIO_ROOT_USER",
            OWNER.accessKey(),
            "MINIO_ROOT_PASSWORD",
            OWNER.secretKey(),
            "MINIO_BROWSER",
            "off",
            "MINIO_UPDATE",
            "off");
    private static final int PORT = 9000;
    private static final int UNAVAILABLE = 503;
    private static final Duration READY = Duration.ofMinutes(1);
    private static final Duration PAUSE = Duration.ofMillis(100);

    private final URI endpoint;
    private final Runnable end;
    private final AtomicInteger buckets = new AtomicInteger();

    private Minio(URI endpoint, Runnable end) {
        this.endpoint = endpoint;
        this.end = end;
    }

    /**
     * Starts a server.
     *
     * @param directory an empty directory
     * @throws TestAbortedException if there is neither the program nor a Docker engine
     */
    static Minio startedIn(Path directory) {
        if (Boolean.getBoolean("tidemark.minio-in-container")) {
            return inContainer();
        }
        Path program;
        try {
            program = PROGRAM.file();
        } catch (TestAbortedException absent) {
            if (!DockerClientFactory.instance().isDockerAvailable()) {
                throw new TestAbortedException(absent.getMessage() + ", or a Docker engine for " + IMAGE, absent);
            }
            return inContainer();
        }
        int port = ChildServer.freePort();
        ChildServer process =
                MinioProcess.of(List.of(program.toString()), directory, port, OWNER.accessKey(), OWNER.secretKey());
        process.start();
        return new Minio(URI.create("http://127.0.0.1:" + port), process::kill);
    }

    private static Minio inContainer() {
        GenericContainer<?> container = new GenericContainer<>(IMAGE)
                .withEnv(ENVIRONMENT)
                .withCommand("server", "/data")
                .withExposedPorts(PORT)
                .waitingFor(Wait.forHttp("/minio/health/ready").forPort(PORT));
        container.start();
        return new Minio(
                URI.create("http://" + container.getHost() + ":" + container.getMappedPort(PORT)), container::stop);
    }

    @Override
    public String name() {
        return "MinIO";
    }

    @Override
    public URI endpoint() {
        return endpoint;
    }

    @Override
    public Identity owner() {
        return OWNER;
    }

    @Override
    public Optional<Path> authority() {
        return Optional.empty();
    }

    @Override
    public String newBucket() {
        return newBucket(Map.of());
    }

    /** Makes a bucket with Object Lock. */
    public String newLockingBucket() {
        return newBucket(Map.of("x-amz-bucket-object-lock-enabled", "true"));
    }

    /** Makes a bucket whose default rule locks each object for three days in the mode COMPLIANCE. */
    public String newComplianceBucket() throws GeneralSecurityException {
        String bucket = newLockingBucket();
        new SignedRequests(endpoint, OWNER)
                .configure(
                        bucket,
                        "object-lock",
                        "<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled><Rule><DefaultRetention>"
                                + "<Mode>COMPLIANCE</Mode><Days>3</Days></DefaultRetention></Rule></ObjectLockConfiguration>");
        return bucket;
    }

    private String newBucket(Map<String, String> headers) {
        String bucket = "bucket-" + buckets.incrementAndGet();
        SignedRequests owner = new SignedRequests(endpoint, OWNER);
        long deadline = System.nanoTime() + READY.toNanos();
        int answer = owner.send("PUT", "/" + bucket, Map.of(), headers, "").statusCode();
        // The server listens before it is ready.
        while (answer == UNAVAILABLE && System.nanoTime() < deadline) {
            LockSupport.parkNanos(PAUSE.toNanos());
            answer = owner.send("PUT", "/" + bucket, Map.of(), headers, "").statusCode();
        }
        if (answer != 200) {
            throw new AssertionError("no bucket: " + answer);
        }
        return bucket;
    }

    @Override
    public void close() {
        end.run();
    }
}
