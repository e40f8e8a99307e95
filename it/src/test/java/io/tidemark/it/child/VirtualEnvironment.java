package io.tidemark.it.child;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.opentest4j.TestAbortedException;

/** A virtual environment of Python with packages from PyPI. */
public final class VirtualEnvironment {
    private static final List<String> PYTHONS = List.of("/usr/bin/python3", "python3");

    private final String name;
    private final KeptDirectory directory;
    private final String module;
    private final List<String> packages;

    /**
     * @param name what the reason of a skipped test calls it
     * @param module a module that can be imported if the environment is complete
     * @param packages packages as for pip
     */
    public VirtualEnvironment(String name, String module, String... packages) {
        this.name = name;
        this.directory = new KeptDirectory(String.join(" ", packages));
        this.module = module;
        this.packages = List.of(packages);
    }

    /**
     * Returns the environment's Python interpreter.
     *
     * @throws TestAbortedException if it cannot be made; the message says what is missing
     */
    public Path interpreter() {
        return interpreterIn(directory.made(this::isWhole, this::make));
    }

    private static Path interpreterIn(Path home) {
        return home.resolve("bin/python3");
    }

    private boolean isWhole(Path home) {
        Path interpreter = interpreterIn(home);
        return Files.isExecutable(interpreter) && directory.runs(interpreter.toString(), "-c", "import " + module);
    }

    private void make(Path place) {
        String python = python().orElseThrow(() -> new TestAbortedException("needs: python3 with venv and pip"));
        List<String> install = new ArrayList<>(
                List.of(interpreterIn(place).toString(), "-m", "pip", "install", "-q", "--disable-pip-version-check"));
        install.addAll(packages);
        if (!directory.runs(python, "-m", "venv", place.toString())
                || !directory.runs(install.toArray(String[]::new))
                || !isWhole(place)) {
            System.out.println(directory.lastLog());
            throw new TestAbortedException("needs: " + name + ", that is " + packages + " from PyPI");
        }
    }

    /**
     * Returns a Python that can make environments. Debian's own cannot without the package python3-venv, but another one on the
     * PATH may.
     */
    private Optional<String> python() {
        return PYTHONS.stream()
                .filter(candidate -> directory.runs(candidate, "-c", "import ensurepip, venv"))
                .findFirst();
    }
}
