package io.tidemark.pipeline.daemon.metrics;

import io.tidemark.pipeline.base.file.WholeFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Returns how much of the host's memory this process uses: heap, buffers, threads and code together. */
final class ProcessMemory {
    private static final Path STATUS = Path.of("/proc/self/status");
    private static final Pattern RESIDENT = Pattern.compile("VmRSS:\\s+([0-9]+) kB");

    private ProcessMemory() {}

    /** Returns null if the system does not say it. Blocks for a moment. */
    static @Nullable Long bytes() throws IOException {
        if (!Files.isReadable(STATUS)) {
            return null;
        }
        Matcher resident = RESIDENT.matcher(WholeFile.SMALL.utf8(STATUS));
        return resident.find() ? Long.parseLong(resident.group(1)) * 1024 : null;
    }
}
