package io.tidemark.pipeline.base.host;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Where an installation of Tidemark is.
 *
 * @param launcher the script {@code tidemark}
 * @param libraries the directory of its jars and class-data archives
 */
public record Installation(Path launcher, Path libraries) {
    /** The name of a directory that only Tidemark uses. */
    public static final String OWN_DIRECTORY = "tidemark";

    /**
     * Returns whether a hint must leave the owner and the mode of a directory alone, as with {@code /run} or {@code /tmp}. {@code install -d}
     * changes them even if the directory exists.
     */
    public static boolean mayServeOthers(Path directory) {
        return Files.exists(directory) && !directory.endsWith(OWN_DIRECTORY);
    }

    /** Returns the directory of the jars that belong to a launcher. In a source tree, that is not beside it. Blocks. */
    public static Optional<Path> librariesOf(Path launcher) {
        return Stream.of("../../lib", "../../../pipeline/target/tidemark/lib")
                .map(place -> launcher.resolve(place).normalize())
                .filter(Files::isDirectory)
                .findFirst();
    }

    public List<Path> files() throws IOException {
        try (Stream<Path> files = Files.list(libraries)) {
            return files.filter(file -> file.toString().matches(".*(\\.(jar|jsa|classes)|/tidemark-(client|fs))"))
                    .sorted()
                    .toList();
        }
    }
}
