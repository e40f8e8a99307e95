package io.tidemark.sinks.s3;

import io.netty.channel.DefaultChannelPipeline;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/** Collects the exceptions that Netty's pipelines log. These tests have no provider for SLF4J, so Netty uses Java's own logging. */
final class NettyWarnings extends Handler implements AutoCloseable {
    private final Logger logger = Logger.getLogger(DefaultChannelPipeline.class.getName());
    private final List<Throwable> exceptions = new CopyOnWriteArrayList<>();

    NettyWarnings() {
        logger.addHandler(this);
    }

    List<Throwable> exceptions() {
        return exceptions;
    }

    @Override
    public void publish(LogRecord line) {
        exceptions.add(line.getThrown());
    }

    @Override
    public void flush() {}

    @Override
    public void close() {
        logger.removeHandler(this);
    }
}
