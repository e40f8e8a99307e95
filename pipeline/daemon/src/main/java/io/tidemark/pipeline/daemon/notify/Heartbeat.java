package io.tidemark.pipeline.daemon.notify;

import io.tidemark.pipeline.base.config.Concern;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventKind;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Verdict;
import io.tidemark.pipeline.daemon.metrics.Standing;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Calls a URL once after each good scheduled backup, but not while a cluster fails: all share the URL. For one thread at a time. */
final class Heartbeat {
    /** A later call would tell the monitor of a backup that is no longer new. */
    private static final Duration LATEST = Duration.ofHours(1);

    private final EventLog events;
    private final Map<String, Instant> told = new HashMap<>();
    private final Pause pause = new Pause();

    Heartbeat(EventLog events) {
        this.events = events;
    }

    /** @param call waits for the answer */
    void round(Standing standing, Runnable call) {
        for (Standing.Cluster cluster : standing.clusters()) {
            Standing.Schedule schedule = cluster.schedule();
            Instant taken = schedule == null ? null : schedule.lastTaken();
            if (schedule == null || taken == null || taken.equals(told.get(cluster.name()))) {
                continue;
            }
            if (schedule.lastFailure() != null || taken.plus(LATEST).isBefore(standing.at())) {
                told.put(cluster.name(), taken);
            } else if (pause.isOver(standing.at())
                    && standing.clusters().stream().noneMatch(one -> fails(standing, one))) {
                try {
                    call.run();
                    told.put(cluster.name(), taken);
                    pause.end();
                    events.report(event(NotifyEvent.SENT, cluster));
                } catch (TidemarkException failure) {
                    pause.failed(standing.at());
                    events.report(event(NotifyEvent.FAILED, cluster).because(failure));
                }
            }
        }
    }

    private static boolean fails(Standing standing, Standing.Cluster cluster) {
        Standing.Schedule backups = cluster.schedule();
        List<Finding> findings = standing.findings(cluster);
        Set<Verdict> ages = findings.stream()
                .filter(one -> one.concern() == Concern.BACKUP_OLD)
                .map(Finding::verdict)
                .collect(Collectors.toSet());
        return backups != null && backups.lastFailure() != null
                || findings.stream().anyMatch(one -> one.verdict() == Verdict.FAIL)
                || ages.contains(Verdict.WARN) && !ages.contains(Verdict.OK);
    }

    private static Event event(EventKind kind, Standing.Cluster cluster) {
        return Event.of(kind).with("to", "notify.heartbeat").with("cluster", cluster.name());
    }
}
