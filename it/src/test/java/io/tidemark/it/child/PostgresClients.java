package io.tidemark.it.child;

import io.tidemark.pipeline.extras.scratch.ScratchDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import org.opentest4j.TestAbortedException;

/**
 * PostgreSQL's client programs {@code psql} and {@code pg_dump}, which are not in the archives that other scenarios use. They
 * are installed from conda-forge with {@code micromamba}, or taken from Debian's package.
 */
public final class PostgresClients {
    private static final String PACKAGE = "postgresql=17";

    private PostgresClients() {}

    /**
     * Returns the directory of the programs, which everybody can read.
     *
     * @throws TestAbortedException if they cannot be installed; the message says what is missing
     */
    public static Path programs(ScratchDirectory scratch) {
        Path home = scratch.root().resolve("postgresql");
        if (Files.isExecutable(home.resolve("bin/psql"))) {
            return home.resolve("bin");
        }
        if (fetched(scratch, home)) {
            return home.resolve("bin");
        }
        return ofDebian()
                .orElseThrow(() ->
                        new TestAbortedException("needs psql and pg_dump, or micromamba, which fetches " + PACKAGE));
    }

    /**
     * Installs all programs of a major version, with {@code pg_upgrade}, in a directory that must not be moved afterwards.
     *
     * @throws TestAbortedException if they cannot be installed
     */
    public static void install(int major, Path home) {
        KeptDirectory log = new KeptDirectory("postgresql");
        if (!CondaEnvironment.make(log, home, home.resolveSibling("packages"), "postgresql=" + major)) {
            System.out.println(log.lastLog());
            ScratchDirectory.delete(home);
            throw new TestAbortedException("needs micromamba, which fetches pg_upgrade with postgresql=" + major);
        }
    }

    private static boolean fetched(ScratchDirectory scratch, Path home) {
        KeptDirectory log = new KeptDirectory("postgresql");
        Path packages = scratch.root().resolve("packages");
        boolean fetched = CondaEnvironment.make(log, home, packages, PACKAGE);
        ScratchDirectory.delete(packages);
        if (!fetched) {
            System.out.println(log.lastLog());
        }
        return fetched;
    }

    private static Optional<Path> ofDebian() {
        try (Stream<Path> versions = Files.list(Path.of("/usr/lib/postgresql"))) {
            return versions.map(version -> version.resolve("bin"))
                    .filter(programs -> Files.isExecutable(programs.resolve("initdb"))
                            && Files.isExecutable(programs.resolve("pg_dump")))
                    .max(Path::compareTo);
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
