package io.tidemark.pipeline.version;

import io.tidemark.pipeline.base.config.ProductVersion;
import java.io.IOException;

/** Names this build exactly: its version, and the commit that {@code deploy/build/commit} has written into the jar. */
public final class ProductBuild {
    private static final String UNKNOWN = "commit unknown";

    private ProductBuild() {}

    /**
     * Returns a line such as {@code tidemark 1.0.0 (commit 0123456789ab)}. Blocks. It never fails, because the report of a crash
     * uses it.
     */
    public static String line() {
        return "tidemark " + ProductVersion.text() + " (" + commit() + ")";
    }

    private static String commit() {
        try {
            return OwnResource.text(ProductBuild.class, "commit.txt").strip();
        } catch (IOException | IllegalArgumentException unreadable) {
            return UNKNOWN;
        }
    }
}
