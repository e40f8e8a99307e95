package io.tidemark.pipeline.demo;

import static io.tidemark.pipeline.demo.DemoOutput.fill;

import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.demo.scratch.Programs;
import io.tidemark.pipeline.demo.servers.MinioProcess;
import io.tidemark.pipeline.demo.servers.PackageInstaller;
import io.tidemark.pipeline.demo.servers.PyKmipProcess;
import io.tidemark.pipeline.demo.servers.SearchPath;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds MinIO and PyKMIP on the PATH, and fetches what is missing into the scratch directory. The servers' account does both, so no
 * fetched code runs as root.
 */
final class StackPrograms {
    private static final Duration LIMIT = Duration.ofMinutes(20);

    private final DemoCluster cluster;
    private final DemoOutput output;
    private final Path fetched;
    private final Programs programs;
    private final PackageInstaller installer = new PackageInstaller(this::runs);
    private final @Nullable Path foundMinio;
    private final @Nullable Path foundPython;
    private String lastOutput = "";

    StackPrograms(DemoCluster cluster, DemoOutput output) {
        this.cluster = cluster;
        this.output = output;
        this.fetched = cluster.scratch().given("fetched");
        // The package managers need the user's proxies and mirrors.
        this.programs = cluster.programs()
                .with(System.getenv())
                .with(Map.of("TMPDIR", fetched.toString(), "PYTHONDONTWRITEBYTECODE", "1"));
        this.foundMinio =
                SearchPath.find(MinioProcess.PROGRAM).filter(this::canRun).orElse(null);
        this.foundPython =
                SearchPath.find("pykmip-server").flatMap(this::pythonOf).orElse(null);
    }

    /** A virtual environment has its Python beside the program. After {@code pip install --user}, it is the one on the PATH. */
    private Optional<Path> pythonOf(Path server) {
        try {
            return Stream.concat(
                            Stream.of(server.toRealPath().resolveSibling("python3")),
                            SearchPath.find("python3").stream())
                    .filter(python -> runs(withHome(python, "-c", "import kmip.services.server.server")))
                    .findFirst();
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /**
     * Returns a sentence that names what has to be fetched; empty if both servers are there.
     *
     * @throws UsageError if this host lacks the package manager for one of them
     */
    Optional<String> missing() {
        List<String> missing = new ArrayList<>();
        if (foundMinio == null) {
            if (SearchPath.find("micromamba").filter(this::canRun).isEmpty()) {
                throw lacking("an S3 server", "minio", "micromamba", "micromamba");
            }
            missing.add(MinioProcess.PACKAGE + " with micromamba");
        }
        if (foundPython == null) {
            basePython();
            missing.add(String.join(" ", PyKmipProcess.PACKAGES) + " with pip");
        }
        return missing.isEmpty()
                ? Optional.empty()
                : Optional.of("the demo has to fetch " + String.join(", and ", missing));
    }

    private String basePython() {
        return installer
                .python()
                .orElseThrow(() -> lacking("a KMIP server", "pykmip-server", "a python3 with venv", "python3-venv"));
    }

    private UsageError lacking(String server, String program, String fetcher, String packaged) {
        return new UsageError(
                fill(
                        "the demo needs %s, and the PATH has neither %s nor %s that user %d can run",
                        server, program, fetcher, cluster.scratch().account().uid()),
                fill("install %s, or %s, with which the demo fetches it", program, packaged));
    }

    void fetchMissing() {
        if (foundMinio == null) {
            fetch(
                    MinioProcess.PACKAGE,
                    () -> installer.withMicromamba(
                            fetched.resolve("minio"),
                            cluster.scratch().given("fetched/downloads"),
                            MinioProcess.PACKAGE));
        }
        if (foundPython == null) {
            fetch(
                    PyKmipProcess.PACKAGES.get(0),
                    () -> installer.withPip(basePython(), fetched.resolve("pykmip"), PyKmipProcess.PACKAGES));
        }
    }

    private void fetch(String packaged, BooleanSupplier installs) {
        output.say("Fetching " + packaged + " …");
        if (!installs.getAsBoolean()) {
            output.quote(lastOutput);
            throw new UsageError(
                    "cannot fetch " + packaged + "; the package manager's output is above",
                    "put minio and pykmip-server on the PATH, and the demo fetches nothing");
        }
    }

    /** Returns the command that runs MinIO. */
    List<String> minio() {
        return List.of((foundMinio == null ? fetched.resolve("minio/bin/minio") : foundMinio).toString());
    }

    /** Returns the command that runs a Python with PyKMIP. */
    List<String> python() {
        return withHome(foundPython == null ? PackageInstaller.interpreterIn(fetched.resolve("pykmip")) : foundPython);
    }

    /** Python finds the user's own packages through the home directory. PyKMIP leaves temporary files when it is killed. */
    private List<String> withHome(Path python, String... arguments) {
        return Stream.concat(
                        Stream.of(
                                "env",
                                "HOME=" + System.getenv().getOrDefault("HOME", "/"),
                                "TMPDIR=" + cluster.directory().resolve("work"),
                                python.toString()),
                        Stream.of(arguments))
                .toList();
    }

    private boolean canRun(Path program) {
        return runs(List.of("test", "-x", program.toString()));
    }

    /** With {@code env} before it, a missing program gives an exit code instead of an exception. */
    private boolean runs(List<String> command) {
        Programs.Outcome outcome =
                programs.run(Stream.concat(Stream.of("env"), command.stream()).toList(), fetched, LIMIT);
        lastOutput = outcome.said();
        return outcome.succeeded();
    }
}
