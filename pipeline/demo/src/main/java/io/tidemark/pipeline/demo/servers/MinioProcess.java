package io.tidemark.pipeline.demo.servers;

import io.tidemark.pipeline.demo.scratch.ChildServer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Says how to run MinIO, an S3 server, with plain HTTP on the loopback address. */
public final class MinioProcess {
    public static final String PROGRAM = "minio";

    /** The package for {@link PackageInstaller#withMicromamba}. */
    public static final String PACKAGE = "minio-server=2025.01.20.14.49.07";

    private MinioProcess() {}

    /**
     * Returns a server that is not started yet. It listens a moment before it is ready, and answers with 503 meanwhile.
     *
     * @param program the command that runs MinIO, without arguments
     * @param directory an empty directory, in which the server may write
     */
    public static ChildServer of(List<String> program, Path directory, int port, String accessKey, String secretKey) {
        List<String> command = new ArrayList<>(program);
        command.addAll(List.of(
                "server",
                "--quiet",
                "--address",
                "127.0.0.1:" + port,
                directory.resolve("data").toString()));
        Map<String, String> environment = Map.of(
                "HOME",
                directory.toString(),
                "MINIO_ROOT_USER",
                accessKey,
                "MINIO_ROOT_PASSWORD",
                secretKey,
                // The console would listen on all addresses, and the search for updates would call MinIO's makers.
                "MINIO_BROWSER",
                "off",
                "MINIO_UPDATE",
                "off");
        return new ChildServer(command, environment, List.of(port), directory.resolve("minio.log"))
                .isolatedIn(directory);
    }
}
