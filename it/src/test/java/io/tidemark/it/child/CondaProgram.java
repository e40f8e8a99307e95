package io.tidemark.it.child;

import io.tidemark.pipeline.demo.scratch.ScratchDirectory;
import io.tidemark.pipeline.demo.servers.SearchPath;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.opentest4j.TestAbortedException;

/**
 * A program that is neither on Maven Central nor on PyPI. Uses the one on the PATH, or installs it from conda-forge if {@code
 * micromamba} is available. Only for programs that consist of one file and work in any directory.
 */
public final class CondaProgram {
    private final String name;
    private final String packaged;

    /**
     * @param name name of the executable file
     * @param packaged package and version, for example {@code vault=2.0.1}
     */
    public CondaProgram(String name, String packaged) {
        this.name = name;
        this.packaged = packaged;
    }

    /**
     * Returns the executable file.
     *
     * @throws TestAbortedException if the program cannot be installed; the message says what is missing
     */
    public Path file() {
        return SearchPath.find(name).orElseGet(() -> {
            KeptDirectory directory = new KeptDirectory(packaged);
            return directory
                    .made(home -> Files.isExecutable(home.resolve(name)), place -> fetch(directory, place))
                    .resolve(name);
        });
    }

    /** Keeps only the program. The environment, with all dependencies and downloads, takes several times as much space. */
    private void fetch(KeptDirectory directory, Path place) {
        Path environment = place.resolve("environment");
        Path program = environment.resolve("bin").resolve(name);
        if (!directory.installer().withMicromamba(environment, environment.resolve("packages"), packaged)
                || !Files.isExecutable(program)) {
            System.out.println(directory.lastLog());
            throw new TestAbortedException("needs " + name + ", or micromamba, which fetches " + packaged);
        }
        try {
            Files.move(program, place.resolve(name));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        ScratchDirectory.delete(environment);
    }
}
