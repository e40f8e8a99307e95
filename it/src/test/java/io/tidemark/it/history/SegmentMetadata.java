package io.tidemark.it.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Repositories;
import io.tidemark.pipeline.postgres.wal.SegmentCheck;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.postgres.wal.log.LogInspector;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.log.LogFactsField;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.stage.Buffers;
import io.tidemark.pipeline.repository.stage.CheckWal;
import io.tidemark.sinks.ObjectName;
import java.io.IOException;
import reactor.core.publisher.Mono;

/** Compares the metadata of archived segments with their WAL. A restore is planned from the metadata, without reading the WAL. */
final class SegmentMetadata {
    private SegmentMetadata() {}

    /** Requires that each segment in a repository's directory counts all its records and commits. Skips damaged ones. */
    static void requireComplete(History history, String repository) throws IOException {
        Repositories.opened(history.production().cluster(), repository, (store, objects) -> {
            Long compared = store.list("")
                    .concatMap(object -> Mono.justOrEmpty(ObjectNames.parse(object.name()))
                            .ofType(CatalogName.Segment.class)
                            .flatMap(segment -> compared(objects, object.name(), segment))
                            .onErrorComplete(Unreadable::isAboutOneObject))
                    .count()
                    .block();
            history.note("the metadata of " + compared + " segments is complete");
            assertThat(compared).isPositive();
        });
    }

    private static Mono<LogFacts> compared(SealedObjects objects, ObjectName name, CatalogName.Segment segment) {
        return objects.facts(name)
                .flatMap(facts -> Mono.justOrEmpty(LogFactsField.of(facts)))
                .flatMap(stored -> read(objects, name, segment).doOnNext(found -> {
                    assertThat(stored.records()).as("records of %s", name).isEqualTo(found.records());
                    assertThat(stored.ends()).as("commits of %s", name).isEqualTo(found.ends());
                }));
    }

    private static Mono<LogFacts> read(SealedObjects objects, ObjectName name, CatalogName.Segment segment) {
        LogInspector inspector = new LogInspector();
        CheckWal check = new CheckWal(SegmentCheck.ofServer(
                segment.segment(),
                SegmentCheck.Extent.PARTIAL,
                segment.system().value(),
                TimelineHistory.assumed(segment.segment().timeline()),
                0,
                inspector));
        return Buffers.drained(check.apply(objects.file(name)))
                .then(check.report())
                .map(report -> inspector.facts(report.badRecords()));
    }
}
