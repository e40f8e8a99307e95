package io.tidemark.packages;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.testcontainers.containers.BindMode;
import org.testcontainers.containers.Container;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;
import org.testcontainers.containers.startupcheck.OneShotStartupCheckStrategy;
import org.testcontainers.containers.wait.strategy.Wait;

/** MinIO, PyKMIP, PostgreSQL and Tidemark's image on one network, through Testcontainers. Volumes are in the host's {@code /srv/stack}. */
final class ContainerStack implements AutoCloseable {
    static final String DATA = "/var/lib/postgresql/data";
    private static final Duration PATIENCE = Duration.ofMinutes(5);

    private static final String CONFIGURATION = """
            cluster:
              main: { data-directory: /var/lib/postgresql/data, connection: host=/run/postgresql user=postgres }
            repository:
              minio: { s3: { endpoint: "http://minio:9000", bucket: pg-backups, access-key: "env:MINIO_ROOT_USER", secret-key: "env:MINIO_ROOT_PASSWORD" } }
            keys:
              provider:
                kms: { kmip: { hosts: [ "kms:5696" ], certificate: /etc/tidemark/client.crt, key: /etc/tidemark/client.key, trust: /etc/tidemark/ca.crt } }
              recipients: [ { provider: kms, key: tidemark-main } ]
            """;

    private final TestHost host;
    private final Network network = Network.newNetwork();
    private final List<GenericContainer<?>> containers = new ArrayList<>();

    private ContainerStack(TestHost host) {
        this.host = host;
    }

    /** Starts the store and the key server. */
    static ContainerStack on(TestHost host) throws IOException {
        // Without this socket, Testcontainers would look for an engine of the machine.
        Path socket = Release.TARGET.resolve("engine.sock");
        assertThat(System.getenv("DOCKER_HOST")).isEqualTo("unix://" + socket);
        Files.deleteIfExists(socket);
        assertThat(Files.createSymbolicLink(socket, host.shared().resolve("engine.sock")))
                .exists();

        host.write("/srv/stack/keys/tidemark.yaml", CONFIGURATION);
        host.succeed("mkdir -p /srv/stack/minio/pg-backups");
        ContainerStack stack = new ContainerStack(host);
        GenericContainer<?> kms = stack.container("localhost/kms:latest", Map.of("keys", "/clients"))
                .withNetworkAliases("kms");
        kms.start();
        stack.container("quay.io/minio/minio:RELEASE.2025-09-07T16-13-09Z", Map.of("minio", "/data"))
                .withNetworkAliases("minio")
                .withEnv(Map.of("MINIO_UPDATE", "off", "MINIO_BROWSER", "off"))
                .withCommand("server", "/data")
                .waitingFor(Wait.forLogMessage("API:.*", 1).withStartupTimeout(PATIENCE))
                .start();
        Wait.forSuccessfulCommand("bash -c ': </dev/tcp/127.0.0.1/5696'")
                .withStartupTimeout(PATIENCE)
                .waitUntilReady(kms);
        return stack;
    }

    /** Starts a server on the volume of this name, and returns when it accepts writes. */
    GenericContainer<?> postgres(String volume) throws IOException {
        GenericContainer<?> server = container("localhost/server:latest", volumesOf(volume))
                .withEnv("POSTGRES_PASSWORD", "test")
                .withCommand("postgres", "-c", "archive_mode=on", "-c", "archive_command=tidemark archive-push %p")
                .waitingFor(
                        Wait.forLogMessage(".*ready to accept connections.*", 1).withStartupTimeout(PATIENCE));
        server.start();
        return server;
    }

    /** Runs a command in a container of Tidemark's image, with a read-only root. It must succeed. */
    void tidemark(String volume, String... words) throws IOException {
        container("localhost/tidemark:" + Release.VERSION, volumesOf(volume))
                .withCreateContainerCmdModifier(create -> create.getHostConfig().withReadonlyRootfs(true))
                .withCommand(words)
                .withStartupCheckStrategy(new OneShotStartupCheckStrategy().withTimeout(PATIENCE))
                .start();
    }

    static String sql(GenericContainer<?> server, String statement) throws IOException, InterruptedException {
        Container.ExecResult result = server.execInContainer("psql", "-U", "postgres", "-XAtqc", statement);
        assertThat(result.getExitCode()).as(result.getStderr()).isZero();
        return result.getStdout().strip();
    }

    private static Map<String, String> volumesOf(String data) {
        return Map.of(data, DATA, data + "-socket", "/run/postgresql", "keys", "/etc/tidemark");
    }

    private GenericContainer<?> container(String image, Map<String, String> volumes) throws IOException {
        GenericContainer<?> container = new GenericContainer<>(image)
                .withImagePullPolicy(any -> false)
                .withNetwork(network)
                .withEnv(Map.of("MINIO_ROOT_USER", "owner-of-a-test", "MINIO_ROOT_PASSWORD", "secret-of-a-test"))
                .withLogConsumer(frame -> System.out.print(image + ": " + frame.getUtf8String()));
        for (Map.Entry<String, String> volume : volumes.entrySet()) {
            host.succeed("install -d -o 999 -g 999 -m 700 /srv/stack/" + volume.getKey());
            container.withFileSystemBind("/srv/stack/" + volume.getKey(), volume.getValue(), BindMode.READ_WRITE);
        }
        containers.add(container);
        return container;
    }

    @Override
    public void close() {
        containers.forEach(GenericContainer::stop);
        network.close();
    }
}
