package io.tidemark.pipeline.demo;

import static io.tidemark.pipeline.demo.DemoOutput.fill;

import io.tidemark.crypto.tde.keys.ProviderFile;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.demo.scratch.ChildServer;
import io.tidemark.pipeline.demo.scratch.ScratchDirectory;
import io.tidemark.pipeline.demo.servers.MinioProcess;
import io.tidemark.pipeline.demo.servers.PyKmipProcess;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The S3 server and the KMIP server of {@link StackDemo}. They listen on the loopback address, and {@link #close} kills them. */
final class StackServers implements AutoCloseable {
    private static final String ACCESS_KEY = "harbour";

    private final DemoCluster cluster;
    private final ScratchDirectory scratch;
    private final DemoOutput output;
    private @Nullable ChildServer kms;
    private @Nullable ChildServer s3;
    private int s3Port;

    StackServers(DemoCluster cluster, DemoOutput output) {
        this.cluster = cluster;
        this.scratch = cluster.scratch();
        this.output = output;
    }

    /** Starts PyKMIP, and returns how a client reaches it. */
    ProviderFile.KmipOptions startKms(List<String> python) {
        DemoCertificates certificates = new DemoCertificates(scratch, cluster.random(), output.now());
        DemoCertificates.Issued own = certificates.forServer(PyKmipProcess.HOST);
        DemoCertificates.Issued client = certificates.forClient("harbour");
        Path directory = scratch.given("kms");
        int port = ChildServer.freePort();
        PyKmipProcess.ServerFiles files = new PyKmipProcess.ServerFiles(
                own.certificate(), own.key(), certificates.authority(), directory.resolve("keys.sqlite"));
        try {
            ChildServer started = PyKmipProcess.of(scratch.account().command(python), directory, port, files);
            kms = started;
            started.start();
        } catch (UncheckedIOException e) {
            throw new KeysFailed(notStarted("PyKMIP", e), e);
        }
        output.say(fill(
                "PyKMIP, a KMIP server, listens on %s:%d and wants a client certificate.", PyKmipProcess.HOST, port));
        return new ProviderFile.KmipOptions(
                PyKmipProcess.HOST,
                port,
                client.certificate().toString(),
                client.key().toString(),
                certificates.authority().toString());
    }

    /** Starts MinIO, and returns a client for it, which the caller closes. */
    DemoBuckets startS3(List<String> minio) {
        String secret = cluster.token();
        scratch.givenFile("s3.id", ACCESS_KEY.getBytes(StandardCharsets.UTF_8));
        scratch.givenFile("s3.secret", secret.getBytes(StandardCharsets.UTF_8));
        s3Port = ChildServer.freePort();
        ChildServer started =
                MinioProcess.of(scratch.account().command(minio), scratch.given("s3"), s3Port, ACCESS_KEY, secret);
        s3 = started;
        try {
            started.start();
        } catch (UncheckedIOException e) {
            throw new StoreFailed(notStarted("MinIO", e), e);
        }
        output.say("MinIO, an S3 server, listens on " + endpoint().getAuthority() + ".");
        return new DemoBuckets(endpoint(), ACCESS_KEY, secret);
    }

    /** Prints why a server did not start, and returns the message of the error. */
    private String notStarted(String server, UncheckedIOException failure) {
        if (!Thread.currentThread().isInterrupted()) {
            output.quote(String.valueOf(
                    Objects.requireNonNullElse(failure.getCause(), failure).getMessage()));
        }
        return server + " did not start; its output is above";
    }

    private URI endpoint() {
        return URI.create("http://127.0.0.1:" + s3Port);
    }

    /** Returns the settings of a repository in a bucket of the S3 server. */
    String repository(String bucket) {
        return fill(
                "{ s3: { bucket: %s, endpoint: \"%s\", region: %s, access-key: \"file:%4$s/s3.id\", secret-key: \"file:%4$s/s3.secret\" } }",
                bucket, endpoint(), DemoBuckets.REGION, scratch.root());
    }

    void killKms() {
        if (kms != null) {
            kms.kill();
        }
    }

    @Override
    public void close() {
        killKms();
        if (s3 != null) {
            s3.kill();
        }
    }
}
