package io.tidemark.pipeline.daemon.notify;

import io.tidemark.pipeline.base.hint.ClusterHints;
import io.tidemark.pipeline.daemon.metrics.Standing;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;

/** Gives tests of other packages the messages that a receiver gets. */
public final class Inbox {
    private final Problems problems = new Problems(List.of());

    /** Returns the messages after a state has lasted for longer than any patience. */
    public List<String> after(Standing standing) {
        List<Symptom> symptoms =
                Symptoms.of(standing, Duration.ofMinutes(10), cluster -> ClusterHints.NONE, new HashSet<>()).stream()
                        // A test may set its clock back, and a problem ends only by a later look.
                        .map(one -> one.state() == Symptom.State.GOOD ? one.good(Instant.MAX) : one)
                        .toList();
        Instant later = standing.at().plus(Duration.ofHours(1));
        problems.note(symptoms, standing.at());
        problems.note(symptoms, later);
        List<Notice> due = problems.due(later, "db1");
        due.forEach(notice -> problems.sent(notice, later));
        return due.stream().map(Notice::text).toList();
    }

    public boolean hasOpenProblems() {
        return !problems.all().isEmpty();
    }
}
