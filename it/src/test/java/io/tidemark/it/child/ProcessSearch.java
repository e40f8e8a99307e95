package io.tidemark.it.child;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;

/** Finds the processes whose command lines have all of some words. */
public record ProcessSearch(List<String> words) {
    private static final long PAUSE_NANOS = 1_000_000;
    private static final int MOST_PAUSES = 10_000;

    /** Kills them with {@code kill -9}, waits for their end, and returns their number. One may fork meanwhile, so the search is repeated. */
    public int kill() {
        Set<ProcessHandle> killed = new HashSet<>();
        for (int pauses = 0; pauses < MOST_PAUSES; pauses++) {
            List<ProcessHandle> found = ProcessHandle.allProcesses()
                    .filter(process -> commandLine(process).containsAll(words))
                    .filter(ProcessHandle::destroyForcibly)
                    .toList();
            if (found.isEmpty()) {
                return killed.size();
            }
            killed.addAll(found);
            LockSupport.parkNanos(PAUSE_NANOS);
        }
        throw new AssertionError("processes with " + words + " survive kill -9");
    }

    /**
     * A process has no command line for a moment while it starts another program. Zombies and the kernel's threads never have one, but they have
     * no memory either. {@code ProcessHandle.Info} is of no use, because it leaves out a line that is as long as a class path.
     */
    private static List<String> commandLine(ProcessHandle process) {
        try {
            String line = read(process, "cmdline");
            for (int pauses = 0;
                    line.isEmpty()
                            && pauses < MOST_PAUSES
                            && read(process, "status").contains("\nVmSize:");
                    pauses++) {
                LockSupport.parkNanos(PAUSE_NANOS);
                line = read(process, "cmdline");
            }
            return List.of(line.split("\0"));
        } catch (IOException ended) {
            return List.of();
        }
    }

    /** Reads with one system call, because a second one could meet the next program. */
    private static String read(ProcessHandle process, String file) throws IOException {
        try (InputStream in = Files.newInputStream(Path.of("/proc", Long.toString(process.pid()), file))) {
            byte[] bytes = new byte[1 << 16];
            return new String(bytes, 0, Math.max(0, in.read(bytes)), StandardCharsets.ISO_8859_1);
        }
    }
}
