package io.tidemark.pipeline.cli.daemon;

import io.tidemark.pipeline.event.Event;
import io.tidemark.pipeline.event.EventLog;
import io.tidemark.pipeline.event.Severity;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * An event log that also keeps the events of each file until PostgreSQL asks for that file. So PostgreSQL's log says the same
 * about a file that was archived ahead as about any other.
 */
final class FileNotes implements EventLog {
    private static final int FILES = 1024;
    private static final int NOTES_A_FILE = 20;

    private final EventLog log;
    private final Map<String, List<Event>> notes = new LinkedHashMap<>();

    FileNotes(EventLog log) {
        this.log = log;
    }

    @Override
    public void report(Event event) {
        log.report(event);
        if (event.kind().severity() == Severity.DEBUG) {
            return;
        }
        event.fields().stream()
                .filter(field -> field.name().equals("file"))
                .findFirst()
                .ifPresent(file -> keep(file.value(), event));
    }

    private synchronized void keep(String file, Event event) {
        if (notes.size() >= FILES) {
            notes.remove(notes.keySet().iterator().next());
        }
        List<Event> ofFile = notes.computeIfAbsent(file, name -> new ArrayList<>());
        if (ofFile.size() < NOTES_A_FILE) {
            ofFile.add(event);
        }
    }

    /** Returns the events of a file since the last call for it, and forgets them. */
    synchronized List<Event> take(String file) {
        List<Event> ofFile = notes.remove(file);
        return ofFile == null ? List.of() : ofFile;
    }
}
