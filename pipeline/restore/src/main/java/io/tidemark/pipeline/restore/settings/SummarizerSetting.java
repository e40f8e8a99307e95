package io.tidemark.pipeline.restore.settings;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.postgres.PostmasterPid;
import io.tidemark.pipeline.postgres.RunningServer;
import io.tidemark.pipeline.postgres.ShortProgram;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import io.tidemark.pipeline.restore.files.RestoredPaths;
import io.tidemark.pipeline.restore.request.ServerSetting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Switches {@code summarize_wal} off for a recovery, and on again when that is safe. The summarizer takes processor time from the replay, and no
 * backup uses those summaries. It may also get stuck: then it keeps all later WAL in {@code pg_wal}, and a promotion ends with "WAL summarization is not progressing". Seen with PostgreSQL 17.2 and 17.11, in two cases:
 *
 * <ul>
 *   <li>Recovery goes from one timeline to another. The summarizer wants the last segment of the old timeline under that timeline's name,
 *       but recovery fetches only the new timeline's copy of it.
 *   <li>{@code pg_wal} keeps segments from after the target, so that they are archived. After a restart the summarizer begins with the
 *       oldest timeline that has a segment there, and then wants the start of the new timeline, which may be gone.
 * </ul>
 */
public record SummarizerSetting(List<ServerSetting> settings, List<String> notes) {
    private static final String NAME = "summarize_wal";

    private static final Set<String> OFF = Set.of("off", "false", "no", "0");
    /** ALTER SYSTEM writes a user's {@code off} in lower case, so the capitals show that the value is still that of the restore. */
    static final ServerSetting PAUSED = new ServerSetting(NAME, "OFF");

    /** Earlier servers refuse the setting. */
    private static final int SINCE = 17;

    /** Whether a restore knows all configuration files that the server will read. */
    public enum Known {
        ALL_KNOWN,
        SOME_UNKNOWN
    }

    /** Whether a recovery is one of those cases. */
    public enum Recovery {
        /** That of a standby, whose backups may use the summaries. */
        HARMLESS,
        ENDS_WITH_A_PROMOTION,
        STOPS_THE_SUMMARIZER
    }

    /**
     * @param postgres the major version
     * @param configuration the configuration files that are known; later ones override earlier ones
     */
    public static SummarizerSetting of(int postgres, Recovery recovery, List<String> configuration, Known files) {
        String value = AutoConf.line(NAME, configuration).map(AutoConf::value).orElse(null);
        if (PAUSED.value().equals(value) && configuration.stream().anyMatch(TemporaryUntil.OLD_WAL_GONE::isIn)) {
            // The backup was taken during the pause of an earlier restore.
            return paused();
        }
        boolean isOn = value != null && !OFF.contains(value.toLowerCase(Locale.ROOT));
        boolean mayGetStuck =
                recovery == Recovery.STOPS_THE_SUMMARIZER && (value != null || files == Known.SOME_UNKNOWN);
        if (postgres < SINCE || !mayGetStuck && !(isOn && recovery == Recovery.ENDS_WITH_A_PROMOTION)) {
            return new SummarizerSetting(List.of(), List.of());
        }

        return value != null && !isOn
                ? new SummarizerSetting(List.of(new ServerSetting(NAME, value)), List.of())
                : paused();
    }

    private static SummarizerSetting paused() {
        return new SummarizerSetting(
                List.of(PAUSED, TemporaryUntil.OLD_WAL_GONE.mark(PAUSED)),
                List.of(
                        "summarize_wal is off for this recovery. Tidemark's daemon switches it on again when pg_wal has only segments of"
                                + " the server's new timeline"));
    }

    /** Ends the pause in a running server if that is safe, and returns whether it has. Blocks. */
    public static boolean resume(Path dataDirectory) throws IOException {
        boolean isPaused = TemporaryUntil.OLD_WAL_GONE.isIn(dataDirectory);
        Long server = isPaused ? RunningServer.on(dataDirectory).orElse(null) : null;
        if (server == null || !isSafe(dataDirectory)) {
            return false;
        }
        TemporaryUntil.OLD_WAL_GONE.removeIn(dataDirectory);
        return ShortProgram.answer(List.of("sh", "-c", "kill -s HUP \"$0\"", server.toString()), Map.of())
                .isPresent();
    }

    /** The summarizer begins with the oldest segment. From there on, it must need no other timeline than the server's last one. A restore that has not opened the server still changes its settings. */
    private static boolean isSafe(Path dataDirectory) throws IOException {
        if (Files.exists(RestoredPaths.RECOVERY_SIGNAL.under(dataDirectory))
                || Gate.isClosed(dataDirectory)
                || PostmasterPid.ifReadable(dataDirectory)
                        .filter(PostmasterPid::isReady)
                        .isEmpty()) {
            return false;
        }
        try (Stream<Path> all = Files.list(dataDirectory.resolve("pg_wal"))) {
            List<WalFileName> names = all.flatMap(one -> WalFileName.parse(String.valueOf(one.getFileName())).stream())
                    .toList();
            Optional<TimelineId> last =
                    names.stream().map(WalFileName::timeline).max(Comparator.naturalOrder());
            return names.stream()
                    .filter(WalFileName.Segment.class::isInstance)
                    .allMatch(segment -> last.equals(Optional.of(segment.timeline())));
        }
    }
}
