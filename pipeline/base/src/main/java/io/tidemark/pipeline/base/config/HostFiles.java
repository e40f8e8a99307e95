package io.tidemark.pipeline.base.config;

import java.nio.file.Path;

/**
 * Finds the files of the host that Tidemark reads although nobody has named them, such as its default configuration. The build lets them begin
 * in an empty directory, so that no unit test sees the repositories, the service or the swap of a developer's host.
 */
public final class HostFiles {
    /** The system property that names that directory. */
    public static final String ROOT = "tidemark.host-root";

    private HostFiles() {}

    /** @param path absolute */
    public static Path at(String path) {
        return Path.of(System.getProperty(ROOT, ""), path);
    }
}
