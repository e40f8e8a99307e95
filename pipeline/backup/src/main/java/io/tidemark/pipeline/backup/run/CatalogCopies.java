package io.tidemark.pipeline.backup.run;

import io.tidemark.crypto.postgres.ForkNumber;
import io.tidemark.pipeline.backup.run.Piece.Chunk;
import io.tidemark.pipeline.backup.run.SourceEntry.SourceFile;
import io.tidemark.pipeline.postgres.PgControl;
import io.tidemark.pipeline.postgres.wal.heap.CatalogRow.LoggedFile;
import io.tidemark.pipeline.postgres.wal.heap.NamingCatalog;
import io.tidemark.pipeline.repository.catalog.cluster.BackupListing;
import io.tidemark.pipeline.repository.catalog.cluster.ClusterFiles;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.catalog.manifest.RelationSegment;
import io.tidemark.pipeline.search.names.BackupNames;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Has the catalogs that say what a cluster must have, so that a backup need not read them back from a repository. It reads them from the data
 * directory if that is on this host. Otherwise it copies them while the server sends them. For one thread at a time.
 */
final class CatalogCopies implements ClusterFiles {
    /** A cluster with more than this in its relation maps and catalogs needs the repository. */
    private static final int MOST_BYTES = 4 << 20;

    private static final int BEGINNING_BYTES = 1 << 20;
    private static final FilePath CONTROL = FilePath.of(PgControl.PATH);

    private final @Nullable Path root;
    private final int postgres;
    private final int pageBytes;
    private final Map<FilePath, ByteArrayOutputStream> copies = new HashMap<>();

    /** Four numbers for each relation in a {@code pg_class}: tablespace, file, access method and creator. */
    private final Map<FilePath, IntStream.Builder> relations = new HashMap<>();

    private int room = MOST_BYTES;
    private boolean hasAnsweredAll = true;

    /** @param root the data directory; null if the server sends its files */
    CatalogCopies(@Nullable Path root, int postgres, int pageBytes) {
        this.root = root;
        this.postgres = postgres;
        this.pageBytes = pageBytes;
    }

    /** Sees each piece before its memory is used again. */
    void see(Piece piece) {
        for (Piece one : piece.pieces()) {
            if (one instanceof Chunk chunk && isWanted(chunk.file().file())) {
                copy(chunk);
            }
        }
    }

    /** The control file on disk may have a later checkpoint. A shared catalog has a user's number after VACUUM FULL. */
    private boolean isWanted(SourceFile file) {
        RelationSegment relation = file.relation();
        if (root != null || relation == null) {
            return root == null
                    ? BackupListing.isSmallPart(file.path())
                    : file.path().equals(CONTROL);
        }
        long number = relation.locator().relation();
        return relation.fork() == ForkNumber.MAIN
                && (relation.locator().database() != 0
                        ? number == NamingCatalog.RELATION.table()
                        : number == NamingCatalog.DATABASE.table()
                                || number >= BackupNames.FIRST_OF_USERS
                                        && file.stat().size() <= MOST_BYTES / 16);
    }

    private void copy(Chunk chunk) {
        SourceFile file = chunk.file().file();
        RelationSegment relation = file.relation();
        if (relation != null && relation.locator().database() != 0) {
            copyRelations(chunk, relations.computeIfAbsent(file.path(), first -> IntStream.builder()));
            return;
        }
        ByteArrayOutputStream copy = chunk.firstPage() == 0
                ? copies.computeIfAbsent(file.path(), first -> new ByteArrayOutputStream())
                : copies.get(file.path());
        if (copy == null) {
            return;
        }
        byte[] bytes = chunk.slot().plain();
        int step = relation == null ? Math.min(chunk.length(), PgControl.FILE_BYTES) : pageBytes;
        // Only the beginning of a key file matters.
        int end = relation != null ? chunk.length() : copy.size() == 0 ? step : 0;
        for (int at = 0; at + step <= end && step > 0; at += step) {

            if (room < step && !file.path().equals(CONTROL)) {
                copies.remove(file.path());
                return;
            }
            copy.write(bytes, at, step);
            room -= step;
        }
    }

    private void copyRelations(Chunk ofPgClass, IntStream.Builder into) {
        for (int at = 0; at + pageBytes <= ofPgClass.length(); at += pageBytes) {
            ClusterFiles.relationsIn(
                    ByteBuffer.wrap(ofPgClass.slot().plain(), at, pageBytes),
                    postgres,
                    (file, creator) -> into.add((int) file.tablespace())
                            .add((int) file.number())
                            .add((int) file.method())
                            .add((int) creator));
        }
    }

    @Override
    public boolean relations(FilePath pgClass, int major, ObjLongConsumer<LoggedFile> all) {
        IntStream.Builder copy = relations.remove(pgClass);
        if (copy == null) {
            return ClusterFiles.super.relations(pgClass, major, all);
        }
        long[] numbers = copy.build().mapToLong(Integer::toUnsignedLong).toArray();
        for (int at = 0; at < numbers.length; at += 4) {
            all.accept(new LoggedFile(numbers[at], numbers[at + 1], numbers[at + 2], 0), numbers[at + 3]);
        }
        return true;
    }

    @Override
    public Optional<byte[]> beginning(FilePath file) {
        try (InputStream in = open(file)) {
            return Optional.of(in.readNBytes(BEGINNING_BYTES));
        } catch (IOException notAtHand) {
            hasAnsweredAll = false;
            return Optional.empty();
        }
    }

    @Override
    public boolean pages(FilePath file, Consumer<ByteBuffer> pages) {
        byte[] page = new byte[pageBytes];
        try (InputStream in = open(file)) {
            while (in.readNBytes(page, 0, pageBytes) == pageBytes) {
                pages.accept(ByteBuffer.wrap(page));
            }
            return true;
        } catch (IOException notAtHand) {
            hasAnsweredAll = false;
            return false;
        }
    }

    /** A file on disk may be newer than the backup. It still names everything that was there all the time. */
    private InputStream open(FilePath file) throws IOException {
        ByteArrayOutputStream copy = copies.get(file);
        if (copy != null) {
            return new ByteArrayInputStream(copy.toByteArray());
        }
        if (root == null) {
            throw new NoSuchFileException(file.toString());
        }
        return Files.newInputStream(file.under(root));
    }

    /** Whether each file that was asked for was at hand. */
    boolean hasAnsweredAll() {
        return hasAnsweredAll;
    }
}
