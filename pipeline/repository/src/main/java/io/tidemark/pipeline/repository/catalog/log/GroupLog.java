package io.tidemark.pipeline.repository.catalog.log;

import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Describes up to 256 directories of segments, each of them and all together. The first line is about all. It answers most
 * questions, so the other lines are parsed only when they are needed.
 */
final class GroupLog {
    static final GroupLog NONE = new GroupLog(null, Map.of());

    private static final int DIRECTORIES = 256;
    private static final String BEGINNING = "{\"run\":\"";

    private final @Nullable RunLog all;
    private final Map<String, String> lines;

    private GroupLog(@Nullable RunLog all, Map<String, String> lines) {
        this.all = all;
        this.lines = lines;
    }

    static ByteBuffer text(String group, List<RunLog> runs) {
        RunLog all = new RunLog(group, 0, LogFacts.NONE, 0);
        for (RunLog run : runs) {
            all = all.and(run);
        }
        List<RunLog> lines = new ArrayList<>(List.of(all));
        lines.addAll(runs);
        return IndexText.ofRuns(lines);
    }

    /** @throws IllegalArgumentException for anything that no version writes */
    static GroupLog parse(String group, ByteBuffer text) {
        Map<String, String> lines = new TreeMap<>();
        StandardCharsets.UTF_8.decode(text.duplicate()).toString().lines().forEach(line -> lines.put(name(line), line));
        // Earlier versions did not write the line about all directories.
        String all = lines.remove(group);
        return new GroupLog(all == null ? null : IndexText.run(all), lines);
    }

    private static String name(String line) {
        int end = line.indexOf('"', BEGINNING.length());
        if (!line.startsWith(BEGINNING) || end < 0) {
            throw new IllegalArgumentException("no line about a directory of WAL");
        }
        return line.substring(BEGINNING.length(), end);
    }

    /** Whether this describes exactly the listed segments of all its directories. */
    boolean isCurrent(WalVersions listed) {
        return all != null && all.version() == listed.of(all.run());
    }

    /** Does the same for one directory. */
    boolean isCurrent(WalVersions listed, String name) {
        RunLog known = run(name);
        return known != null && known.version() == listed.of(name);
    }

    /** Whether all segments of these directories are described, and none of them contains the answer. */
    boolean isWithout(LogQuestion question, WalSegmentSize size) {
        return all != null && all.segments() == DIRECTORIES * size.segmentsPerLogId() && !question.mayBeIn(all.facts());
    }

    /** Returns the description of one directory; null if it is not known. */
    @Nullable
    RunLog run(String name) {
        String line = lines.get(name);
        try {
            return line == null ? null : IndexText.run(line);
        } catch (IllegalArgumentException unusable) {
            return null;
        }
    }

    Map<String, RunLog> runs() {
        Map<String, RunLog> runs = new TreeMap<>();
        for (String name : lines.keySet()) {
            RunLog run = run(name);
            if (run != null) {
                runs.put(name, run);
            }
        }
        return runs;
    }

    boolean has(String run) {
        return lines.containsKey(run);
    }
}
