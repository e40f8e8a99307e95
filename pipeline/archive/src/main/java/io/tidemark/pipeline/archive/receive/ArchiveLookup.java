package io.tidemark.pipeline.archive.receive;

import static io.tidemark.pipeline.base.control.Await.awaitList;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.segments.StreamedSegments;
import io.tidemark.sinks.ObjectName;
import java.util.Set;

/** Says which segments are archived under their normal names. It lists a directory once for as long as the questions stay in it. */
final class ArchiveLookup {
    private final StreamedSegments streamed;
    private String directory = "";
    private Set<ObjectName> names = Set.of();

    ArchiveLookup(StreamedSegments streamed) {
        this.streamed = streamed;
    }

    StreamedSegments streamed() {
        return streamed;
    }

    boolean has(WalSegmentName segment) {
        String wanted = ObjectNames.runPrefix(streamed.system(), segment);
        if (!wanted.equals(directory)) {
            names = Set.copyOf(awaitList(streamed.objects().names(wanted)));
            directory = wanted;
        }
        return names.contains(ObjectNames.segment(streamed.system(), segment));
    }
}
