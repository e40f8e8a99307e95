package io.tidemark.it.stream;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Optional;

/** A port on this machine's own network address that leads to a port on loopback. To a client, the server seems to be on another host. */
final class NetworkPort implements AutoCloseable {
    private final ServerSocket listener;

    private NetworkPort(ServerSocket listener) {
        this.listener = listener;
    }

    /** The port takes one connection, and only from this machine. */
    static NetworkPort leadingTo(int loopbackPort) throws IOException {
        Optional<InetAddress> own = NetworkInterface.networkInterfaces()
                .flatMap(NetworkInterface::inetAddresses)
                .filter(address -> address instanceof Inet4Address && !address.isLoopbackAddress())
                .findFirst();
        assumeTrue(own.isPresent(), "needs: a network address besides loopback");
        NetworkPort port = new NetworkPort(new ServerSocket(0, 1, own.orElseThrow()));
        new Thread(() -> port.forward(loopbackPort), "network-port").start();
        return port;
    }

    String conninfo() {
        return "hostaddr=" + listener.getInetAddress().getHostAddress() + " port=" + listener.getLocalPort();
    }

    private void forward(int loopbackPort) {
        try (Socket client = listener.accept();
                Socket server = new Socket(InetAddress.getLoopbackAddress(), loopbackPort)) {
            if (client.getInetAddress().equals(listener.getInetAddress())) {
                new Thread(() -> copy(server, client), "network-port").start();
                copy(client, server);
            }
        } catch (IOException closed) {
            // The test has ended.
        }
    }

    static void copy(Socket from, Socket to) {
        try (to) {
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException closed) {
            // One side has ended the connection.
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
