package io.tidemark.pipeline.backup.source;

import static io.tidemark.pipeline.base.control.Await.await;
import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.base.file.WholeFile;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.QueryResult;
import io.tidemark.pipeline.repository.catalog.manifest.FileMode;
import io.tidemark.pipeline.repository.catalog.server.StoredConfiguration;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Reads small files on a server's host. Blocks. */
interface HostFiles {
    /** For a host that this process cannot read on. */
    HostFiles NONE = path -> {
        throw new IOException(
                "it is on another host, and the role may not read files there: that takes the role pg_read_server_files, and the"
                        + " right to execute pg_read_binary_file, pg_stat_file and pg_ls_dir");
    };

    /** What is at a path. Links are followed. */
    sealed interface Found {}

    /** Nothing is there. */
    record Absent() implements Found {}

    /** @param text in Latin-1 */
    record Text(String text, FileMode mode, boolean isLink) implements Found {}

    /** A directory, with the names in it. */
    record Listing(List<String> names) implements Found {}

    Found at(Path path) throws IOException;

    /** Returns the files of this host. */
    static HostFiles local() {
        return path -> {
            if (Files.notExists(path)) {
                return new Absent();
            }
            if (Files.isDirectory(path)) {
                try (Stream<Path> entries = Files.list(path)) {
                    return new Listing(entries.map(entry -> String.valueOf(entry.getFileName()))
                            .sorted()
                            .toList());
                }
            }
            Map<String, Object> stat = Files.readAttributes(path, "unix:mode,size,isRegularFile");
            if (!Boolean.TRUE.equals(stat.get("isRegularFile"))) {
                throw new IOException("it is not a regular file");
            }
            requireSmall((Long) requireNonNull(stat.get("size")));
            return new Text(
                    WholeFile.SETTINGS.text(path),
                    new FileMode((Integer) requireNonNull(stat.get("mode")) & 0777),
                    Files.isSymbolicLink(path));
        };
    }

    /** Returns the files that a server reads for a session; {@link #NONE} if the role may not have that. */
    static HostFiles through(PostgresConnection sql) {
        // Asking first keeps errors out of the server's log.
        String may =
                "select pg_has_role('pg_read_server_files', 'usage') and has_function_privilege('pg_stat_file(text, boolean)', 'execute')"
                        + " and has_function_privilege('pg_ls_dir(text, boolean, boolean)', 'execute')"
                        + " and has_function_privilege('pg_read_binary_file(text, bigint, bigint, boolean)', 'execute')";
        return "t".equals(await(sql.query(may)).single().text(0)) ? path -> read(sql, path) : NONE;
    }

    private static Found read(PostgresConnection sql, Path path) throws IOException {
        String name = "'" + path.toString().replace("'", "''") + "'";
        try {
            QueryResult.Row stat = await(sql.query("select isdir, size from pg_stat_file(" + name + ", true)"))
                    .single();
            String size = stat.text(1);
            if (size == null) {
                return new Absent();
            }
            if ("t".equals(stat.text(0))) {
                return new Listing(await(sql.query("select pg_ls_dir(" + name + ", true, false)")).rows().stream()
                        .map(row -> String.valueOf(row.text(0)))
                        .sorted()
                        .toList());
            }
            requireSmall(Long.parseLong(size));
            String hex = await(
                            sql.query("select encode(pg_read_binary_file(" + name + ", 0, " + size + ", true), 'hex')"))
                    .single()
                    .text(0);
            return hex == null
                    ? new Absent()
                    : new Text(
                            new String(HexFormat.of().parseHex(hex), StandardCharsets.ISO_8859_1),
                            new FileMode(0600),
                            /* isLink= */ false);
        } catch (PostgresFailed refused) {
            if (refused.sqlState().isEmpty()) {
                throw refused;
            }
            throw new IOException(refused.getMessage(), refused);
        }
    }

    private static void requireSmall(long bytes) throws IOException {
        if (bytes > StoredConfiguration.MOST_BYTES) {
            throw new IOException("it has " + bytes + " bytes, and all configuration files together may have "
                    + StoredConfiguration.MOST_BYTES);
        }
    }

    /** Returns the same files, but tries another way for those that cannot be read, or that this process does not see. */
    default HostFiles orElse(HostFiles other) {
        return path -> {
            try {
                Found found = at(path);
                return found instanceof Absent && other != NONE ? other.at(path) : found;
            } catch (IOException denied) {
                if (other == NONE) {
                    throw denied;
                }
                return other.at(path);
            }
        };
    }
}
