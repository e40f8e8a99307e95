package io.tidemark.pipeline.restore.host;

import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Looks for a library where PostgreSQL would. Source: PostgreSQL 17, {@code expand_dynamic_library_name} (dfmgr.c). Blocks.
 *
 * @param directory what {@code $libdir} stands for; null if that is not known
 * @param hasOwnPath whether names without a directory may be elsewhere too
 */
public record HostLibraries(@Nullable Path directory, boolean hasOwnPath) {
    private static final String LIBDIR = "$libdir/";

    /**
     * @param programs the directory of the server's program; null if that is not known
     * @param path the setting {@code dynamic_library_path}; empty if it is not set
     */
    public static HostLibraries of(@Nullable Path programs, String path) {
        // Every installation has PL/pgSQL, but pg_config is often in a package of its own.
        Path directory = programs == null
                ? null
                : Stream.of("lib", "lib/postgresql", "lib64", "lib64/pgsql", "lib/pgsql")
                        .map(programs::resolveSibling)
                        .filter(candidate -> Files.exists(candidate.resolve("plpgsql.so")))
                        .findFirst()
                        .orElse(null);
        return new HostLibraries(directory, !path.isEmpty() && !path.equals("$libdir"));
    }

    /** Returns true only if the library is certainly not there. */
    public boolean lacks(String library) {
        try {
            if (library.startsWith("/")) {
                return isAbsent(Path.of(library));
            }
            if (directory == null) {
                return false;
            }
            return library.startsWith(LIBDIR)
                    ? isAbsent(directory.resolve(library.substring(LIBDIR.length())))
                    : !hasOwnPath && !library.contains("/") && isAbsent(directory.resolve(library));
        } catch (InvalidPathException notKnown) {
            return false;
        }
    }

    private static boolean isAbsent(Path file) {
        return Files.notExists(file) && Files.notExists(Path.of(file + ".so"));
    }
}
