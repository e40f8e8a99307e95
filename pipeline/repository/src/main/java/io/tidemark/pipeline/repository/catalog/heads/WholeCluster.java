package io.tidemark.pipeline.repository.catalog.heads;

import io.tidemark.pipeline.repository.catalog.sealed.Facts;

/** The field in the metadata of a manifest which says that the backup was compared with its cluster, and lacks nothing. */
public final class WholeCluster {
    private static final String FACT = "wholeCluster";

    private WholeCluster() {}

    public static Facts into(Facts facts) {
        return facts.with(FACT, 1);
    }

    public static boolean isStatedIn(Facts facts) {
        return facts.whole(FACT).orElse(0) >= 1;
    }
}
