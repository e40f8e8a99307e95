package io.tidemark.pipeline.cli.daemon;

import io.tidemark.pipeline.base.config.EffectiveConfiguration;
import io.tidemark.pipeline.base.config.reading.ConfigurationReader;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.cli.console.GlobalOptions;
import io.tidemark.pipeline.daemon.protocol.Call;
import io.tidemark.pipeline.repository.stage.FileStamp;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The configuration that a caller's own command would read: from its options, its environment and its file. PostgreSQL calls
 * with the same words each time, so the file is read again only when it has changed.
 */
final class CallerConfiguration {
    private static final int KEPT = 64;

    private final Map<Words, Reading> readings = new LinkedHashMap<>();

    private record Words(
            @Nullable String config, List<String> set, Map<String, String> environment, Path workingDirectory) {}

    /** @param file null if there was no configuration file */
    private record Reading(@Nullable FileStamp file, EffectiveConfiguration configuration) {}

    /** Returns the configuration for a call, and fails as the command would. Blocks. */
    EffectiveConfiguration of(Call call, GlobalOptions options) {
        Words words = new Words(options.config(), options.set(), call.environment(), call.workingDirectory());
        FileStamp stamp = stamp(words);
        synchronized (readings) {
            Reading known = readings.get(words);
            if (known != null && stamp != null && stamp.equals(known.file())) {
                return known.configuration();
            }
        }
        EffectiveConfiguration read =
                ConfigurationReader.read(words.config(), words.set(), words.environment(), words.workingDirectory());
        synchronized (readings) {
            if (readings.size() >= KEPT) {
                readings.clear();
            }
            readings.put(words, new Reading(stamp, read));
        }
        return read;
    }

    private static @Nullable FileStamp stamp(Words words) {
        try {
            return FileStamp.of(ConfigurationReader.file(words.config(), words.environment(), words.workingDirectory())
                    .toRealPath());
        } catch (IOException none) {
            return null;
        } catch (InvalidPathException e) {
            throw new UsageError("the configuration file's name is not a path: " + e.getReason(), e);
        }
    }
}
