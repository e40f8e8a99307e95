package io.tidemark.it.child;

import io.tidemark.pipeline.demo.servers.SearchPath;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.opentest4j.TestAbortedException;

/** Programs from npm and from Go modules. Each is taken from the PATH, or installed into a {@link KeptDirectory}. */
public final class BuiltProgram {
    private BuiltProgram() {}

    /**
     * @param packaged package and version, for example {@code azurite@3.37.0}
     * @return empty if it cannot be installed
     */
    public static Optional<Path> ofNpm(String name, String packaged) {
        return installed(
                name,
                packaged,
                "node_modules/.bin/" + name,
                place -> List.of(
                        "npm",
                        "install",
                        "--prefix",
                        place.toString(),
                        "--no-audit",
                        "--no-fund",
                        "--ignore-scripts",
                        packaged));
    }

    /**
     * Compiling takes minutes, so at effort 1 the program is only used if it is already there.
     *
     * @param module path and version
     * @return empty if it is not there, or cannot be installed
     */
    public static Optional<Path> ofGo(String name, String module) {
        return installed(
                name,
                module,
                name,
                place -> Integer.getInteger("tidemark.effort", 1) <= 1
                        ? List.of()
                        : List.of("env", "GOBIN=" + place, "CGO_ENABLED=0", "go", "install", module));
    }

    private static Optional<Path> installed(
            String name, String packaged, String file, Function<Path, List<String>> command) {
        KeptDirectory directory = new KeptDirectory(packaged);
        try {
            return SearchPath.find(name)
                    .or(() -> Optional.of(directory
                            .made(home -> Files.isExecutable(home.resolve(file)), place -> {
                                List<String> words = command.apply(place);
                                if (words.isEmpty() || !directory.runs(words.toArray(String[]::new))) {
                                    throw new TestAbortedException(directory.lastLog());
                                }
                            })
                            .resolve(file)));
        } catch (TestAbortedException absent) {
            System.out.println(name + " is not installed: " + absent.getMessage());
            return Optional.empty();
        }
    }
}
