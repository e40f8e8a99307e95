package io.tidemark.it.child;

import io.tidemark.pipeline.demo.servers.PackageInstaller;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.opentest4j.TestAbortedException;

/** A virtual environment of Python with packages from PyPI. */
public final class VirtualEnvironment {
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
        return PackageInstaller.interpreterIn(directory.made(this::isWhole, this::make));
    }

    private boolean isWhole(Path home) {
        Path interpreter = PackageInstaller.interpreterIn(home);
        return Files.isExecutable(interpreter) && directory.runs(interpreter.toString(), "-c", "import " + module);
    }

    private void make(Path place) {
        PackageInstaller installer = directory.installer();
        String python =
                installer.python().orElseThrow(() -> new TestAbortedException("needs: python3 with venv and pip"));
        if (!installer.withPip(python, place, packages) || !isWhole(place)) {
            System.out.println(directory.lastLog());
            throw new TestAbortedException("needs: " + name + ", that is " + packages + " from PyPI");
        }
    }
}
