package io.tidemark.pipeline.demo.servers;

import io.tidemark.pipeline.demo.scratch.ChildServer;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/** Says how to run PyKMIP, a KMIP server, with TLS 1.2 on the loopback address. Its clients need a certificate. */
public final class PyKmipProcess {
    public static final String HOST = "127.0.0.1";

    /** The packages for {@link PackageInstaller#withPip}. */
    public static final List<String> PACKAGES = List.of("pykmip==0.11.0", "SQLAlchemy<2", "cryptography<43");

    /** The name of the server's configuration file in its directory. */
    public static final String SETTINGS = "server.conf";

    /** The name of the server's log in its directory. */
    public static final String LOG = "pykmip.log";

    private PyKmipProcess() {}

    /**
     * The files that a server works with.
     *
     * @param certificate the server's own. With an RSA key, PyKMIP offers only cipher suites that Java has switched off.
     * @param authority has issued the certificates of the clients
     * @param database an SQLite database with the keys, which is made if necessary
     */
    public record ServerFiles(Path certificate, Path key, Path authority, Path database) {}

    /**
     * Writes the settings of a server, and returns it. It is not started yet.
     *
     * @param python the command that runs a Python with PyKMIP; a script and its arguments are added
     * @param directory an empty directory, in which the server may write
     */
    public static ChildServer of(List<String> python, Path directory, int port, ServerFiles files) {
        Path script = directory.resolve("serve.py");
        try (InputStream packed = Objects.requireNonNull(PyKmipProcess.class.getResourceAsStream("serve.py"))) {
            Files.copy(packed, script);
            Files.writeString(directory.resolve(SETTINGS), settings(directory, port, files));
            Files.createDirectory(directory.resolve("policy"));
            // The server may run as another user, and the umask may be strict.
            for (String name : List.of("serve.py", SETTINGS, "policy")) {
                Files.setPosixFilePermissions(directory.resolve(name), PosixFilePermissions.fromString("rwxr-xr-x"));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        List<String> command = new ArrayList<>(python);
        command.addAll(
                List.of(script.toString(), "--config_path=" + directory.resolve(SETTINGS), "--log_path=/dev/null"));
        return new ChildServer(command, Map.of("PYTHONDONTWRITEBYTECODE", "1"), List.of(port), directory.resolve(LOG))
                .isolatedIn(directory);
    }

    private static String settings(Path directory, int port, ServerFiles files) {
        return String.format(
                Locale.ROOT,
                """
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
                """,
                HOST,
                port,
                files.certificate(),
                files.key(),
                files.authority(),
                directory.resolve("policy"),
                files.database());
    }
}
