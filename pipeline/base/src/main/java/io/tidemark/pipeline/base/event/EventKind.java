package io.tidemark.pipeline.base.event;

/**
 * One kind of event. Each package keeps its kinds as constants of one class, so that codes and messages stand in one list:
 *
 * <pre>{@code
 * final class ArchiveEvent {
 *     static final EventKind STORED = new EventKind("TM-ARC-001", Severity.INFO, "file archived");
 * }
 * }</pre>
 *
 * @param code {@code TM-<package>-<number>}. Scripts and alarms look for it, so a code never gets another meaning
 * @param message the same text each time, in lower case. What differs from event to event is in the event's fields.
 *     Only a command in it gets the options for its cluster
 */
public record EventKind(String code, Severity severity, String message) {}
