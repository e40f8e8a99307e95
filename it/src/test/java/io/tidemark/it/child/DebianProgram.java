package io.tidemark.it.child;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.opentest4j.TestAbortedException;

/**
 * A program that is taken from the path, or else unpacked from a package of Debian into a {@link KeptDirectory}. The package is not installed, so
 * this needs no root and starts no service.
 */
public final class DebianProgram {

    private static final String UNPACK =
            "cd \"$1\" && apt-get download \"$2\" && dpkg-deb -x ./*.deb files && mv \"files/usr/bin/$3\" . && rm -r files ./*.deb";

    private final String name;
    private final List<String> packages;

    /** @param packages that may have the program, which depends on the release of Debian; the first one that has it is used */
    public DebianProgram(String name, List<String> packages) {
        this.name = name;
        this.packages = List.copyOf(packages);
    }

    /** Returns the program. Skips the test if it cannot be had. */
    public Path file() {
        return CondaProgram.onPath(name).orElseGet(() -> {
            KeptDirectory directory = new KeptDirectory(name + "-of-" + release());
            return directory
                    .made(home -> Files.isExecutable(home.resolve(name)), place -> fetch(directory, place))
                    .resolve(name);
        });
    }

    private void fetch(KeptDirectory directory, Path place) {
        if (packages.stream()
                .noneMatch(packaged -> directory.runs("sh", "-c", UNPACK, "sh", place.toString(), packaged, name))) {
            System.out.println(directory.lastLog());
            throw new TestAbortedException(
                    "needs: " + name + ", or apt-get, which fetches " + String.join(" or ", packages));
        }
    }

    /** The release of the system decides on the version of its packages. */
    private static String release() {
        try {
            return Files.readString(Path.of("/etc/debian_version")).strip();
        } catch (IOException notDebian) {
            return "unknown";
        }
    }
}
