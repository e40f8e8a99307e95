package io.tidemark.pipeline.cli.daemon;

import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.event.Severity;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * An event log that also keeps the events of each file until PostgreSQL asks for that file. So PostgreSQL's log says the same
 * about a file that was archived ahead as about any other.
 */
final class FileNotes implements EventLog {
    private static final int FILES = 1024;
    private static final int NOTES_A_FILE = 20;

    private final EventLog log;
    private final Map<Subject, List<Event>> notes = new LinkedHashMap<>();

    /** Two clusters have files of the same names. The cluster is empty if an event does not say which one it is about. */
    private record Subject(String cluster, String file) {}

    FileNotes(EventLog log) {
        this.log = log;
    }

    @Override
    public void report(Event event) {
        report("", event);
    }

    @Override
    public EventLog ofCluster(String cluster) {
        return event -> report(cluster, event);
    }

    private void report(String cluster, Event event) {
        log.report(event);
        if (event.kind().severity() == Severity.DEBUG) {
            return;
        }
        event.fields().stream()
                .filter(field -> field.name().equals("file"))
                .findFirst()
                .ifPresent(file -> keep(new Subject(cluster, file.value()), event));
    }

    private synchronized void keep(Subject file, Event event) {
        if (notes.size() >= FILES) {
            notes.remove(notes.keySet().iterator().next());
        }
        List<Event> ofFile = notes.computeIfAbsent(file, name -> new ArrayList<>());
        if (ofFile.size() < NOTES_A_FILE) {
            ofFile.add(event);
        }
    }

    /** Returns the events of a file since the last call for it, and forgets them. */
    synchronized List<Event> take(String cluster, String file) {
        return Stream.of(cluster, "")
                .map(owner -> notes.remove(new Subject(owner, file)))
                .filter(Objects::nonNull)
                .flatMap(List::stream)
                .toList();
    }
}
