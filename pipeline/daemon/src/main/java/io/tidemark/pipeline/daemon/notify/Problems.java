package io.tidemark.pipeline.daemon.notify;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The problems that one receiver knows or has yet to hear of. It decides which messages are due, and does no I/O. For one thread at a time. */
final class Problems {
    private static final Duration REMINDER = Duration.ofDays(1);
    /** After a start or a new configuration, the first answers of key servers and repositories take some time. */
    private static final Duration UNSEEN = Duration.ofHours(2);

    private final Map<String, Problem> open = new LinkedHashMap<>();
    private final Map<String, Instant> badSince = new HashMap<>();
    private final Map<String, Instant> unseenSince = new HashMap<>();

    Problems(List<Problem> known) {
        known.forEach(problem -> open.put(problem.key(), problem));
    }

    List<Problem> all() {
        return List.copyOf(open.values());
    }

    void note(List<Symptom> symptoms, Instant now) {
        Set<String> seen = symptoms.stream().map(Symptom::key).collect(Collectors.toSet());
        open.keySet().forEach(key -> unseenSince.putIfAbsent(key, now));
        unseenSince.keySet().removeAll(seen);
        badSince.keySet().retainAll(seen);
        symptoms.forEach(symptom -> note(symptom, now));
    }

    private void note(Symptom symptom, Instant now) {
        String key = symptom.key();
        Problem known = open.get(key);
        if (symptom.state() == Symptom.State.BAD) {
            Instant since = badSince.computeIfAbsent(key, any -> now);
            if (known != null || !now.isBefore(since.plus(symptom.patience()))) {
                open.put(
                        key,
                        new Problem(
                                key,
                                symptom.subject(),
                                symptom.detail(),
                                known == null ? since : known.since(),
                                symptom.at(),
                                known == null ? null : known.told(),
                                null));
            }
        } else if (symptom.state() == Symptom.State.GOOD) {
            badSince.remove(key);
            if (known != null && known.ended() == null && !symptom.at().isBefore(known.seen())) {
                open.put(key, known.endedAt(now));
            }
        }
    }

    /** Returns the messages that are due. A problem that has ended before the receiver could be reached gives only its last message. */
    List<Notice> due(Instant now, String host) {
        List<Notice> due = new ArrayList<>();
        for (Problem problem : open.values()) {
            Instant told = problem.told();
            Instant unseen = unseenSince.get(problem.key());
            if (problem.ended() != null) {
                due.add(new Notice(Notice.State.RESOLVED, host, problem));
            } else if (told == null) {
                due.add(new Notice(Notice.State.PROBLEM, host, problem));
            } else if (unseen != null && now.isAfter(unseen.plus(UNSEEN))) {
                due.add(new Notice(Notice.State.UNWATCHED, host, problem));
            } else if (Duration.between(told, now).abs().compareTo(REMINDER) >= 0) {
                due.add(new Notice(Notice.State.REMINDER, host, problem));
            }
        }
        return due;
    }

    void sent(Notice notice, Instant now) {
        String key = notice.problem().key();
        if (notice.state() == Notice.State.RESOLVED || notice.state() == Notice.State.UNWATCHED) {
            open.remove(key);
            unseenSince.remove(key);
        } else {
            open.put(key, notice.problem().toldAt(now));
        }
    }
}
