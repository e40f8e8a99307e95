package io.tidemark.pipeline.daemon.metrics;

import io.tidemark.pipeline.base.config.MetricsAddress;
import io.tidemark.pipeline.base.event.EventLog;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.scheduler.Scheduler;

/** Serves metrics at the address of the configuration in force, and moves when that changes. */
public final class MetricsPort implements Disposable {
    private final HostMetrics metrics;
    private final EventLog events;
    private final Scheduler timer;
    private final Disposable.Swap serving = Disposables.swap();
    private @Nullable MetricsAddress address;

    /** @param timer for the pause before an address that is in use is tried again */
    public MetricsPort(HostMetrics metrics, EventLog events, Scheduler timer) {
        this.metrics = metrics;
        this.events = events;
        this.timer = timer;
    }

    /**
     * Moves to another address. A caller at the old address may get no answer and has to ask again. Never fails and never
     * blocks.
     */
    public synchronized void moveTo(MetricsAddress next) {
        if (next.equals(address)) {
            return;
        }
        address = next;
        serving.update(
                next.isOff()
                        ? Disposables.disposed()
                        : new MetricsServer(new InetSocketAddress(next.host(), next.port()), metrics, events, timer)
                                .run()
                                .subscribe());
    }

    @Override
    public void dispose() {
        serving.dispose();
    }

    @Override
    public boolean isDisposed() {
        return serving.isDisposed();
    }
}
