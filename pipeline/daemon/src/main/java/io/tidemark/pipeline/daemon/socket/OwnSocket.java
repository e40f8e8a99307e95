package io.tidemark.pipeline.daemon.socket;

import io.tidemark.pipeline.daemon.protocol.SocketPlace;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;

/**
 * A listening socket that only its owner can use. Java cannot create a socket with a mode, so it is created in a directory that
 * only its owner can enter, and moved to its place when its mode is right. This also replaces the socket of a daemon that was
 * killed.
 */
record OwnSocket(ServerSocketChannel channel, Path path, Object file, UserPrincipal owner) {
    private static final int WAITING_CALLERS = 128;

    /** Makes the socket. The caller holds the lock of the place. */
    static OwnSocket bind(SocketPlace place) throws IOException {
        // The path of a socket has to be short, so these names are shorter than that of the socket itself.
        Path nursery = place.directory().resolve(".new");
        Path made = nursery.resolve("s");
        Files.deleteIfExists(made);
        Files.deleteIfExists(nursery);
        Files.createDirectory(
                nursery, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        ServerSocketChannel channel = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        try {
            channel.bind(UnixDomainSocketAddress.of(made), WAITING_CALLERS);
            Files.setPosixFilePermissions(made, PosixFilePermissions.fromString("rw-------"));
            OwnSocket socket = new OwnSocket(channel, place.socket(), fileKey(made), Files.getOwner(made));
            Files.move(made, place.socket(), StandardCopyOption.ATOMIC_MOVE);
            Files.delete(nursery);
            return socket;
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    private static Object fileKey(Path path) throws IOException {
        return Files.getAttribute(path, "unix:ino");
    }

    /** Closes the socket and removes its name, unless another daemon has taken the name meanwhile. */
    void close() {
        try (channel) {
            if (fileKey(path).equals(file)) {
                Files.delete(path);
            }
        } catch (IOException left) {
            // The next daemon replaces a socket that nobody listens on.
        }
    }
}
