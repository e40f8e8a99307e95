package io.tidemark.it.kmip;

import io.tidemark.it.child.ChildServer;
import io.tidemark.it.child.VirtualEnvironment;
import io.tidemark.kmip.testing.Pki;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.opentest4j.TestAbortedException;

/**
 * A PyKMIP server in its own process, over TLS 1.2 with an EC certificate, with its keys in an SQLite database. It is installed
 * in a virtual environment when a test first needs it.
 */
public final class PyKmip extends KmsProcess {
    private static final VirtualEnvironment PROGRAM =
            new VirtualEnvironment("pykmip", "kmip", "pykmip==0.11.0", "SQLAlchemy<2", "cryptography<43");

    /**
     * The settings of a server.
     *
     * @param certificate file name of the server's certificate in {@link Pki}
     * @param key file name of its private key
     * @param database file with the keys; two servers can share it
     * @param clockAhead how far the server's clock is ahead of the real time
     */
    public record Setup(String certificate, String key, Path database, Duration clockAhead) {
        /** Returns settings with an EC certificate and the correct time. */
        public static Setup on(Path database) {
            return new Setup("server-ec.crt", "server-ec.key", database, Duration.ZERO);
        }

        public Setup showing(String otherCertificate, String itsKey) {
            return new Setup(otherCertificate, itsKey, database, clockAhead);
        }

        public Setup clockAhead(Duration ahead) {
            return new Setup(certificate, key, database, ahead);
        }
    }

    private final Path log;

    private PyKmip(Pki pki, int port, ChildServer process, Path log) {
        super(pki, port, process);
        this.log = log;
    }

    /** Does what the manual advises for a server that was started with the RSA certificate. */
    public void restartWithEcCertificate() throws IOException {
        kill();
        Path settings = log.resolveSibling("server.conf");
        Files.writeString(settings, Files.readString(settings).replaceAll("/server\\.(crt|key)", "/server-ec.$1"));
        start();
    }

    /** Returns how often the server was asked for an operation, such as {@code Get}. */
    public long requests(String operation) throws IOException {
        return Files.readAllLines(log).stream()
                .filter(line -> line.endsWith("Processing operation: " + operation))
                .count();
    }

    /**
     * Starts a server.
     *
     * @param directory an empty directory
     * @throws TestAbortedException if PyKMIP cannot be installed; the message says what is missing
     */
    public static PyKmip startedIn(Path directory) {
        return startedIn(directory, Setup.on(directory.resolve("keys.sqlite")));
    }

    public static PyKmip startedIn(Path directory, Setup setup) {
        Path interpreter = PROGRAM.interpreter();
        int port = ChildServer.freePort();
        Pki pki;
        try {
            pki = Pki.in(Files.createDirectory(directory.resolve("pki")));
            Files.createDirectory(directory.resolve("policy"));
            Files.writeString(
                    directory.resolve("server.conf"),
                    configuration(setup, directory, pki, port),
                    StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Path script = Path.of(System.getProperty("tidemark.root"), "it/src/test/resources/kmip/serve.py");
        ChildServer process = new ChildServer(
                List.of(
                        interpreter.toString(),
                        script.toString(),
                        "--config_path=" + directory.resolve("server.conf"),
                        "--log_path=/dev/null"),
                Map.of("CLOCK_AHEAD_SECONDS", Long.toString(setup.clockAhead.toSeconds())),
                List.of(port),
                directory.resolve("pykmip.log"));
        PyKmip server = new PyKmip(pki, port, process, directory.resolve("pykmip.log"));
        server.start();
        return server;
    }

    private static String configuration(Setup setup, Path directory, Pki pki, int port) {
        return """
                [server]
                hostname=%s
                port=%d
                certificate_path=%s
                key_path=%s
                ca_path=%s
                auth_suite=TLS1.2
                policy_path=%s
                enable_tls_client_auth=True
                logging_level=INFO
                database_path=%s
                """.formatted(
                        HOST,
                        port,
                        pki.file(setup.certificate),
                        pki.file(setup.key),
                        pki.file("ca.crt"),
                        directory.resolve("policy"),
                        setup.database);
    }

    @Override
    public String name() {
        return "PyKMIP 0.11.0";
    }

    @Override
    public ServerBehaviour behaviour() {
        return ServerBehaviour.PYKMIP;
    }
}
