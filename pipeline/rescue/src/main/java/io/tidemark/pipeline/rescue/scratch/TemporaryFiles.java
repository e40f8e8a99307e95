package io.tidemark.pipeline.rescue.scratch;

import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.keys.tde.OpenPgTde;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Keeps the scratch server of an encrypted cluster from writing temporary files, which pg_tde does not encrypt. Sorts and joins get more memory
 * instead. Source: PostgreSQL 17, {@code OpenTemporaryFile} and {@code FileWriteV} (fd.c).
 *
 * @param settings as {@code name=value}, for the server and for each session; empty if temporary files do no harm
 */
public record TemporaryFiles(List<String> settings) {
    private static final String MEMORY = "work_mem=";
    private static final String DIRECTORY = "pgsql_tmp";

    public TemporaryFiles {
        settings = List.copyOf(settings);
    }

    /**
     * Blocks.
     *
     * @param asked the user's settings of the server
     */
    public static TemporaryFiles of(RestorePlan plan, List<String> asked) {
        if (plan.keys() == null && !Files.isDirectory(plan.directory().resolve(OpenPgTde.NAME))) {
            return new TemporaryFiles(List.of());
        }
        String memory = asked.stream()
                .filter(setting -> setting.toLowerCase(Locale.ROOT).startsWith(MEMORY))
                .reduce(MEMORY + "1GB", (earlier, later) -> later);
        // Each parallel worker would take that memory too.
        return new TemporaryFiles(
                List.of("temp_file_limit=0", memory.replaceAll("\\s", ""), "max_parallel_workers_per_gather=0"));
    }

    /** Returns the settings as options of a session, where they win over those of databases and roles. */
    String options() {
        return settings.stream().map(setting -> " -c " + setting).collect(Collectors.joining());
    }

    /** A query or a function can lift the limit, so the directories for such files become read-only. Call this when replay has made its tablespaces. Blocks. */
    void closeDirectories(Path data) {
        if (settings.isEmpty()) {
            return;
        }
        try (Stream<Path> versions = Files.find(
                data.resolve("pg_tblspc"),
                2,
                (path, attributes) -> attributes.isDirectory()
                        && String.valueOf(path.getFileName()).startsWith("PG_"),
                FileVisitOption.FOLLOW_LINKS)) {
            for (Path parent :
                    Stream.concat(Stream.of(data.resolve("base")), versions).toList()) {
                Files.setPosixFilePermissions(
                        Files.createDirectories(parent.resolve(DIRECTORY)),
                        PosixFilePermissions.fromString("r-x------"));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns what the user can do, if a query has failed because it needed such a file. */
    Optional<String> advice(PostgresFailed failure) {
        return Optional.ofNullable(failure.getMessage())
                .filter(message ->
                        !settings.isEmpty() && (message.contains(DIRECTORY) || message.contains("temp_file_limit")))
                .map(message -> "pg_tde does not encrypt temporary files, so this server writes none."
                        + " Give the query more memory, for example with --server-setting work_mem=4GB");
    }
}
