package io.tidemark.pipeline.cli.tde;

import io.tidemark.crypto.tde.TdeSet;
import io.tidemark.pipeline.cli.TestCommands;
import io.tidemark.pipeline.cli.TestCommands.Ended;
import io.tidemark.pipeline.postgres.wal.MadeSegment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A directory with a copy of one set of pg_tde's files, {@code pg_tde/} and {@code keyring.per}. Commands run in it. */
final class TdeWorkplace {
    /** This segment lies in the first range of every set, which is encrypted. */
    static final String SEGMENT = "000000010000000000000009";

    private final Path directory;
    private final TestCommands bench;

    TdeWorkplace(Path parent, TdeSet set) {
        try {
            this.directory = Files.createTempDirectory(parent, "work");
            Files.createDirectory(directory.resolve("pg_tde"));
            try (Stream<Path> files = Files.list(set.root().resolve(set.keyDirectory()))) {
                for (Path file : files.toList()) {
                    Files.copy(file, directory.resolve("pg_tde").resolve(file.getFileName()));
                }
            }
            put("keyring.per", set.file("keyring.per"));
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
        this.bench = new TestCommands(directory);
    }

    static byte[] madeSegment() {
        return MadeSegment.of(SEGMENT, 1 << 20, 7, 20261218).full();
    }

    /** Runs a command with the set's own keys. */
    Ended tde(String command, String... more) {
        List<String> args = new ArrayList<>(List.of("tde", command));
        args.addAll(List.of(more));
        args.addAll(List.of("--pg-tde", "pg_tde", "--keyring", "keyring.per"));
        return bench.run(args.toArray(String[]::new));
    }

    Ended run(String... args) {
        return bench.run(args);
    }

    void put(String file, byte[] content) throws IOException {
        Path path = directory.resolve(file);
        Files.createDirectories(path.getParent());
        Files.write(path, content);
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-------"));
    }

    boolean has(String file) {
        return Files.exists(directory.resolve(file));
    }

    byte[] get(String file) {
        return TdeSet.read(directory.resolve(file));
    }

    /** Returns a file that a command has written, and deletes it, so that the next command can write it. */
    byte[] take(String file) throws IOException {
        byte[] content = get(file);
        Files.delete(directory.resolve(file));
        return content;
    }

    List<String> names() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    Path path(String file) {
        return directory.resolve(file);
    }
}
