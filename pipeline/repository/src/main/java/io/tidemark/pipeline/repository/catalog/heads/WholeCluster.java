package io.tidemark.pipeline.repository.catalog.heads;

import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import java.util.Optional;

/** The fields in the metadata of a manifest which say whether the backup holds a whole cluster. */
public final class WholeCluster {
    /** The version of the rules. Those of version 1 did not ask for the files of all relations, so a reader judges such a backup again. */
    static final int RULES = 2;

    private static final String FACT = "wholeCluster";
    private static final String LACKS = "lacks";

    private WholeCluster() {}

    public static Facts into(Facts facts) {
        return facts.with(FACT, RULES);
    }

    public static boolean isStatedIn(Facts facts) {
        return facts.whole(FACT).orElse(0) >= RULES;
    }

    /** @param parts for people */
    public static Facts lacking(String parts, Facts facts) {
        return facts.with(LACKS, parts);
    }

    /** Returns the parts that the writer has missed, for people; empty if it has stated none. */
    public static Optional<String> lackIn(Facts facts) {
        return facts.text(LACKS);
    }
}
