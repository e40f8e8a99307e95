package io.tidemark.it.child;

import io.tidemark.pipeline.demo.scratch.ScratchDirectory;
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
    private static final int MAJOR = 17;

    private PostgresClients() {}

    /**
     * Returns the directory of the programs, which everybody can read.
     *
     * @throws TestAbortedException if they cannot be installed; the message says what is missing
     */
    public static Path programs() {
        try {
            return installation(MAJOR).resolve("bin");
        } catch (TestAbortedException notFetched) {
            return ofDebian().orElseThrow(() -> notFetched);
        }
    }

    /**
     * Returns an installation with all programs of a major version, also {@code pg_upgrade}.
     *
     * @throws TestAbortedException if they cannot be installed
     */
    public static Path installation(int major) {
        String packaged = "postgresql=" + major;
        KeptDirectory directory = new KeptDirectory(packaged);
        return directory
                .made(home -> Files.isExecutable(home.resolve("environment/bin/psql")), home -> {
                    if (!directory
                            .installer()
                            .withMicromamba(home.resolve("environment"), home.resolve("packages"), packaged)) {
                        System.out.println(directory.lastLog());
                        throw new TestAbortedException("needs micromamba, which fetches " + packaged);
                    }
                    ScratchDirectory.delete(home.resolve("packages"));
                })
                .resolve("environment");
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
