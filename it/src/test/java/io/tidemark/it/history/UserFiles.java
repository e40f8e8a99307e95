package io.tidemark.it.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/** The rule that a restore over a cluster deletes no file of the user. It may move the file with the old directory. */
final class UserFiles {
    /** What some backups of a history leave out. */
    static final String EXCLUDED = "cluster.prod.backup.exclude=log,notes";

    private static final String PREFIX = "of-the-user-";

    private final Path data;
    private final Map<Path, String> contents = new TreeMap<>();

    private UserFiles(Path data) {
        this.data = data;
    }

    /** Writes some files that no backup has into a directory, if it has a cluster, and notes all files of the user there. */
    static UserFiles in(Production production, Path data) throws IOException {
        if (!Files.exists(data.resolve("PG_VERSION"))) {
            return new UserFiles(data);
        }
        // If the data directory is a link, its target is renamed.
        UserFiles files = new UserFiles(data.toRealPath());
        Path log = Files.createDirectories(data.resolve("log"));
        production.give(log);
        String name = PREFIX + UUID.randomUUID();
        for (Path file : List.of(data.resolve(name), log.resolve(name), data.resolve("notes"))) {
            production.give(Files.writeString(file, name));
        }
        try (Stream<Path> top = Files.list(data);
                Stream<Path> logs = Files.list(log)) {
            for (Path file :
                    Stream.concat(top.filter(UserFiles::isOfUser), logs).toList()) {
                files.contents.put(data.relativize(file), Files.readString(file));
            }
        }
        return files;
    }

    private static boolean isOfUser(Path file) {
        return file.endsWith("notes") || file.getFileName().toString().startsWith(PREFIX);
    }

    /** Returns the size and the time of the last change of everything in these directories. */
    static Map<Path, String> listing(List<Path> directories) throws IOException {
        Map<Path, String> listing = new TreeMap<>();
        for (Path directory : directories.stream().filter(Files::exists).toList()) {
            try (Stream<Path> all = Files.walk(directory)) {
                for (Path path : all.toList()) {
                    BasicFileAttributes found =
                            Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
                    listing.put(path, found.size() + " " + found.lastModifiedTime());
                }
            }
        }
        return listing;
    }

    void requireKept() throws IOException {
        if (contents.isEmpty()) {
            return;
        }
        List<Path> places;
        try (Stream<Path> beside = Files.list(data.getParent())) {
            places = beside.filter(
                            place -> place.equals(data) || place.toString().startsWith(data + ".old-"))
                    .toList();
        }
        contents.forEach((file, content) -> assertThat(places)
                .as("a directory that still has the user's file %s", file)
                .anySatisfy(place -> assertThat(place.resolve(file)).hasContent(content)));
    }
}
