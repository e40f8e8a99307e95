package io.tidemark.pipeline.restore.history;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.SegmentForm;
import io.tidemark.pipeline.repository.catalog.segments.StoredSegments;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** Remembers the metadata that one plan has read of segments that the index does not know, because the plan goes through them several times. */
public final class AskedSegments {
    private static final int MOST_CHARACTERS = 16 << 20;

    private final Map<WalSegmentName, String> known = new ConcurrentHashMap<>();
    private final AtomicLong characters = new AtomicLong();

    /** Returns a reader that adds to what is known. */
    public StoredSegments noting(StoredSegments stored) {
        return recalling(stored.with((segment, asking) -> asking.doOnNext(form -> note(segment, form))));
    }

    /** Returns a reader that only uses it. */
    public StoredSegments recalling(StoredSegments stored) {
        return stored.preferring(segment -> Optional.ofNullable(known.get(segment))
                .map(json -> new SegmentForm(
                        new CatalogName.Segment(stored.system(), segment), Facts.parse(segment.toString(), json))));
    }

    private void note(WalSegmentName segment, SegmentForm form) {
        if (form.name() instanceof CatalogName.Segment && characters.get() < MOST_CHARACTERS) {
            String json = form.facts().toJson();
            characters.addAndGet(json.length());
            known.put(segment, json);
        }
    }
}
