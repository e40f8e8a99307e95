package io.tidemark.it.s3;

import io.tidemark.it.child.BuiltProgram;
import io.tidemark.pipeline.demo.scratch.ChildServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.opentest4j.TestAbortedException;

/**
 * A versitygw server on a directory. Of the servers that run without Docker, it is closest to S3 in conditional writes,
 * checksums, versions and Object Lock. {@code go install} builds it, which takes minutes. So at effort 1 it is only used if it
 * is already there: where the system property {@code tidemark.versitygw} says, or where {@code go install} puts it.
 */
public final class VersityGateway extends LocalS3Server {
    private static final String MODULE = "github.com/versity/versitygw/cmd/versitygw@v1.8.0";

    private final ChildServer process;

    /**
     * Starts a server.
     *
     * @param program the executable file
     * @param directory an empty directory
     */
    VersityGateway(Path program, Path directory) {
        super("versitygw", onLoopback(ChildServer.freePort()));
        int port = endpoint().getPort();
        try {
            Files.createDirectories(directory.resolve("data"));
            Files.createDirectories(directory.resolve("versions"));
            Files.createDirectories(directory.resolve("iam"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        process = new ChildServer(
                List.of(
                        program.toString(),
                        "--port",
                        "127.0.0.1:" + port,
                        "--quiet",
                        "--keep-alive",
                        "--iam-dir",
                        directory.resolve("iam").toString(),
                        "posix",
                        "--versioning-dir",
                        directory.resolve("versions").toString(),
                        directory.resolve("data").toString()),
                Map.of("ROOT_ACCESS_KEY", OWNER.accessKey(), "ROOT_SECRET_KEY", OWNER.secretKey()),
                List.of(port),
                directory.resolve("versitygw.log"));
        process.start();
    }

    /**
     * Returns the executable file.
     *
     * @throws TestAbortedException if there is none; the message says what is missing
     */
    static Path program() {
        String named = System.getProperty("tidemark.versitygw", "");
        if (!named.isEmpty()) {
            return Path.of(named);
        }
        Path home = Path.of(System.getProperty("user.home"), "go/bin/versitygw");
        return Files.isExecutable(home)
                ? home
                : BuiltProgram.ofGo("versitygw", MODULE)
                        .orElseThrow(() -> new TestAbortedException(
                                "needs versitygw: go install " + MODULE + ", or Go and an effort above 1"));
    }

    /** Makes a bucket with versions and Object Lock. */
    public String newLockedBucket() {
        return newBucket(OBJECT_LOCK);
    }

    @Override
    public void close() {
        process.kill();
    }
}
