package io.tidemark.pipeline.archive.request;

import io.tidemark.pipeline.base.host.ShellWord;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The {@code archive_command} that fits the configuration that this check uses.
 *
 * @param launcher absolute path, because the server's PATH is not known
 * @param options that lead to the same configuration: {@code --config}, {@code --set}, {@code --cluster}
 * @param configuration the file of {@code --config}; null if the option is missing
 */
public record ArchiveCommandLine(
        Path launcher, List<String> options, @Nullable String configuration, String cluster) {
    public ArchiveCommandLine {
        options = List.copyOf(options);
    }

    /** Returns the command. In {@code postgresql.conf} each {@code '} in it must be doubled. */
    public String text() {
        return Stream.concat(Stream.of(launcher.toString(), "archive-push"), options.stream())
                        .map(ShellWord::inServerCommand)
                        .collect(Collectors.joining(" "))
                + " %p";
    }

    /** Returns the SQL that sets the command and makes it effective. */
    public String sql() {
        return "ALTER SYSTEM SET archive_command = '" + text().replace("'", "''")
                + "'; SELECT pg_catalog.pg_reload_conf();";
    }
}
