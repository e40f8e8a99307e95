package io.tidemark.sinks.testing.sftp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * An OpenSSH server on loopback, with keys that are made for it. As inetd would, this class accepts each connection and starts {@code sshd
 * -i} for it. All bytes pass through here, so a test can cut a connection at a chosen byte. The one who runs the test can log in, and if that is root, so can others.
 */
public final class OpenSsh implements AutoCloseable {

    private static final Path SSHD = Path.of("/usr/sbin/sshd");

    private final Path directory;
    private final ServerSocket listener;
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    private final AtomicInteger connections = new AtomicInteger();
    private final AtomicLong untilCut = new AtomicLong(Long.MAX_VALUE);
    private volatile List<String> options = List.of();

    /** Starts a server whose files are in an existing directory. Skips the test if OpenSSH is not installed. */
    public OpenSsh(Path directory) throws IOException {
        assumeTrue(Files.isExecutable(SSHD), "needs: sshd");
        this.directory = directory;
        if (user().equals("root")) {
            // sshd insists on this empty directory, which otherwise its service makes.
            Files.createDirectories(Path.of("/run/sshd"));
        }
        keygen("host", "-t", "ed25519", "-N", "");
        keygen("host-ecdsa", "-t", "ecdsa", "-N", "");
        newKey("key", "-t", "ed25519", "-N", "");
        Files.writeString(directory.resolve("sshd_config"), """
                HostKey %1$s/host
                HostKey %1$s/host-ecdsa
                AuthorizedKeysFile %1$s/authorized_keys
                StrictModes no
                UsePAM no
                PasswordAuthentication no
                KbdInteractiveAuthentication no
                Subsystem sftp internal-sftp
                """.replace("%1$s", directory.toString()));
        listener = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"));
        Files.writeString(
                knownHosts(), "[127.0.0.1]:" + port() + " " + Files.readString(directory.resolve("host.pub")));
        background(this::accept);
    }

    public static String user() {
        return System.getProperty("user.name");
    }

    public int port() {
        return listener.getLocalPort();
    }

    /** The private key that may log in. */
    public Path key() {
        return directory.resolve("key");
    }

    public Path knownHosts() {
        return directory.resolve("known_hosts");
    }

    /** @param key {@code host}, {@code host-ecdsa}, or the name of another key */
    public String fingerprint(String key) throws IOException {
        return run("ssh-keygen", "-lf", directory.resolve(key + ".pub").toString())
                .split(" ", -1)[1];
    }

    /** Makes one more key that may log in, with these options of ssh-keygen. */
    public Path newKey(String name, String... arguments) throws IOException {
        Path key = keygen(name, arguments);
        Files.write(
                directory.resolve("authorized_keys"),
                Files.readAllBytes(directory.resolve(name + ".pub")),
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
        return key;
    }

    /** Gives later connections these lines of sshd_config. */
    public void configure(String... lines) {
        options = Stream.of(lines).map(line -> "-o" + line).toList();
    }

    /** Returns how many connections there have been. */
    public int connections() {
        return connections.get();
    }

    /** Cuts all connections once, after so many more bytes in either direction. */
    public void cutAfter(long bytes) {
        untilCut.set(bytes);
    }

    public void cut() throws IOException {
        for (Socket socket : open) {
            socket.close();
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        cut();
    }

    private void accept() throws IOException {
        while (true) {
            Socket socket = listener.accept();
            socket.setTcpNoDelay(true);
            open.add(socket);
            connections.incrementAndGet();
            List<String> command = new ArrayList<>(
                    List.of(SSHD.toString(), "-i", "-f", directory + "/sshd_config", "-E", directory + "/sshd.log"));
            command.addAll(options);
            Process server = new ProcessBuilder(command)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            background(() -> pass(socket, server, socket.getInputStream(), server.getOutputStream()));
            background(() -> pass(socket, server, server.getInputStream(), socket.getOutputStream()));
        }
    }

    /** The server ends by itself when its input is closed. */
    private void pass(Socket socket, Process server, InputStream from, OutputStream to) throws IOException {
        byte[] bytes = new byte[1 << 16];
        try (socket;
                from;
                OutputStream input = server.getOutputStream()) {
            for (int count = from.read(bytes); count > 0; count = from.read(bytes)) {
                if (untilCut.addAndGet(-count) < 0) {
                    untilCut.set(Long.MAX_VALUE);
                    cut();
                    return;
                }
                to.write(bytes, 0, count);
                to.flush();
            }
        } finally {
            open.remove(socket);
        }
    }

    private interface Transfer {
        void run() throws IOException;
    }

    private static void background(Transfer transfer) {
        Thread thread = new Thread(
                () -> {
                    try {
                        transfer.run();
                    } catch (IOException closed) {
                        return;
                    }
                },
                "openssh");
        thread.setDaemon(true);
        thread.start();
    }

    private Path keygen(String name, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(
                List.of("ssh-keygen", "-q", "-f", directory.resolve(name).toString()));
        command.addAll(List.of(arguments));
        run(command.toArray(String[]::new));
        return directory.resolve(name);
    }

    /** Runs a program that must succeed, and returns its output. */
    public static String run(String... command) throws IOException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        process.getOutputStream().close();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.onExit().join().exitValue()).as(said).isZero();
        return said;
    }
}
