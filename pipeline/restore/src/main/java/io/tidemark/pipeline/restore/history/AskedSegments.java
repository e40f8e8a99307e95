package io.tidemark.pipeline.restore.history;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.log.ArchivedLog;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.SegmentForm;
import io.tidemark.pipeline.repository.catalog.segments.StoredSegments;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Remembers the metadata that one plan has read, from the index and from segments that it does not know. The plan goes through the WAL several times. */
public final class AskedSegments {
    private static final int MOST_CHARACTERS = 16 << 20;

    private final Map<WalSegmentName, String> known = new ConcurrentHashMap<>();
    private final AtomicLong characters = new AtomicLong();
    private @Nullable ArchivedLog last;

    /** Returns a log that uses this cache and fills it. The reader must give complete metadata, not the shortened form of the index. */
    public synchronized ArchivedLog log(Inventory inventory, StoredSegments reader, WalSegmentSize size) {
        ArchivedLog log = inventory.log(recalling(reader.showing(this::note)), size);
        last = last == null ? log : log.withIndexOf(last);
        return last;
    }

    /** Returns a reader that looks in this cache first, but does not fill it. */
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
