package io.tidemark.packages;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The packages that the build has made. */
public final class Release {
    public static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    static final Path TARGET = ROOT.resolve("deploy/packages/target");
    /** {@code -Dtidemark.packages=DIR} lets the tests install the packages of another build. */
    static final Path PACKAGES = Path.of(System.getProperty("tidemark.packages", TARGET + "/release"));

    public static final String VERSION = System.getProperty("tidemark.version");

    private Release() {}

    static boolean isPackaged(String suffix) throws IOException {
        return !names(suffix).isEmpty();
    }

    /** Returns the path, inside a host, of the only package whose name ends like this. */
    static String packaged(String suffix) throws IOException {
        List<String> found = names(suffix);
        assertThat(found).as("packages that end with " + suffix).hasSize(1);
        return "/packages/" + found.get(0);
    }

    private static List<String> names(String suffix) throws IOException {
        try (Stream<Path> files = Files.list(PACKAGES)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(suffix))
                    .toList();
        }
    }
}
