package io.tidemark.pipeline.daemon.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.base.config.MetricsAddress;
import io.tidemark.pipeline.base.event.Event;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.time.Clock;
import java.time.ZoneOffset;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import reactor.core.scheduler.Schedulers;
import reactor.test.scheduler.VirtualTimeScheduler;

/** The address changes with the configuration. */
@Timeout(60)
final class MetricsPortTest {
    private static final MetricsAddress OFF = new MetricsAddress("", 0);

    private final LinkedBlockingQueue<Event> events = new LinkedBlockingQueue<>();
    private final MetricsPort port = new MetricsPort(
            new HostMetrics(
                    HostMetrics.Range.EVERYTHING, Clock.fixed(Standings.NOW, ZoneOffset.UTC), Schedulers.immediate()),
            events::add,
            VirtualTimeScheduler.create());

    @AfterEach
    void close() {
        port.dispose();
    }

    private static MetricsAddress free() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return new MetricsAddress("127.0.0.1", socket.getLocalPort());
        }
    }

    private static boolean isOpen(MetricsAddress address) throws IOException {
        try (Socket socket = new Socket(address.host(), address.port())) {
            return socket.isConnected();
        } catch (SocketException refusedOrReset) {
            return false;
        }
    }

    private void assertServed(MetricsAddress address) throws InterruptedException {
        Event event = events.poll(20, TimeUnit.SECONDS);
        assertThat(event).isNotNull();
        assertThat(event.kind().code() + " " + event.fields().get(0).value())
                .isEqualTo("TM-MET-002 127.0.0.1:" + address.port());
    }

    private static void awaitClosed(MetricsAddress address) throws IOException {
        while (isOpen(address)) {
            Thread.onSpinWait();
        }
    }

    @Test
    void newAddress_replacesTheOldOne_andOffClosesIt() throws Exception {
        MetricsAddress first = free();
        port.moveTo(first);
        assertServed(first);
        MetricsAddress second = free();

        port.moveTo(second);

        assertServed(second);
        awaitClosed(first);
        assertThat(isOpen(second)).isTrue();

        port.moveTo(OFF);

        awaitClosed(second);
        assertThat(events).isEmpty();
    }

    @Test
    void sameAddress_staysOpen() throws Exception {
        MetricsAddress address = free();
        port.moveTo(address);
        assertServed(address);

        port.moveTo(address);

        assertThat(isOpen(address)).isTrue();
        assertThat(events).isEmpty();
    }
}
