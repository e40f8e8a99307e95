package io.tidemark.pipeline.daemon.metrics;

import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventLog;
import java.time.Clock;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Counts the events of one cluster. It recognises events by their codes, which never change. The counts continue when the
 * configuration is read again.
 */
final class ClusterCounts implements EventLog {
    private final Clock clock;
    private final Map<String, RepositoryFigures> repositories = new ConcurrentHashMap<>();
    private final Map<String, Long> failures = new ConcurrentHashMap<>();
    private final AtomicLong fetched = new AtomicLong();
    private volatile Standing.Receiver receiver = Standing.Receiver.NONE;

    ClusterCounts(Clock clock) {
        this.clock = clock;
    }

    @Override
    public void report(Event event) {
        String repository = field(event, "repository");
        switch (event.kind().code()) {
            case "TM-ARC-001" -> of(repository).stored(clock.instant(), 1, number(event, "bytes"));
            case "TM-FOL-004" ->
                of(repository).stored(clock.instant(), number(event, "objects"), number(event, "bytes"));
            case "TM-ARC-002", "TM-ARC-005", "TM-ARC-022", "TM-ARC-024", "TM-FOL-002" ->
                of(repository).hadIt(clock.instant());
            case "TM-ARC-003", "TM-ARC-041", "TM-FOL-001" -> failed(event, repository, FailureWord.of(event.cause()));
            case "TM-ARC-004", "TM-ARC-042" -> failed(event, repository, FailureWord.DEADLINE);
            case "TM-ARC-031" -> failed(event, repository, FailureWord.SKIPPED);
            case "TM-ARC-043" -> failures.merge(FailureWord.of(event.cause()), 1L, Long::sum);
            case "TM-ARC-011" -> fetched.incrementAndGet();
            case "TM-RCV-001" -> receiver = Standing.Receiver.STREAMING;
            case "TM-RCV-002", "TM-RCV-010" -> receiver = Standing.Receiver.INTERRUPTED;
            case "TM-RCV-003", "TM-RCV-011" -> receiver = Standing.Receiver.NONE;
            default -> {
                // other events change no figure
            }
        }
    }

    private void failed(Event event, String repository, String kind) {
        String why = field(event, "why");
        of(repository)
                .failed(new Standing.Fault(
                        clock.instant(), kind, why.isEmpty() ? event.kind().message() : why));
    }

    RepositoryFigures of(String repository) {
        return repositories.computeIfAbsent(repository, name -> new RepositoryFigures());
    }

    Map<String, Long> failures() {
        return new TreeMap<>(failures);
    }

    Standing.Receiver receiver() {
        return receiver;
    }

    long fetched() {
        return fetched.get();
    }

    private static long number(Event event, String name) {
        String number = field(event, name);
        return number.isEmpty() ? 0 : Long.parseLong(number);
    }

    /** Returns the value of a field; empty if the event does not have it. */
    private static String field(Event event, String name) {
        @Nullable String value = null;
        for (Event.Field field : event.fields()) {
            value = field.name().equals(name) ? field.value() : value;
        }
        return value == null ? "" : value;
    }
}
