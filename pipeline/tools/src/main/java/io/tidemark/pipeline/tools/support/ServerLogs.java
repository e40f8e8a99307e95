package io.tidemark.pipeline.tools.support;

import io.tidemark.pipeline.postgres.CurrentLogFiles;
import io.tidemark.pipeline.postgres.PostmasterPid;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Finds Tidemark's own lines in a log. It takes none of PostgreSQL's, which may have statements and rows. Blocks. */
public final class ServerLogs {
    private static final int TAIL_BYTES = 4 << 20;
    private static final int MOST_LINES = 50;

    /** PostgreSQL begins the further lines of a statement with a tab, so those never match. */
    private static final Pattern OURS =
            Pattern.compile("^(tidemark: |\\d{4}-\\d\\d-\\d\\dT\\S+ (INFO|WARN|ERROR) .* code=TM-)");

    private ServerLogs() {}

    /** Returns the file to which a server writes its log; empty if that is not known, or no file. */
    public static Optional<Path> of(Path dataDirectory) {
        return Optional.ofNullable(CurrentLogFiles.of(dataDirectory).get("stderr"))
                .or(() -> PostmasterPid.ifReadable(dataDirectory)
                        .flatMap(PostmasterPid::pid)
                        .flatMap(pid -> standardError(pid, dataDirectory)))
                .filter(Files::isRegularFile);
    }

    /** After a crash, another program may have the server's process id. */
    private static Optional<Path> standardError(long pid, Path dataDirectory) {
        Path process = Path.of("/proc", Long.toString(pid));
        try {
            return Files.isSameFile(process.resolve("cwd"), dataDirectory)
                    ? Optional.of(process.resolve("fd/2").toRealPath())
                    : Optional.empty();
        } catch (IOException endedOrHidden) {
            return Optional.empty();
        }
    }

    /** Returns the last of Tidemark's lines near the end of a log. */
    public static List<String> recentLines(Path log) throws IOException {
        try (InputStream in = Files.newInputStream(log)) {
            long skipped = Math.max(0, Files.size(log) - TAIL_BYTES);
            in.skipNBytes(skipped);
            // Only a line feed ends a line: a statement may have a carriage return.
            List<String> ours = Pattern.compile("\n")
                    .splitAsStream(new String(in.readNBytes(TAIL_BYTES), StandardCharsets.UTF_8))
                    .skip(skipped == 0 ? 0 : 1)
                    .filter(OURS.asPredicate())
                    .toList();
            return ours.subList(Math.max(0, ours.size() - MOST_LINES), ours.size());
        }
    }
}
