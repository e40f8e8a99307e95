package io.tidemark.pipeline.catalog.names;

import io.tidemark.crypto.postgres.Lsn;
import java.util.Comparator;

/** Something to do when the replay reaches a record. */
record RecordEffect(Lsn lsn, Runnable effect) {
    static final Comparator<RecordEffect> IN_ORDER = Comparator.comparing(RecordEffect::lsn);
}
