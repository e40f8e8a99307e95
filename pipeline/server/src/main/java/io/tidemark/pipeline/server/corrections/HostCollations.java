package io.tidemark.pipeline.server.corrections;

import io.tidemark.pipeline.postgres.ShortProgram;
import io.tidemark.pipeline.restore.directory.DirectoryTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Asks this host for the versions of its collations, without a server. Each library is asked once. Blocks. */
final class HostCollations {
    static final long PG_COLLATION = 3456;

    private final @Nullable Path programs;
    private final int pageBytes;
    private final int postgres;
    private final Map<StoredCollation.Library, Set<String>> versions = new EnumMap<>(StoredCollation.Library.class);

    /** @param programs the directory of PostgreSQL's programs; null if they cannot be run */
    HostCollations(@Nullable Path programs, int pageBytes, int postgres) {
        this.programs = programs;
        this.pageBytes = pageBytes;
        this.postgres = postgres;
    }

    /** Returns the versions that this host's collations of a library have; none if that cannot be found out. */
    Set<String> versionsOf(StoredCollation.Library library) {
        return versions.computeIfAbsent(library, any -> library == StoredCollation.Library.C ? ofLibc() : ofIcu());
    }

    /** Only the GNU C library has a version. getconf of the others knows no such variable. */
    private static Set<String> ofLibc() {
        return ShortProgram.answer(List.of("sh", "-c", "getconf GNU_LIBC_VERSION || getconf PAGESIZE"), Map.of())
                .map(answer -> Set.of(
                        answer.startsWith("glibc ")
                                ? answer.substring("glibc ".length()).strip()
                                : ""))
                .orElse(Set.of());
    }

    /** Only the server's own ICU knows, and initdb is the shortest way to ask it. */
    private Set<String> ofIcu() {
        if (programs == null) {
            return Set.of();
        }
        Set<String> found = new HashSet<>();
        try {
            Path trial = Files.createTempDirectory("tidemark-icu");
            try {
                List<String> initdb = List.of(
                        programs.resolve("initdb").toString(),
                        "--no-sync",
                        "--wal-segsize=1",
                        "--encoding=UTF8",
                        "--locale=C",
                        "--pgdata=" + trial);
                if (ShortProgram.answer(initdb, Map.of()).isPresent()) {
                    new LocalCatalogs(trial.resolve("base/1"), pageBytes, postgres)
                            .eachRow(
                                    PG_COLLATION,
                                    row -> StoredCollation.ofCollation(row)
                                            .filter(one -> one.library() == StoredCollation.Library.ICU
                                                    && !one.version().isEmpty())
                                            .ifPresent(one -> found.add(one.version())));
                }
            } finally {
                DirectoryTree.remove(trial);
            }
            return found;
        } catch (IOException noRoom) {
            return Set.of();
        }
    }
}
