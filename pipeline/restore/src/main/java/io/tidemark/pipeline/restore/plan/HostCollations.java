package io.tidemark.pipeline.restore.plan;

import io.tidemark.pipeline.base.file.WholeFile;
import io.tidemark.pipeline.postgres.ShortProgram;
import io.tidemark.pipeline.postgres.wal.heap.NamingCatalog;
import io.tidemark.pipeline.restore.directory.DirectoryTree;
import io.tidemark.pipeline.search.names.StoredVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Asks this host for the version of a collation, without a server. Blocks. */
final class HostCollations {
    private static final String PG_DATABASE = "global/" + NamingCatalog.DATABASE.table();

    private HostCollations() {}

    /**
     * Returns empty if it cannot be found out.
     *
     * @param programs the directory of PostgreSQL's programs; null if it is not known
     */
    static Optional<String> versionOf(StoredDatabase.Collation collation, @Nullable Path programs, int pageBytes) {
        String locale = collation.icuLocale();
        if (locale == null) {
            return ShortProgram.answer(List.of("getconf", "GNU_LIBC_VERSION"), Map.of())
                    .filter(answer -> answer.startsWith("glibc "))
                    .map(answer -> answer.substring("glibc ".length()).strip());
        }
        return programs == null ? Optional.empty() : ofIcu(locale, programs, pageBytes);
    }

    /** Only the server's own ICU knows, and initdb is the shortest way to ask it. */
    private static Optional<String> ofIcu(String locale, Path programs, int pageBytes) {
        try {
            Path trial = Files.createTempDirectory("tidemark-icu");
            try {
                List<String> initdb = List.of(
                        programs.resolve("initdb").toString(),
                        "--no-sync",
                        "--wal-segsize=1",
                        "--encoding=UTF8",
                        "--locale=C",
                        "--locale-provider=icu",
                        "--icu-locale=" + locale,
                        "--pgdata=" + trial);
                if (ShortProgram.answer(initdb, Map.of()).isEmpty()) {
                    return Optional.empty();
                }
                return StoredDatabase.rows(
                                WholeFile.SMALL.bytes(trial.resolve(PG_DATABASE)),
                                pageBytes,
                                any -> true,
                                row -> Optional.of(new StoredVersion<>(row, 0, row.leftBy())))
                        .stream()
                        .flatMap(database -> Stream.ofNullable(database.collation()))
                        .map(StoredDatabase.Collation::version)
                        .findFirst();
            } finally {
                DirectoryTree.remove(trial);
            }
        } catch (IOException noRoom) {
            return Optional.empty();
        }
    }
}
