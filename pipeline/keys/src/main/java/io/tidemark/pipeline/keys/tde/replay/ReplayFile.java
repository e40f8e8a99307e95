package io.tidemark.pipeline.keys.tde.replay;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.NotInThisVersion;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.repository.catalog.text.JsonFields;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;

/** Reads the small JSON files in which a restore tells archive-get how to rewrite WAL. */
final class ReplayFile {
    private ReplayFile() {}

    /**
     * Returns empty if there is no such file. Blocks.
     *
     * @throws IntegrityFailed for a damaged file
     * @throws NotInThisVersion for another format than the known one
     */
    static <T> Optional<T> read(Path file, int mostBytes, int format, Function<JsonFields, T> reader) {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] content = in.readNBytes(mostBytes + 1);
            if (content.length > mostBytes) {
                throw new IntegrityFailed(file + " has more than " + mostBytes + " bytes");
            }
            return Optional.of(parse(file.toString(), ByteBuffer.wrap(content), format, reader));
        } catch (NoSuchFileException none) {
            return Optional.empty();
        } catch (IOException e) {
            throw new PostgresFailed("cannot read " + file + ": " + e, e);
        }
    }

    /** @param utf8 the file's bytes, lent */
    static <T> T parse(String where, ByteBuffer utf8, int known, Function<JsonFields, T> reader) {
        try {
            JsonFields fields = JsonFields.parse(where, utf8);
            long format = fields.whole("format", 0, Integer.MAX_VALUE);
            if (format != known) {
                throw new NotInThisVersion(where + " has format " + format + ", this version knows " + known);
            }
            T found = reader.apply(fields);
            fields.requireNothingElse();
            return found;
        } catch (IllegalArgumentException refused) {
            throw new IntegrityFailed(String.valueOf(refused.getMessage()), refused);
        }
    }

    /** Returns the timeline that is recovered. */
    static TimelineId through(JsonFields fields) {
        return TimelineId.parse(fields.text("through", "(?!0{8})[0-9A-F]{8}"));
    }
}
