package io.tidemark.it.cluster;

import java.nio.file.Path;
import java.util.Optional;

/**
 * The unpacked tar archive that {@code -Dtidemark.installation} names. Scenarios then run that Tidemark on its own Java. Without it, they run
 * a copy of the build on the Java of the tests.
 */
public final class Shipped {
    private Shipped() {}

    /** Returns the directory with {@code bin}, {@code lib} and {@code runtime}, which all users must be able to read. */
    public static Optional<Path> installation() {
        return Optional.ofNullable(System.getProperty("tidemark.installation")).map(Path::of);
    }

    /** Returns the home of the Java that runs the product. */
    static Path javaHome() {
        return installation()
                .map(home -> home.resolve("runtime"))
                .orElseGet(() -> Path.of(System.getProperty("java.home")));
    }

    /** Returns the program {@code java} that runs the product. */
    public static Path java() {
        return javaHome().resolve("bin/java");
    }
}
