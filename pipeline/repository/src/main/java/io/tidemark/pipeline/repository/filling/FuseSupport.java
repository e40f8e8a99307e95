package io.tidemark.pipeline.repository.filling;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/** Says whether this host has what the file system of an instant recovery needs. The methods block. */
public final class FuseSupport {

    public static final String HELPER = "fusermount3";
    private static final Path DEVICE = Path.of("/dev/fuse");

    private FuseSupport() {}

    /** Returns why this user cannot mount, as far as that shows without trying it. */
    public static Optional<String> obstacle(Path program) {
        if (!Files.isExecutable(program)) {
            return Optional.of("this installation was built without " + FillingDirectory.PROGRAM
                    + ", which needs the headers of libfuse 3");
        }
        if (!Files.isReadable(DEVICE) || !Files.isWritable(DEVICE)) {
            return Optional.of(Files.exists(DEVICE) ? "this user may not open " + DEVICE : "there is no " + DEVICE);
        }
        return helper().isEmpty()
                ? Optional.of("there is no " + HELPER + ", which is in the package fuse3")
                : Optional.empty();
    }

    public static Optional<Path> helper() {
        return Stream.of("/usr/bin", "/bin", "/usr/local/bin")
                .map(directory -> Path.of(directory, HELPER))
                .filter(Files::isExecutable)
                .findFirst();
    }
}
