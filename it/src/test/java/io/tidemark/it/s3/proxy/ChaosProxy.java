package io.tidemark.it.s3.proxy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A proxy in front of an S3 server that speaks plain HTTP. It listens on a loopback port, counts requests, and can delay,
 * refuse or break them. Each connection has its own thread.
 */
public final class ChaosProxy implements AutoCloseable {
    private static final int BACKLOG = 200;

    private final URI server;
    private final ServerSocket listening;
    private final ExecutorService threads = Executors.newCachedThreadPool(work -> {
        Thread thread = new Thread(work, "chaos");
        thread.setDaemon(true);
        return thread;
    });
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    private final Map<RequestKind, Integer> counts = new EnumMap<>(RequestKind.class);
    private final AtomicInteger refusals = new AtomicInteger();
    private volatile @Nullable FaultPlan plan;
    private volatile Predicate<HttpHead> chosen = any -> true;
    private volatile Gate gate = Gate.OPEN;
    private volatile Duration delay = Duration.ZERO;

    /** @param server host and port of the server, which need not run all the time */
    public ChaosProxy(URI server) {
        this.server = server;
        try {
            listening = new ServerSocket(0, BACKLOG, InetAddress.getLoopbackAddress());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        threads.execute(this::accept);
    }

    /** Returns the address for clients. */
    public URI endpoint() {
        return URI.create("http://127.0.0.1:" + listening.getLocalPort());
    }

    /** Lets requests meet these faults from now on. */
    public void setFaults(FaultPlan faults) {
        setFaults(faults, any -> true);
    }

    /** Lets only the chosen requests meet these faults from now on. */
    public void setFaults(FaultPlan faults, Predicate<HttpHead> which) {
        chosen = which;
        plan = faults;
    }

    /** Ends all faults. */
    public void clearFaults() {
        plan = null;
        refusals.set(0);
    }

    /** Lets this gate decide from now on which requests may pass. */
    public void setGate(Gate setGate) {
        gate = setGate;
    }

    /** Delays every request by this time from now on. */
    public void delay(Duration each) {
        delay = each;
    }

    /** Returns the number of requests since the last call. */
    public Map<RequestKind, Integer> takeCounts() {
        synchronized (counts) {
            Map<RequestKind, Integer> taken = new EnumMap<>(counts);
            counts.clear();
            return taken;
        }
    }

    private void accept() {
        while (!listening.isClosed()) {
            try {
                Socket client = listening.accept();
                if (refusals.getAndUpdate(left -> Math.max(0, left - 1)) > 0) {
                    reset(client);
                } else {
                    open.add(client);
                    threads.execute(() -> serve(client));
                }
            } catch (IOException e) {
                if (!listening.isClosed()) {
                    throw new UncheckedIOException(e);
                }
            }
        }
    }

    private void serve(Socket client) {
        try (client) {
            client.setTcpNoDelay(true);
            new Session(this, client).run();
        } catch (IOException broken) {
            // Connections can fail at any time, and the client notices it.
            return;
        } finally {
            open.remove(client);
        }
    }

    /** Resets the connection, as if the other side had crashed. Data that has not arrived is lost. */
    static void reset(Socket socket) throws IOException {
        socket.setSoLinger(true, 0);
        socket.close();
    }

    Socket connectToServer() throws IOException {
        Socket socket = new Socket(server.getHost(), server.getPort());
        socket.setTcpNoDelay(true);
        return socket;
    }

    void count(RequestKind kind) {
        synchronized (counts) {
            counts.merge(kind, 1, Integer::sum);
        }
    }

    void refuseNext(int connections) {
        refusals.set(connections);
    }

    FaultPlan.@Nullable PlannedFault nextFault(HttpHead request) {
        FaultPlan faults = plan;
        return faults == null || !chosen.test(request) ? null : faults.next();
    }

    Gate gate() {
        return gate;
    }

    Duration delay() {
        return delay;
    }

    @Override
    public void close() {
        try {
            listening.close();
            for (Socket socket : open) {
                socket.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            threads.shutdownNow();
        }
    }
}
