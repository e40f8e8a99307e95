package io.tidemark.it.s3;

import io.tidemark.it.child.CondaProgram;
import io.tidemark.pipeline.demo.scratch.ChildServer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A SeaweedFS server in one process, with plain HTTP on the loopback address. */
public final class SeaweedFs extends LocalS3Server {

    private static final CondaProgram PROGRAM = new CondaProgram("weed", "seaweedfs=4.18");

    private final ChildServer process;

    /** @param directory an empty directory */
    SeaweedFs(Path directory) {
        super("SeaweedFS", onLoopback(ChildServer.freePort()));
        int port = endpoint().getPort();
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
    public String newBucket() {
        String bucket = super.newBucket();
        // A bucket gets its volumes with its first object.
        put("/" + bucket + "/ready", Map.of(), "x");
        return bucket;
    }

    @Override
    boolean mayBeStarting(int status) {
        return true;
    }

    @Override
    public void close() {
        process.kill();
    }
}
