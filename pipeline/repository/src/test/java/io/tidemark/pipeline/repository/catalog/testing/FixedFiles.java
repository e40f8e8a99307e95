package io.tidemark.pipeline.repository.catalog.testing;

import io.tidemark.pipeline.postgres.wal.heap.NamingCatalog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;

/** Gives a test's data directory the directories and fixed files that a real one has, so that Tidemark takes a backup of it. */
public final class FixedFiles {
    private static final String DIRECTORIES = """
            base pg_commit_ts pg_dynshmem pg_logical/mappings pg_logical/snapshots pg_multixact/members pg_multixact/offsets pg_notify
            pg_replslot pg_serial pg_snapshots pg_stat pg_subtrans pg_tblspc pg_twophase pg_xact""";

    private FixedFiles() {}

    /** Adds what is missing. New catalogs and segments have one page of zeros. */
    public static void addTo(Path root) throws IOException {
        for (String directory : DIRECTORIES.split("\\s+", -1)) {
            Files.createDirectories(root.resolve(directory));
        }
        for (String segment : List.of("pg_xact/0000", "pg_multixact/members/0000", "pg_multixact/offsets/0000")) {
            add(root.resolve(segment), new byte[8192]);
        }
        ByteBuffer map = ByteBuffer.allocate(524).order(ByteOrder.LITTLE_ENDIAN);
        add(
                root.resolve("global/" + NamingCatalog.MAP),
                map.putInt(0x592717).putInt(1).putInt(1262).putInt(1262).array());
        try (Stream<Path> all = Files.walk(root)) {
            for (Path file :
                    all.filter(path -> path.endsWith(NamingCatalog.MAP)).toList()) {
                for (long number : NamingCatalog.allFilesIn(ByteBuffer.wrap(Files.readAllBytes(file)))
                        .values()) {
                    add(file.resolveSibling(Long.toString(number)), new byte[8192]);
                }
            }
        }
    }

    private static void add(Path file, byte[] content) throws IOException {
        if (!Files.exists(file)) {
            Files.setPosixFilePermissions(Files.write(file, content), PosixFilePermissions.fromString("rw-------"));
        }
    }
}
