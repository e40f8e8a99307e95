package io.tidemark.pipeline.repository.catalog.testing;

import io.tidemark.pipeline.postgres.wal.heap.CatalogRow;
import io.tidemark.pipeline.postgres.wal.heap.HeapPage;
import io.tidemark.pipeline.postgres.wal.heap.HeapRow;
import io.tidemark.pipeline.postgres.wal.heap.NamingCatalog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Gives a test's data directory the directories and fixed files that a real one has, so that Tidemark takes a backup of it. */
public final class FixedFiles {
    private static final String DIRECTORIES = """
            base pg_commit_ts pg_dynshmem pg_logical/mappings pg_logical/snapshots pg_multixact/members pg_multixact/offsets pg_notify
            pg_replslot pg_serial pg_snapshots pg_stat pg_subtrans pg_tblspc pg_twophase pg_xact""";

    /** The catalogs that were not recorded, and that the recorded WAL extends, with enough pages for that. */
    private static final Map<Integer, Integer> GROWN = Map.of(1249, 64, 1255, 112, 2224, 1, 2608, 20, 3466, 1);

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
        // A recorded pg_database names the two templates, which were not recorded.
        if (Files.exists(root.resolve("global/1262")) && Files.exists(root.resolve("base/5/" + NamingCatalog.MAP))) {
            add(root.resolve("base/5/PG_VERSION"), Files.readAllBytes(root.resolve("PG_VERSION")));
            for (Map.Entry<Integer, Integer> grown : GROWN.entrySet()) {
                add(root.resolve("base/5/" + grown.getKey()), new byte[grown.getValue() * 8192]);
            }
            for (String template : List.of("base/1", "base/4")) {
                Path directory = Files.createDirectories(root.resolve(template));
                add(directory.resolve("PG_VERSION"), Files.readAllBytes(root.resolve("PG_VERSION")));
                add(
                        directory.resolve(NamingCatalog.MAP),
                        map.putInt(8, 1259).putInt(12, 1259).array());
            }
        }
        try (Stream<Path> all = Files.walk(root)) {
            for (Path file :
                    all.filter(path -> path.endsWith(NamingCatalog.MAP)).toList()) {
                for (long number : NamingCatalog.allFilesIn(ByteBuffer.wrap(Files.readAllBytes(file)))
                        .values()) {
                    add(file.resolveSibling(Long.toString(number)), new byte[8192]);
                }
                addOtherCatalogs(file.getParent());
            }
        }
    }

    /** A recorded {@code pg_class} names more catalogs than were recorded. They get empty files. */
    private static void addOtherCatalogs(Path database) throws IOException {
        Long file = NamingCatalog.allFilesIn(ByteBuffer.wrap(Files.readAllBytes(database.resolve(NamingCatalog.MAP))))
                .get(NamingCatalog.RELATION.table());
        byte[] pages = file == null ? new byte[0] : Files.readAllBytes(database.resolve(file.toString()));
        for (int at = 0; at + 8192 <= pages.length; at += 8192) {
            for (HeapRow row : new HeapPage(ByteBuffer.wrap(pages, at, 8192).slice()).rows()) {
                int major = Integer.parseInt(
                        Files.readString(database.resolve("../../PG_VERSION")).strip());
                CatalogRow.LoggedFile logged =
                        CatalogRow.LoggedFile.of(row.columns(), major).orElse(null);
                if (logged != null && logged.number() < 16_384) {
                    add(database.resolve(Long.toString(logged.number())), new byte[0]);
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
