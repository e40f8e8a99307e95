package io.tidemark.pipeline.restore.host;

import io.tidemark.pipeline.base.failure.UsageError;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds PostgreSQL's programs on this host, and asks each for its version. Blocks.
 *
 * @param chosen the directory that the user has named; null to search
 * @param origin the data directory of the cluster, if it is on this host. The programs of its last start come first, because they
 *     have its extensions
 * @param searchPath the value of {@code PATH}
 */
public record ServerPrograms(
        @Nullable Path chosen, @Nullable Path origin, String searchPath) {
    private static final Pattern VERSION = Pattern.compile("\\(PostgreSQL\\) ([0-9]{1,3})");
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final int MOST_BYTES = 4096;

    /** Returns {@code postgres} of exactly this major version. */
    public Path server(int major) {
        List<String> seen = new ArrayList<>();
        return find("postgres", chosen == null ? usual(major) : List.of(chosen), version -> version == major, seen)
                .orElseThrow(() -> missing(
                        "the backup needs the program postgres of PostgreSQL " + major,
                        seen,
                        "install that version with the cluster's extensions, or name its directory: --pg-bin DIR"));
    }

    /**
     * Returns a {@code pg_dump} that can read a server of this major version.
     *
     * @param named the program that the user has named; null to search
     */
    public Path dump(int major, @Nullable Path named) {
        List<String> seen = new ArrayList<>();
        return findDump(major, named, version -> version >= major, seen)
                .orElseThrow(() -> missing(
                        "the table needs pg_dump of PostgreSQL " + major + " or newer",
                        seen,
                        "install it, or name it: --pg-dump FILE. --format csv needs no pg_dump"));
    }

    /** Does the same for a whole database. A newer pg_restore sends settings that the server does not know, so only the user may choose one. */
    public Path dumpOfDatabase(int major, @Nullable Path named) {
        List<String> seen = new ArrayList<>();
        return findDump(major, named, version -> version == major, seen)
                .orElseThrow(
                        () -> missing(
                                "the database needs pg_dump of PostgreSQL " + major,
                                seen,
                                "install it, or name it: --pg-dump FILE. The dump of a newer one may load only into a newer server"));
    }

    private Optional<Path> findDump(int major, @Nullable Path named, IntPredicate searched, List<String> seen) {
        List<Path> directories =
                Stream.concat(Stream.ofNullable(chosen), usual(major).stream()).toList();
        return named == null
                ? find("pg_dump", directories, searched, seen)
                : Optional.of(named).filter(program -> fits(program, version -> version >= major, seen));
    }

    /** Returns the directory in which the server most likely is. It runs no program, so root may ask too. */
    Optional<Path> likely(int major) {
        return Optional.ofNullable(chosen)
                .or(() -> Stream.concat(ofOrigin().stream(), ofPackages(major).map(Path::of))
                        .filter(directory -> Files.exists(directory.resolve("postgres")))
                        .findFirst());
    }

    private static Stream<String> ofPackages(int major) {
        return Stream.of("/usr/lib/postgresql/" + major + "/bin", "/usr/pgsql-" + major + "/bin");
    }

    private static UsageError missing(String needed, List<String> seen, String hint) {
        return new UsageError(
                needed + ", which was not found" + (seen.isEmpty() ? "" : ": " + String.join("; ", seen)), hint);
    }

    private List<Path> usual(int major) {
        List<Path> all = new ArrayList<>();
        ofOrigin().ifPresent(all::add);
        Stream.concat(
                        Stream.concat(ofPackages(major), Stream.of("/usr/local/pgsql/bin")),
                        Stream.of(searchPath.split(":", -1)))
                .filter(directory -> directory.startsWith("/"))
                .map(Path::of)
                .forEach(all::add);
        return all;
    }

    /** {@code postmaster.opts} begins with the path of the program. Source: PostgreSQL 17, {@code CreateOptsFile}. */
    public Optional<Path> ofOrigin() {
        if (origin == null) {
            return Optional.empty();
        }
        try (InputStream options = Files.newInputStream(origin.resolve("postmaster.opts"))) {
            String program = new String(options.readNBytes(MOST_BYTES), StandardCharsets.UTF_8).split(" \"|\n", 2)[0];
            return Optional.of(Path.of(program)).filter(Path::isAbsolute).map(Path::getParent);
        } catch (IOException | InvalidPathException notKnown) {
            return Optional.empty();
        }
    }

    private Optional<Path> find(String name, List<Path> directories, IntPredicate wanted, List<String> seen) {
        return directories.stream()
                .distinct()
                .map(directory -> directory.resolve(name))
                .filter(program -> (Files.exists(program) || (chosen != null && program.startsWith(chosen)))
                        && fits(program, wanted, seen))
                .findFirst();
    }

    private static boolean fits(Path program, IntPredicate wanted, List<String> seen) {
        try {
            Process process = new ProcessBuilder(program.toString(), "--version")
                    .redirectErrorStream(true)
                    .start();
            try {
                process.getOutputStream().close();
                // Process.onExit would leave a thread behind in a program that uses the Java API.
                String said =
                        process.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS) ? firstLine(process) : "no answer";
                Matcher version = VERSION.matcher(said);
                seen.add(program + " says: " + said);
                return version.find() && wanted.test(Integer.parseInt(version.group(1)));
            } finally {
                process.destroyForcibly();
            }
        } catch (IOException e) {
            seen.add(program + " cannot be run");
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private static String firstLine(Process process) {
        try {
            return new String(process.getInputStream().readNBytes(MOST_BYTES), StandardCharsets.UTF_8)
                    .lines()
                    .findFirst()
                    .orElse("nothing");
        } catch (IOException e) {
            return "nothing";
        }
    }
}
