package io.tidemark.pipeline.daemon.schedule;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.runtime.Site;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;

/** Says until when the service of this host starts no job of a cluster. That is the time of a file, so it outlasts a restart. The methods block. */
public record JobPause(Path file) {

    public static JobPause of(Site site, ClusterSettings cluster) {
        return new JobPause(site.keys().memoryDirectory().resolve("pause-of-" + cluster.name()));
    }

    Instant end() {
        try {
            return Files.getLastModifiedTime(file).toInstant();
        } catch (IOException none) {
            return Instant.MIN;
        }
    }

    public void endAt(Instant end) {
        try {
            Files.setLastModifiedTime(Files.write(file, new byte[0]), FileTime.from(end));
        } catch (IOException e) {
            throw new UsageError(
                    "cannot write " + file + ": " + SystemWords.of(e), "run this as the user of the service", e);
        }
    }
}
