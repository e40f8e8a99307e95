package io.tidemark.pipeline.daemon.notify;

import io.tidemark.pipeline.base.config.Configuration;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventKind;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.daemon.metrics.Standing;
import io.tidemark.pipeline.runtime.Site;
import java.nio.file.Path;
import java.time.Clock;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Brings the messages to one receiver. A message counts as sent only when the receiver has accepted it. For one thread at a time. */
final class Courier {
    private final String setting;
    private final ProblemFile file;
    private final Clock clock;
    private final EventLog events;
    private final Problems problems;
    private final Pause pause = new Pause();
    private final Set<Standing.Fault> ofOutages = new HashSet<>();
    private List<Problem> written;

    /** Reads the file. */
    Courier(String setting, Path place, Clock clock, EventLog events) {
        this.setting = setting;
        this.file = new ProblemFile(place, events);
        this.clock = clock;
        this.events = events;
        this.written = file.read();
        this.problems = new Problems(written);
    }

    /** Judges the state of the service, sends what is due, and waits for the receiver. */
    void round(Standing standing, Site site, Receiver receiver) {
        Configuration configuration = site.configuration();
        // While the configuration is being replaced, the state may still have other clusters.
        if (standing.clusters().stream()
                .allMatch(cluster -> configuration.clusters().containsKey(cluster.name()))) {
            round(Symptoms.of(standing, configuration.notifications().patience(), site::hints, ofOutages), receiver);
        }
    }

    void round(List<Symptom> symptoms, Receiver receiver) {
        problems.note(symptoms, clock.instant());
        keep();
        if (!pause.isOver(clock.instant())) {
            return;
        }
        // A message that the receiver refuses must not hold back the others.
        boolean failed = false;
        for (Notice notice : problems.due(clock.instant(), Destinations.host())) {
            try {
                receiver.send(notice);
                problems.sent(notice, clock.instant());
                keep();
                events.report(event(NotifyEvent.SENT, notice));
            } catch (TidemarkException failure) {
                failed = true;
                events.report(event(NotifyEvent.FAILED, notice).because(failure));
            }
        }
        if (failed) {
            pause.failed(clock.instant());
        } else {
            pause.end();
        }
    }

    private Event event(EventKind kind, Notice notice) {
        return Event.of(kind)
                .with("to", setting)
                .with("state", notice.state().word())
                .with("problem", notice.problem().key());
    }

    /** The details of a problem change with each look. They alone are not worth a write. */
    private void keep() {
        List<Problem> now = problems.all();
        if (!essence(now).equals(essence(written)) && file.write(now)) {
            written = now;
        }
    }

    private static List<String> essence(List<Problem> problems) {
        return problems.stream()
                .map(problem -> problem.key() + " " + problem.told() + " " + problem.ended() + " "
                        + problem.seen().truncatedTo(ChronoUnit.MINUTES))
                .toList();
    }
}
