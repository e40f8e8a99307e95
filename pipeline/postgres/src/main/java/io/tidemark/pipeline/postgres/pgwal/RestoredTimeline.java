package io.tidemark.pipeline.postgres.pgwal;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The file in a data directory with the number of the timeline that its restore leads to. With it, archive-get delivers no WAL that an earlier timeline
 * has written after the branch point. It is not an option of {@code restore_command}, because Patroni and administrators replace that setting.
 */
public final class RestoredTimeline {
    public static final String FILE = "tidemark.timeline";

    private static final int MOST_BYTES = 64;

    private RestoredTimeline() {}

    public static byte[] content(TimelineId timeline) {
        return (timeline.number() + "\n").getBytes(StandardCharsets.US_ASCII);
    }

    /**
     * Returns the timeline; empty if the directory has no such file. Blocks.
     *
     * @throws IntegrityFailed if the file is damaged
     */
    public static Optional<TimelineId> in(Path dataDirectory) {
        Path file = dataDirectory.resolve(FILE);
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        try (InputStream in = Files.newInputStream(file)) {
            return Optional.of(TimelineId.of(
                    Long.parseLong(new String(in.readNBytes(MOST_BYTES), StandardCharsets.US_ASCII).strip())));
        } catch (IllegalArgumentException e) {
            throw new IntegrityFailed(
                    file + " does not hold the number of a timeline",
                    "write the number of the timeline that this server recovers to into it, or restore again",
                    e);
        } catch (IOException e) {
            throw new PostgresFailed("cannot read " + file + ": " + e, e);
        }
    }
}
