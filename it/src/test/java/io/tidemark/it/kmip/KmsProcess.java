package io.tidemark.it.kmip;

import io.tidemark.kmip.testing.Pki;
import io.tidemark.pipeline.demo.scratch.ChildServer;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/**
 * A key server in its own process. It can be killed, and started again with the same keys. It ends when the test's process
 * ends.
 */
public abstract class KmsProcess implements KmsServer {
    static final String HOST = "127.0.0.1";

    private final Pki pki;
    private final int port;
    private final ChildServer process;

    KmsProcess(Pki pki, int port, ChildServer process) {
        this.pki = pki;
        this.port = port;
        this.process = process;
    }

    @Override
    public final String host() {
        return HOST;
    }

    @Override
    public final int port() {
        return port;
    }

    @Override
    public final Pki pki() {
        return pki;
    }

    /** Starts the server again, with the same port and the same keys. */
    public final void start() {
        process.start();
    }

    /** Kills the server with kill -9. Nothing listens on its port until {@link #start}. */
    public final void kill() {
        process.kill();
    }

    /** Closes the server's standard input, as if the test's process had ended, and waits until the server has ended. */
    final void orphan() throws IOException, InterruptedException {
        process.process().getOutputStream().close();
        if (!process.process().waitFor(1, TimeUnit.MINUTES)) {
            throw new AssertionError("does not end with its starter: " + name() + "\n" + lastLog());
        }
    }

    @Override
    public final String lastLog() {
        return process.lastLog();
    }

    @Override
    public final void close() {
        process.kill();
    }
}
