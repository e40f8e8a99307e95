package io.tidemark.pipeline.postgres.pgwal;

import io.tidemark.pipeline.base.file.WholeFile;
import io.tidemark.pipeline.postgres.PostmasterPid;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** Finds out from the processes of this host whether a primary has an archiver. It has none if {@code archive_mode} is off. */
public enum ArchiverProcess {
    RUNS,
    MISSING,
    /** No primary runs on the directory, or its processes cannot be seen from here, as in another container. */
    UNKNOWN;

    /**
     * Blocks.
     *
     * @param processes where the kernel shows processes: {@code /proc}
     */
    static ArchiverProcess of(Path dataDirectory, Path processes) {
        try {
            String pid =
                    PostmasterPid.read(dataDirectory).pid().map(String::valueOf).orElse("");
            if (pid.isEmpty() || !Files.isSameFile(processes.resolve(pid).resolve("cwd"), dataDirectory)) {
                return UNKNOWN;
            }
            List<String> titles = Pattern.compile("\\s+")
                    .splitAsStream(WholeFile.SETTINGS
                            .utf8(processes.resolve(pid + "/task/" + pid + "/children"))
                            .strip())
                    .filter(child -> !child.isEmpty())
                    .map(child -> title(processes.resolve(child)))
                    .toList();
            // Only a primary has a WAL writer. Its title has the same beginning as that of the archiver, with the
            // cluster's name.
            return titles.stream()
                    .filter(title -> title.startsWith("postgres: ") && title.endsWith(": walwriter"))
                    .findFirst()
                    .map(writer -> writer.substring(0, writer.lastIndexOf(' ') + 1) + "archiver")
                    .map(archiver -> titles.stream().anyMatch(title -> title.startsWith(archiver)) ? RUNS : MISSING)
                    .orElse(UNKNOWN);
        } catch (IOException endedOrHidden) {
            return UNKNOWN;
        }
    }

    private static String title(Path process) {
        try {
            return WholeFile.SETTINGS
                    .text(process.resolve("cmdline"))
                    .replace('\0', ' ')
                    .strip();
        } catch (IOException ended) {
            return "";
        }
    }
}
