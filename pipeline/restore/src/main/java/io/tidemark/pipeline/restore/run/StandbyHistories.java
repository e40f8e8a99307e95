package io.tidemark.pipeline.restore.run;

import static io.tidemark.pipeline.base.control.Await.awaitOptional;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.sealed.SecondObject;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.stage.Buffers;
import io.tidemark.pipeline.restore.files.RestoredPaths;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.request.SourceLost;
import io.tidemark.sinks.ObjectName;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import reactor.core.publisher.Mono;

/**
 * Writes the timeline history files into the {@code pg_wal} of a new standby. A standby hears "absent" while the store is away. Without these
 * files it would stay on the backup's timeline, and later replay what production has left behind there. Blocks.
 */
record StandbyHistories(RestorePlan plan) {
    /**
     * Returns the files by their paths; none unless the restore makes a standby. PostgreSQL counts upwards until a file is missing, so it also
     * gets those of the timelines that are not on its way. Source: PostgreSQL 17, {@code findNewestTimeLine} (timeline.c).
     */
    Map<FilePath, byte[]> read() {
        Map<FilePath, byte[]> files = new HashMap<>();
        TimelineId target = plan.draft().path().timeline();
        if (plan.request().destination().standby() == null) {
            return files;
        }
        for (TimelineId timeline : plan.draft().system().inventory().histories()) {
            if (timeline.compareTo(plan.draft().backup().timeline()) >= 0 && timeline.compareTo(target) <= 0) {
                awaitOptional(content(timeline)
                                .onErrorComplete(why -> !timeline.equals(target) && Unreadable.isAboutOneObject(why))
                                .onErrorMap(Unreadable::isFromRepository, SourceLost::new))
                        .ifPresent(content -> files.put(path(timeline), content));
            }
        }
        byte[] newest = files.get(path(target));
        if (newest != null) {
            // The archive may lack the file of an ancestor, which is a part of the later one.
            TimelineHistory history = plan.draft().path().history();
            history.ancestors()
                    .forEach(ancestor -> history.textOf(
                                    ancestor.timeline(), new String(newest, StandardCharsets.ISO_8859_1))
                            .ifPresent(text -> files.putIfAbsent(
                                    path(ancestor.timeline()), text.getBytes(StandardCharsets.ISO_8859_1))));
        }
        return files;
    }

    private static FilePath path(TimelineId timeline) {
        return RestoredPaths.WAL.child(timeline + ".history");
    }

    /** If two servers have archived a file of this name, the plan's branch says which one counts. */
    private Mono<byte[]> content(TimelineId timeline) {
        SealedObjects objects = plan.source().objects();
        SystemIdentifier system = plan.draft().system().system();
        String file = timeline + ".history";
        Mono<ObjectName> rival = Mono.justOrEmpty(plan.draft().branch().chosen().sha256Of(file))
                .flatMap(sha256 -> objects.names(ObjectNames.rivalPrefix(system, timeline, file))
                        .filterWhen(name ->
                                objects.facts(name).map(facts -> facts.sha256().equals(sha256)))
                        .next());
        return rival.defaultIfEmpty(ObjectNames.history(system, timeline))
                .flatMap(chosen -> SecondObject.readWithFallback(
                        objects,
                        chosen,
                        name -> Buffers.bytes(objects.file(name, TimelineHistory.MAX_BYTES, facts -> {}))));
    }
}
