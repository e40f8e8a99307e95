package io.tidemark.it.s3;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.child.CondaProgram;
import io.tidemark.pipeline.tools.scratch.ChildServer;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/** A SeaweedFS server in one process, with plain HTTP on the loopback address. */
public final class SeaweedFs implements S3Server, AutoCloseable {

    private static final CondaProgram PROGRAM = new CondaProgram("weed", "seaweedfs=4.18");
    private static final Identity OWNER = new Identity("tidemark-owner", "owner-secret-of-a-test");
    private static final Duration READY = Duration.ofMinutes(2);
    private static final Duration PAUSE = Duration.ofMillis(200);

    private final int port = ChildServer.freePort();
    private final AtomicInteger buckets = new AtomicInteger();
    private final ChildServer process;

    /** @param directory an empty directory */
    SeaweedFs(Path directory) {
        List<String> command = new ArrayList<>(List.of(
                PROGRAM.file().toString(),
                "server",
                "-dir=.",
                "-ip=127.0.0.1",
                "-ip.bind=127.0.0.1",
                "-master.telemetry=false",
                // Each bucket takes several volumes.
                "-master.volumeSizeLimitMB=100",
                "-volume.max=100",
                "-filer.localSocket=" + directory.resolve("filer.sock"),
                "-s3",
                "-s3.port=" + port,
                "-s3.port.iceberg=0",
                "-s3.localSocket=" + directory.resolve("s3.sock")));
        for (String listener : List.of(
                "master.port",
                "master.port.grpc",
                "volume.port",
                "volume.port.grpc",
                "filer.port",
                "filer.port.grpc",
                "s3.port.grpc")) {
            command.add("-" + listener + "=" + ChildServer.freePort());
        }
        Map<String, String> environment = Map.of(
                "HOME", directory.toString(),
                "AWS_ACCESS_KEY_ID", OWNER.accessKey(),
                "AWS_SECRET_ACCESS_KEY", OWNER.secretKey());
        process = new ChildServer(command, environment, List.of(port), directory.resolve("weed.log"))
                .isolatedIn(directory);
        process.start();
    }

    @Override
    public String name() {
        return "SeaweedFS";
    }

    @Override
    public URI endpoint() {
        return URI.create("http://127.0.0.1:" + port);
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
        String bucket = "bucket-" + buckets.incrementAndGet();
        SignedRequests owner = new SignedRequests(endpoint(), OWNER);
        long deadline = System.nanoTime() + READY.toNanos();
        // The server listens before it is ready, and a bucket gets its volumes with its first object.
        for (String path : List.of("/" + bucket, "/" + bucket + "/ready")) {
            while (owner.send("PUT", path, Map.of(), Map.of(), path.endsWith("/ready") ? "x" : "")
                            .statusCode()
                    != 200) {
                assertThat(System.nanoTime()).as(process::lastLog).isLessThan(deadline);
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        }
        return bucket;
    }

    @Override
    public void close() {
        process.kill();
    }
}
