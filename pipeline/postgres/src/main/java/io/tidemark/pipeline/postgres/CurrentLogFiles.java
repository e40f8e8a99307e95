package io.tidemark.pipeline.postgres;

import io.tidemark.pipeline.base.file.WholeFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;

/** Reads {@code current_logfiles}, in which the log collector names the files that it writes. */
public final class CurrentLogFiles {
    private CurrentLogFiles() {}

    /** Returns the files by their format, such as {@code stderr} or {@code csvlog}; empty if no collector runs. Blocks. */
    public static Map<String, Path> of(Path dataDirectory) {
        Map<String, Path> files = new LinkedHashMap<>();
        try {
            for (String line : WholeFile.SMALL
                    .utf8(dataDirectory.resolve("current_logfiles"))
                    .lines()
                    .toList()) {
                // Each line has a format, a blank and a path.
                int blank = line.indexOf(' ');
                if (blank > 0) {
                    files.putIfAbsent(line.substring(0, blank), dataDirectory.resolve(line.substring(blank + 1)));
                }
            }
            return files;
        } catch (IOException noCollector) {
            return Map.of();
        }
    }
}
