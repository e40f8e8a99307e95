package io.tidemark.pipeline.keys.tde;

import io.tidemark.crypto.tde.keys.PrincipalKeyHeader;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.keys.tde.TdeFiles.Scope;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Reads {@code pg_tde/} in a data directory on this host. The path of a WAL segment is never used to find it, because {@code
 * pg_wal} may be a link.
 */
public final class TdeDirectory implements TdeSource {
    /**
     * How often the files are read again if they change. The server writes each within microseconds, so more changes have
     * another cause.
     */
    private static final int READINGS = 20;

    /** The largest key file, with the keys of about seven hundred thousand relations. */
    private static final int MAX_BYTES = 64 << 20;

    private final Path dataDirectory;
    private final Scheduler files;

    /** @param dataDirectory may be relative to the working directory */
    public TdeDirectory(Path dataDirectory, Scheduler files) {
        this.dataDirectory = dataDirectory;
        this.files = files;
    }

    @Override
    public Mono<TdeFiles> read(Scope scope) {
        return Mono.fromCallable(() -> read(dataDirectory, scope)).subscribeOn(files);
    }

    @Override
    public Mono<Boolean> hasContent(FilePath file) {
        return Mono.fromCallable(() -> {
                    try {
                        return Files.size(file.under(dataDirectory)) > 0;
                    } catch (NoSuchFileException gone) {
                        return false;
                    }
                })
                .subscribeOn(files)
                .onErrorMap(IOException.class, e -> new PostgresFailed("cannot look at " + file + ": " + e, e));
    }

    /** Reads the files, and notes which of them belong to dropped databases. Blocks. */
    public static TdeFiles read(Path dataDirectory, Scope scope) {
        return DroppedDatabases.marked(inside(dataDirectory.resolve(TdeFiles.DIRECTORY), scope), dataDirectory);
    }

    /** Reads a {@code pg_tde} directory at any path, such as a copy. Blocks. */
    public static TdeFiles inside(Path pgTde, Scope scope) {
        StillFiles still = new StillFiles();
        try {
            for (int i = 0; i <= READINGS; i++) {
                if (still.add(once(pgTde, scope, still.taken()))) {
                    return still.files();
                }
            }
        } catch (IOException e) {
            throw new PostgresFailed("cannot read the key files in " + pgTde + ": " + e, e);
        }
        if (still.isTorn()) {
            return still.files();
        }
        throw new PostgresFailed("the key files in " + pgTde + " changed at each of " + READINGS
                + " readings: the server is rewriting them, or the file system does not keep what is written");
    }

    private static TdeFiles once(Path pgTde, Scope scope, Set<String> taken) throws IOException {
        Map<String, byte[]> contents = new HashMap<>();
        Instant changed = Instant.EPOCH;
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(pgTde)) {
            for (Path entry : entries) {
                TdeFileName name =
                        TdeFileName.parse(entry.getFileName().toString()).orElse(null);
                if (name == null || taken.contains(entry.getFileName().toString())) {
                    continue;
                }
                boolean headerOnly = scope == Scope.WAL && name.kind() == TdeFileName.Kind.RELATION_KEYS;
                try {
                    contents.put(
                            entry.getFileName().toString(),
                            content(entry, headerOnly ? PrincipalKeyHeader.BYTES : MAX_BYTES));
                    Instant modified = Files.getLastModifiedTime(entry).toInstant();
                    // Ignore the time of these files, because only their headers are read here. They change whenever
                    // a relation is created or dropped.
                    changed = !headerOnly && modified.isAfter(changed) ? modified : changed;
                } catch (NoSuchFileException renamedMeanwhile) {
                    // The next reading finds the file that replaced it.
                    contents.remove(entry.getFileName().toString());
                }
            }
        } catch (NoSuchFileException | NotDirectoryException without) {
            return TdeFiles.none();
        }
        return TdeFiles.of(contents, changed);
    }

    private static byte[] content(Path file, int most) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(most);
            if (most == MAX_BYTES && in.read() >= 0) {
                throw new IOException(file + " has more than " + MAX_BYTES + " bytes, which no key file has");
            }
            return bytes;
        }
    }
}
