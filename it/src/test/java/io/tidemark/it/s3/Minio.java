package io.tidemark.it.s3;

import io.tidemark.it.child.CondaProgram;
import io.tidemark.pipeline.demo.scratch.ChildServer;
import io.tidemark.pipeline.demo.servers.MinioProcess;
import java.net.URI;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Map;
import org.opentest4j.TestAbortedException;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.utility.DockerImageName;

/** A MinIO server, as a process if the program can be installed, otherwise or with {@code -Dtidemark.minio-in-container} in a container. */
public final class Minio extends LocalS3Server {
    public static final CondaProgram PROGRAM = new CondaProgram(MinioProcess.PROGRAM, MinioProcess.PACKAGE);
    /** MinIO has removed its images from Docker Hub. */
    private static final DockerImageName IMAGE =
            DockerImageName.parse("quay.io/minio/minio:RELEASE.2025-09-07T16-13-09Z");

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

    private final Runnable end;

    private Minio(URI endpoint, Runnable end) {
        super("MinIO", endpoint);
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
        return new Minio(onLoopback(port), process::kill);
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

    /** Makes a bucket with Object Lock. */
    public String newLockingBucket() {
        return newBucket(OBJECT_LOCK);
    }

    /** Makes a bucket whose default rule locks each object for three days in the mode COMPLIANCE. */
    public String newComplianceBucket() throws GeneralSecurityException {
        String bucket = newLockingBucket();
        new SignedRequests(endpoint(), OWNER)
                .configure(
                        bucket,
                        "object-lock",
                        "<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled><Rule><DefaultRetention>"
                                + "<Mode>COMPLIANCE</Mode><Days>3</Days></DefaultRetention></Rule></ObjectLockConfiguration>");
        return bucket;
    }

    @Override
    public void close() {
        end.run();
    }
}
