package io.tidemark.it.kmip;

import io.tidemark.it.child.VirtualEnvironment;
import io.tidemark.kmip.testing.Pki;
import io.tidemark.pipeline.demo.scratch.ChildServer;
import io.tidemark.pipeline.demo.servers.PyKmipProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.opentest4j.TestAbortedException;

/**
 * A PyKMIP server in its own process, over TLS 1.2 with an EC certificate, with its keys in an SQLite database. It is installed
 * in a virtual environment when a test first needs it.
 */
public final class PyKmip extends KmsProcess {
    public static final VirtualEnvironment PROGRAM =
            new VirtualEnvironment("pykmip", "kmip", PyKmipProcess.PACKAGES.toArray(String[]::new));

    /** Runs the script in its first argument with a clock that is ahead by some seconds. */
    private static final String WITH_CLOCK_AHEAD = """
            import runpy, sys, time
            now = time.time
            time.time = lambda: now() + %d
            sys.argv.pop(0)
            runpy.run_path(sys.argv[0], run_name="__main__")
            """;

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
        Path settings = log.resolveSibling(PyKmipProcess.SETTINGS);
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
        List<String> python = new ArrayList<>(List.of(PROGRAM.interpreter().toString()));
        if (!setup.clockAhead.isZero()) {
            python.addAll(List.of("-c", WITH_CLOCK_AHEAD.formatted(setup.clockAhead.toSeconds())));
        }
        int port = ChildServer.freePort();
        Pki pki;
        try {
            pki = Pki.in(Files.createDirectory(directory.resolve("pki")));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        PyKmipProcess.ServerFiles files = new PyKmipProcess.ServerFiles(
                pki.file(setup.certificate), pki.file(setup.key), pki.file("ca.crt"), setup.database);
        PyKmip server = new PyKmip(
                pki, port, PyKmipProcess.of(python, directory, port, files), directory.resolve(PyKmipProcess.LOG));
        server.start();
        return server;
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
