package io.tidemark.pipeline.rescue.scratch;

import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.failure.UsageError;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * A new file with mode 0600 for rows of a scratch server. It gets its name only when it is complete and durable. Blocks.
 *
 * @param path absolute
 */
public record ExportFile(Path path, Plaintext plaintext) implements ExportOutput {

    @Override
    public void requireWritable() {
        if (Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
            throw new RefusedForSafety(
                    "'" + path + "' exists, and is not overwritten", "name another file, or remove this one");
        }
        Path directory = path.resolveSibling(".").normalize();
        if (!Files.isDirectory(directory) || !Files.isWritable(directory)) {
            throw new UsageError("--out: '" + directory + "' is not a directory that this user can write to");
        }
    }

    @Override
    public void requirePlaintextAllowed() {
        plaintext.require("'" + path + "'");
    }

    @Override
    public Draft draft(ScratchPlace place) throws IOException {
        Path partial = begin(place);
        OutputStream out = new BufferedOutputStream(Files.newOutputStream(partial));
        return new Draft() {
            @Override
            public OutputStream out() {
                return out;
            }

            @Override
            public long publish() throws IOException {
                out.close();
                return ExportFile.this.publish(partial);
            }
        };
    }

    /** Returns an empty file beside this one. It goes with the scratch directory, unless it is published before. */
    public Path begin(ScratchPlace place) throws IOException {
        Path partial = path.resolveSibling("." + place.root().getFileName() + ".partial");
        place.alsoRemove(partial);
        return Files.createFile(
                partial, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    }

    /** Gives the file of {@link #begin} its name, and returns its length. */
    public long publish(Path partial) throws IOException {
        try (FileChannel file = FileChannel.open(partial, StandardOpenOption.WRITE)) {
            file.force(/* metaData= */ true);
        }
        Files.move(partial, path);
        try (FileChannel directory = FileChannel.open(path.resolveSibling("."), StandardOpenOption.READ)) {
            directory.force(/* metaData= */ true);
        }
        return Files.size(path);
    }

    @Override
    public StoreFailed notWritten(Exception why) {
        return new StoreFailed("cannot write '" + path + "': " + SystemWords.of(why), why);
    }
}
