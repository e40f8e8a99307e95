package io.tidemark.pipeline.repository.filling;

import io.tidemark.pipeline.base.file.WholeFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Sees from outside why no pages arrive. A filler cannot say that if it does not run, or if the disk has no room for its report. Blocks. */
final class FillingStall {
    private static final Duration LONGEST_SILENCE = Duration.ofSeconds(15);
    /** The filler leaves the first half minute to a replay. */
    private static final Duration LONGEST_SILENCE_IN_REPLAY = Duration.ofSeconds(45);
    /** A read fetches this much. */
    private static final long LEAST_ROOM = 1 << 20;

    private FillingStall() {}

    /** What should arrive. */
    enum Expected {
        ALL_PAGES,
        ONLY_WHAT_IS_READ,
        /** Only damaged pages may be left, which the status names. */
        NOTHING
    }

    /** Returns null if nothing is wrong. */
    static @Nullable String cause(FillingDirectory filling, long process, Expected expected, Instant now)
            throws IOException {
        boolean isSilent = expected == Expected.ALL_PAGES && isSilent(filling, now);
        // The room of all pages may be reserved, so a full disk alone does not stop that filling.
        if ((isSilent || expected == Expected.ONLY_WHAT_IS_READ)
                && Files.getFileStore(filling.path()).getUsableSpace() < LEAST_ROOM) {
            return "the disk is full";
        }
        List<ProcessHandle> filler = FillingDirectory.fileSystem(process)
                .map(found -> found.descendants().toList())
                .orElse(null);
        for (ProcessHandle one : filler == null ? List.<ProcessHandle>of() : filler) {
            if (isStopped(one)) {
                return "the process that fetches them is stopped: continue it with kill -CONT " + one.pid();
            }
        }
        String reported = filling.trouble().problem();
        if (reported != null) {
            return reported;
        }
        if (filler != null && filler.isEmpty()) {
            return "the process that fetches them does not run: see " + filling.log();
        }
        return isSilent
                ? "no page has reached the disk for " + LONGEST_SILENCE.toSeconds()
                        + " s, and no repository is late: the disk may hang, or the host is overloaded. See "
                        + filling.log()
                : null;
    }

    private static boolean isSilent(FillingDirectory filling, Instant now) throws IOException {
        boolean replays = Files.exists(filling.dataDirectory().resolve("recovery.signal"));
        return filling.lastChange()
                .plus(replays ? LONGEST_SILENCE_IN_REPLAY : LONGEST_SILENCE)
                .isBefore(now);
    }

    private static boolean isStopped(ProcessHandle process) {
        try {
            return WholeFile.SMALL
                    .text(Path.of("/proc/" + process.pid() + "/status"))
                    .contains("\nState:\tT");
        } catch (IOException ended) {
            return false;
        }
    }
}
