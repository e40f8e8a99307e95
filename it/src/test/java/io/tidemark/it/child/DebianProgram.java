package io.tidemark.it.child;

import io.tidemark.pipeline.demo.servers.SearchPath;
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
            "cd \"$1\" && apt-get download \"$2\" && dpkg-deb -x ./*.deb files && mv files/usr/*bin/\"$3\" . && rm -r files ./*.deb";

    private static final String UNPACK_LIBRARY =
            "cd \"$1\" && apt-get download \"$2\" && dpkg-deb -x ./*.deb files && mkdir -p lib && cp -a files/usr/lib/*/*.so.* lib; rm -rf files ./*.deb";

    private final String name;
    private final List<String> packages;
    private final List<String> libraries;

    /** @param packages that may have the program, which depends on the release of Debian; the first one that has it is used */
    public DebianProgram(String name, List<String> packages) {
        this(name, packages, List.of());
    }

    private DebianProgram(String name, List<String> packages, List<String> libraries) {
        this.name = name;
        this.packages = List.copyOf(packages);
        this.libraries = libraries;
    }

    /** Also unpacks these packages, into {@code lib} beside the program. Names that this release of Debian lacks are skipped. */
    public DebianProgram withLibraries(String... libraryPackages) {
        return new DebianProgram(name, packages, List.of(libraryPackages));
    }

    /** Returns the program. Skips the test if it cannot be had. */
    public Path file() {
        return SearchPath.find(name).orElseGet(() -> {
            KeptDirectory directory = new KeptDirectory(name + "-of-" + release());
            return directory
                    .made(home -> Files.isExecutable(home.resolve(name)), place -> fetch(directory, place))
                    .resolve(name);
        });
    }

    private void fetch(KeptDirectory directory, Path place) {
        libraries.forEach(library -> directory.runs("sh", "-c", UNPACK_LIBRARY, "sh", place.toString(), library));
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
