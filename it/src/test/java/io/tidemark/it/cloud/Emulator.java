package io.tidemark.it.cloud;

import static org.assertj.core.api.Assertions.assertThat;

import com.azure.core.util.DateTimeRfc1123;
import com.azure.storage.common.StorageSharedKeyCredential;
import io.tidemark.it.child.BuiltProgram;
import io.tidemark.pipeline.demo.scratch.ChildServer;
import io.tidemark.sinks.testing.cloud.CloudClient;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.opentest4j.TestAbortedException;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.GenericContainer;

/** An emulator of a cloud's store on loopback: a process if its program can be installed, otherwise a container. */
record Emulator(URI endpoint, Runnable end) implements AutoCloseable {
    static final String AZURE_KEY =
            Base64.getEncoder().encodeToString("the key of a test".getBytes(StandardCharsets.US_ASCII));

    private static final String AZURITE = "3.37.0";
    private static final String FAKE_GCS = "1.56.1";

    /** @throws TestAbortedException if there is neither the program nor a Docker engine */
    static Emulator azurite(Path directory) {
        return started(
                BuiltProgram.ofNpm("azurite-blob", "azurite@" + AZURITE),
                "azurite-blob, or npm",
                (host, port) -> List.of(
                        "--blobHost",
                        host,
                        "--blobPort",
                        port,
                        "--inMemoryPersistence",
                        // Otherwise Azurite takes the first part of a remote engine's host name for the account.
                        "--disableProductStyleUrl",
                        "--disableTelemetry",
                        "--silent"),
                Map.of("AZURITE_ACCOUNTS", CloudClient.ACCOUNT + ":" + AZURE_KEY),
                directory.resolve("azurite.log"),
                "mcr.microsoft.com/azure-storage/azurite:" + AZURITE,
                List.of("azurite-blob"));
    }

    /** @throws TestAbortedException if there is neither the program nor a Docker engine */
    static Emulator fakeGcs(Path directory) {
        String module = "github.com/fsouza/fake-gcs-server@v" + FAKE_GCS;
        return started(
                BuiltProgram.ofGo("fake-gcs-server", module),
                "fake-gcs-server (go install " + module + ", or an effort above 1)",
                (host, port) -> List.of(
                        "-scheme", "http", "-host", host, "-port", port, "-backend", "memory", "-log-level", "error"),
                Map.of(),
                directory.resolve("fake-gcs-server.log"),
                "fsouza/fake-gcs-server:" + FAKE_GCS,
                List.of());
    }

    private static Emulator started(
            Optional<Path> program,
            String needed,
            BiFunction<String, String, List<String>> options,
            Map<String, String> environment,
            Path log,
            String image,
            List<String> inImage) {
        int port = ChildServer.freePort();
        if (program.isPresent()) {
            List<String> command = new ArrayList<>(List.of(program.get().toString()));
            command.addAll(options.apply("127.0.0.1", "" + port));
            ChildServer process = new ChildServer(command, environment, List.of(port), log);
            process.start();
            return new Emulator(URI.create("http://127.0.0.1:" + port), process::kill);
        }
        if (!DockerClientFactory.instance().isDockerAvailable()) {
            throw new TestAbortedException("needs " + needed + ", or a Docker engine");
        }
        GenericContainer<?> container = new GenericContainer<>(image)
                .withEnv(environment)
                .withExposedPorts(port)
                .withCommand(Stream.concat(inImage.stream(), options.apply("0.0.0.0", "" + port).stream())
                        .toArray(String[]::new));
        container.start();
        return new Emulator(
                URI.create("http://" + container.getHost() + ":" + container.getMappedPort(port)), container::stop);
    }

    void newContainer(String name) throws IOException, InterruptedException {
        URI address = endpoint.resolve("/" + CloudClient.ACCOUNT + "/" + name + "?restype=container");
        Map<String, String> headers = Map.of(
                "x-ms-version", "2023-11-03", "x-ms-date", DateTimeRfc1123.toRfc1123String(OffsetDateTime.now()));
        HttpRequest.Builder request = HttpRequest.newBuilder(address).PUT(HttpRequest.BodyPublishers.noBody());
        headers.forEach(request::header);
        Map<String, String> signed = new HashMap<>(headers);
        signed.put("Content-Length", "0");
        send(request.header(
                "Authorization",
                new StorageSharedKeyCredential(CloudClient.ACCOUNT, AZURE_KEY)
                        .generateAuthorizationHeader(address.toURL(), "PUT", signed)));
    }

    void newBucket(String name) throws IOException, InterruptedException {
        send(HttpRequest.newBuilder(endpoint.resolve("/storage/v1/b"))
                .POST(HttpRequest.BodyPublishers.ofString("{\"name\": \"" + name + "\"}")));
    }

    private static void send(HttpRequest.Builder request) throws IOException, InterruptedException {
        HttpResponse<String> answer = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .build()
                .send(request.build(), HttpResponse.BodyHandlers.ofString());
        assertThat(answer.statusCode()).as(answer.body()).isBetween(200, 201);
    }

    @Override
    public void close() {
        end.run();
    }
}
