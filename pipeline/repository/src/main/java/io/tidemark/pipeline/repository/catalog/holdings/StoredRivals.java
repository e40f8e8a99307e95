package io.tidemark.pipeline.repository.catalog.holdings;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo.RivalWal;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.catalog.spans.SegmentRuns;
import io.tidemark.pipeline.repository.catalog.text.UtcTime;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.StoreException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** What the names below {@code rival/} say about one system. It needs the names in their order. */
final class StoredRivals {
    private final SegmentRuns segments = new SegmentRuns();

    /** The segments and history files. No recovery depends on other conflicting files. */
    private final List<CatalogName.Rival> all = new ArrayList<>();

    private long files;

    void add(ObjectName object) {
        files++;
        if (ObjectNames.parse(object).map(CatalogName::original).orElse(null) instanceof CatalogName.Rival rival
                && (all.isEmpty() || !all.get(all.size() - 1).equals(rival))) {
            if (WalSegmentName.isName(rival.file())) {
                segments.add(WalSegmentName.parse(rival.file()), 0);
                all.add(rival);
            } else if (rival.file().endsWith(".history")) {
                all.add(rival);
            }
        }
    }

    List<CatalogName.Rival> all() {
        return Collections.unmodifiableList(all);
    }

    long files() {
        return files;
    }

    /** Reads who archived the two sides of each timeline, and when. */
    List<RivalWal> read(SealedObjects objects, SystemIdentifier system, SegmentRuns stored) {
        List<RivalWal> sides = new ArrayList<>();
        segments.timelines().forEach(timeline -> {
            List<ObjectName> names = all.stream()
                    .filter(one -> one.timeline().equals(timeline) && WalSegmentName.isName(one.file()))
                    .map(CatalogName::objectName)
                    .toList();
            LogSpan refused = segments.extent(timeline).orElseThrow();
            sides.add(new RivalWal(
                    timeline,
                    side(objects, segments, refused, names.get(0), names.get(names.size() - 1)),
                    stored.from(refused.first())
                            .map(span -> side(
                                    objects,
                                    stored,
                                    span,
                                    ObjectNames.segment(system, span.first()),
                                    ObjectNames.segment(system, span.last())))
                            .orElse(new RivalWal.Side(null, null, 0, null, null, null))));
        });
        return sides;
    }

    private static RivalWal.Side side(
            SealedObjects objects, SegmentRuns runs, LogSpan span, ObjectName first, ObjectName last) {
        var ends = await(Mono.zip(facts(objects, first), facts(objects, last)));
        return new RivalWal.Side(
                span.first(),
                span.last(),
                runs.count(span),
                ends.getT1().flatMap(facts -> facts.text("node")).orElse(null),
                written(ends.getT1()),
                written(ends.getT2()));
    }

    /** Emits nothing known if the object cannot be read, so that the others can still be reported. */
    private static Mono<Optional<Facts>> facts(SealedObjects objects, ObjectName object) {
        return objects.facts(object)
                .onErrorComplete(why -> why instanceof TidemarkException || why instanceof StoreException)
                .singleOptional();
    }

    private static @Nullable Instant written(Optional<Facts> facts) {
        return facts.flatMap(known -> known.text("written")).map(UtcTime::parse).orElse(null);
    }
}
