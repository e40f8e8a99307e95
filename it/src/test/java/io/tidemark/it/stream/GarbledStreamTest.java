package io.tidemark.it.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.cluster.WalReceiver;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.ScratchDirectory;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A walsender of pg_tde can decrypt a page with the wrong key. A proxy on loopback does the same to one message of the stream. */
@ExtendWith(TestEnvironment.Provided.class)
final class GarbledStreamTest {
    private static final String ROW = "the row whose WAL is garbled once";

    /** The letter of the message, two positions and a time. */
    private static final int BEFORE_WAL = 25;

    private final AtomicBoolean wasGarbled = new AtomicBoolean();

    @Test
    void commit_returnsOnlyWhenItsTrueWalIsStored(TestEnvironment environment) throws Exception {
        try (Cluster cluster = Cluster.of(environment);
                ServerSocket proxy = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            cluster.initRepositories();
            PostgresServer server = cluster.newServer(Map.of("synchronous_standby_names", "tidemark"));
            server.start();
            new Thread(() -> forward(proxy, server.port()), "proxy").start();
            try (WalReceiver receiver = WalReceiver.start(
                            cluster,
                            server,
                            "--synchronous",
                            "--set",
                            WalReceiver.connection(cluster) + " port=" + proxy.getLocalPort());
                    Connection session = server.connect()) {
                WalReceiver.awaitStored(session);
                Cluster.execute(session, "CREATE TABLE t (content text)");
                cluster.backup(server);

                Cluster.execute(session, "INSERT INTO t VALUES ('" + ROW + "')");

                Cluster.kill(server);
                assertThat(receiver.kill()).contains("has sent invalid WAL");
            }
            ScratchDirectory.delete(server.dataDirectory());
            PostgresServer copy = cluster.restore("copy", "--latest");
            copy.start();
            try (Connection session = copy.connect()) {
                Cluster.awaitPromotion(session);
                assertThat(Cluster.texts(session, "SELECT content FROM t")).containsExactly(ROW);
            }
        }
    }

    private void forward(ServerSocket proxy, int port) {
        try {
            while (true) {
                Socket client = proxy.accept();
                Socket server = new Socket(InetAddress.getLoopbackAddress(), port);
                new Thread(() -> NetworkPort.copy(client, server), "proxy").start();
                new Thread(() -> answer(server, client), "proxy").start();
            }
        } catch (IOException closed) {
            // The test has ended.
        }
    }

    private void answer(Socket server, Socket client) {
        try (server;
                client) {
            DataInputStream in = new DataInputStream(server.getInputStream());
            while (true) {
                byte type = in.readByte();
                int length = in.readInt();
                byte[] body = in.readNBytes(length - Integer.BYTES);
                if (new String(body, StandardCharsets.ISO_8859_1).contains(ROW) && !wasGarbled.getAndSet(true)) {
                    byte[] noise = new byte[body.length - BEFORE_WAL];
                    new Random(1).nextBytes(noise);
                    System.arraycopy(noise, 0, body, BEFORE_WAL, noise.length);
                }
                client.getOutputStream()
                        .write(ByteBuffer.allocate(1 + length)
                                .put(type)
                                .putInt(length)
                                .put(body)
                                .array());
            }
        } catch (IOException closed) {
            // One side has ended the connection.
        }
    }
}
