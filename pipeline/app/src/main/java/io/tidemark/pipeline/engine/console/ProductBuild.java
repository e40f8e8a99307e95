package io.tidemark.pipeline.engine.console;

import io.tidemark.pipeline.config.ProductVersion;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;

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
        try (InputStream in = ProductBuild.class.getResourceAsStream("commit.txt")) {
            return in == null ? UNKNOWN : new String(in.readAllBytes(), StandardCharsets.UTF_8).strip();
        } catch (IOException unreadable) {
            return UNKNOWN;
        }
    }
}
