package io.tidemark.pipeline.restore.files;

import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.StoredFile;
import io.tidemark.pipeline.restore.request.RestoreFailure;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;

/**
 * A file of a backup, and where it is written. The methods block: they are for the scheduler of files.
 *
 * @param path begins at the directory
 */
public record PlacedFile(StoredFile file, SafeDirectory into, FilePath path) {

    /** Writes whole files, one after the other. They are not durable yet. */
    static void writeAll(List<PlacedFile> files, List<byte[]> contents) {
        Iterator<byte[]> content = contents.iterator();
        forEach(
                files,
                (open, one) -> one.into.write(
                        open, one.path, ByteBuffer.wrap(content.next()), one.file.mode(), one.file.modified()));
    }

    /** Makes files durable, one after the other. */
    public static void syncAll(List<PlacedFile> files) {
        forEach(files, (open, one) -> one.into.sync(open, one.path));
    }

    private interface Step {
        void run(OpenParent open, PlacedFile file) throws IOException;
    }

    private static void forEach(List<PlacedFile> files, Step step) {
        PlacedFile last = files.get(0);
        try (OpenParent open = new OpenParent()) {
            for (PlacedFile file : files) {
                last = file;
                step.run(open, file);
            }
        } catch (IOException e) {
            throw RestoreFailure.writing(last.file.path().toString(), e);
        }
    }
}
