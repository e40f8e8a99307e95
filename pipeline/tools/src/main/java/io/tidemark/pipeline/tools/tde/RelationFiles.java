package io.tidemark.pipeline.tools.tde;

import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.catalog.manifest.RelationSegment;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The files of all relations in a data directory, including tablespaces, in the order of the file system. The methods block.
 */
final class RelationFiles implements Iterable<RelationFiles.RelationFile>, AutoCloseable {
    /** The depth of {@code <oid>/<version>/<database>/<file>} below {@code pg_tblspc}. */
    private static final int DEEPEST = 4;

    private final Path root;
    private final Stream<Path> entries;

    private RelationFiles(Path root, Stream<Path> entries) {
        this.root = root;
        this.entries = entries;
    }

    /** @param path relative to the data directory */
    record RelationFile(String path, Path onDisk, RelationSegment relation) {}

    /** @throws RefusedForSafety if a tablespace is missing, because its relations would be left out */
    static RelationFiles below(Path dataDirectory) throws IOException {
        Path tablespaces = dataDirectory.resolve("pg_tblspc");
        if (Files.isDirectory(tablespaces)) {
            requireAll(tablespaces);
        }
        List<Path> tops = new ArrayList<>();
        for (String top : List.of("global", "base", "pg_tblspc")) {
            if (Files.isDirectory(dataDirectory.resolve(top))) {
                tops.add(dataDirectory.resolve(top));
            }
        }
        return new RelationFiles(dataDirectory, tops.stream().flatMap(RelationFiles::walk));
    }

    private static void requireAll(Path tablespaces) throws IOException {
        try (DirectoryStream<Path> links = Files.newDirectoryStream(tablespaces)) {
            for (Path link : links) {
                if (!Files.exists(link)) {
                    throw new RefusedForSafety(
                            link + " is a broken link: the relations of that tablespace cannot be checked",
                            "is its file system mounted?");
                }
            }
        }
    }

    // Closed with the stream that contains it.
    @SuppressWarnings("StreamResourceLeak")
    private static Stream<Path> walk(Path top) {
        try {
            return Files.walk(top, DEEPEST, FileVisitOption.FOLLOW_LINKS);
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    @Override
    public Iterator<RelationFile> iterator() {
        return entries.flatMap(this::relation).iterator();
    }

    private Stream<RelationFile> relation(Path file) {
        FilePath path = null;
        for (Path part : root.relativize(file)) {
            path = path == null ? FilePath.nameOf(part) : path.child(FilePath.nameOf(part));
        }
        if (path == null) {
            return Stream.empty();
        }
        String name = path.toString();
        return RelationSegment.at(path)
                .filter(relation -> Files.isRegularFile(file))
                .map(relation -> new RelationFile(name, file, relation))
                .stream();
    }

    @Override
    public void close() {
        entries.close();
    }
}
