package io.tidemark.pipeline.api;

import io.tidemark.pipeline.base.event.Event;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Something that has happened.
 *
 * @param code such as {@code TM-ARC-001}; docs/reference/messages.md explains each one
 * @param fields such as the file and the repository
 */
public record LogEntry(System.Logger.Level level, String code, String message, Map<String, String> fields) {
    static LogEntry of(Event event) {
        Map<String, String> fields = new LinkedHashMap<>();
        event.fields().forEach(field -> fields.put(field.name(), field.value()));
        System.Logger.Level level = switch (event.kind().severity()) {
            case DEBUG -> System.Logger.Level.DEBUG;
            case INFO -> System.Logger.Level.INFO;
            case WARN -> System.Logger.Level.WARNING;
            case ERROR -> System.Logger.Level.ERROR;
        };
        return new LogEntry(level, event.kind().code(), event.kind().message(), Collections.unmodifiableMap(fields));
    }
}
