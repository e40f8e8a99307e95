package io.tidemark.it.s3;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.child.CondaProgram;
import io.tidemark.pipeline.demo.scratch.ChildServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A Garage server of one node, with plain HTTP on the loopback address. It has no conditional writes, and a region of its own. */
public final class Garage extends LocalS3Server {

    private static final CondaProgram PROGRAM = new CondaProgram("garage", "garage=2.2.0");

    private final List<String> command;
    private final ChildServer process;

    /** @param directory an empty directory */
    Garage(Path directory) {
        super("Garage", onLoopback(ChildServer.freePort()));
        int port = endpoint().getPort();
        int rpc = ChildServer.freePort();
        Path configuration = directory.resolve("garage.toml");
        try {
            Files.writeString(configuration, """
                    metadata_dir = "%1$s/meta"
                    data_dir = "%1$s/data"
                    db_engine = "sqlite"
                    replication_factor = 1
                    rpc_bind_addr = "127.0.0.1:%2$d"
                    rpc_public_addr = "127.0.0.1:%2$d"
                    rpc_secret = "%3$s"
                    [s3_api]
                    s3_region = "garage"
                    api_bind_addr = "127.0.0.1:%4$d"
                    """.formatted(directory, rpc, "6c".repeat(32), port));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        command = List.of(PROGRAM.file().toString(), "-c", configuration.toString());
        process = new ChildServer(with("server"), Map.of(), List.of(rpc, port), directory.resolve("garage.log"))
                .isolatedIn(directory);
        process.start();
        try {
            run(
                    "layout",
                    "assign",
                    "-z",
                    "test",
                    "-c",
                    "1G",
                    run("node", "id", "-q").replaceFirst("(?s)@.*", ""));
            run("layout", "apply", "--version", "1");
            run("key", "import", "--yes", OWNER.accessKey(), OWNER.secretKey());
        } catch (RuntimeException | AssertionError e) {
            process.kill();
            throw e;
        }
    }

    private List<String> with(String... words) {
        return Stream.concat(command.stream(), Stream.of(words)).toList();
    }

    private String run(String... words) {
        try {
            ProcessBuilder builder = new ProcessBuilder(with(words)).redirectErrorStream(true);
            builder.environment().put("RUST_LOG", "error");
            Process running = builder.start();
            String said = new String(running.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(running.onExit().join().exitValue()).as(said).isZero();
            return said;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public String newBucket() {
        String bucket = nextBucketName();
        run("bucket", "create", bucket);
        run("bucket", "allow", "--read", "--write", bucket, "--key", OWNER.accessKey());
        return bucket;
    }

    @Override
    public void close() {
        process.kill();
    }
}
