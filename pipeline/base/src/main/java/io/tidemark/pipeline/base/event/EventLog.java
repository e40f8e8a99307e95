package io.tidemark.pipeline.base.event;

/**
 * Receives events. May be called from any thread, does not block for long, and never throws: a full log must not stop
 * archiving.
 */
@FunctionalInterface
public interface EventLog {
    void report(Event event);

    /** Returns a log for the events of one cluster. It is the same log, unless events are counted for each cluster. */
    default EventLog ofCluster(String cluster) {
        return this;
    }

    /** Returns a log that ignores everything. */
    static EventLog silent() {
        return event -> {};
    }
}
