package io.tidemark.pipeline.demo.servers;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Installs packages by name into a directory, with micromamba or with pip. Needs no root. */
public final class PackageInstaller {
    private static final List<String> PYTHONS = List.of("/usr/bin/python3", "python3");

    private final Predicate<List<String>> runs;

    /** @param runs runs a command to its end, and returns whether it has succeeded */
    public PackageInstaller(Predicate<List<String>> runs) {
        this.runs = runs;
    }

    /**
     * Makes an environment of conda with one package and everything that it needs. Returns whether that has succeeded.
     *
     * @param downloads a directory that can be removed afterwards. It is also micromamba's home, where it notes its environments.
     */
    public boolean withMicromamba(Path environment, Path downloads, String packaged) {
        return runs.test(List.of(
                "env",
                "HOME=" + downloads,
                "XDG_CACHE_HOME=" + downloads,
                "micromamba",
                "create",
                "--yes",
                "--quiet",
                "--no-rc",
                "--override-channels",
                "--channel",
                "conda-forge",
                "--root-prefix",
                downloads.toString(),
                "--prefix",
                environment.toString(),
                packaged));
    }

    /**
     * Returns a Python that can make virtual environments. Debian's own cannot without the package python3-venv, but another one on the
     * PATH may.
     */
    public Optional<String> python() {
        return PYTHONS.stream()
                .filter(candidate -> runs.test(List.of(candidate, "-c", "import ensurepip, venv")))
                .findFirst();
    }

    /** Makes a virtual environment with these packages. Returns whether that has succeeded. */
    public boolean withPip(String python, Path environment, List<String> packages) {
        List<String> install = new ArrayList<>(List.of(
                interpreterIn(environment).toString(),
                "-m",
                "pip",
                "install",
                "-q",
                "--disable-pip-version-check",
                "--no-cache-dir"));
        install.addAll(packages);
        return runs.test(List.of(python, "-m", "venv", environment.toString())) && runs.test(install);
    }

    /** Returns the Python of a virtual environment. */
    public static Path interpreterIn(Path environment) {
        return environment.resolve("bin/python3");
    }
}
