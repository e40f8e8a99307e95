package io.tidemark.pipeline.restore.server;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.restore.request.ServerSetting;
import java.util.List;

/**
 * Switches {@code summarize_wal} off for a recovery that goes from one timeline to another. The summarizer wants the last segment of the old
 * timeline under that timeline's name, but recovery fetches only the new timeline's copy of it. The summarizer then never gets further, and
 * the server ends with "WAL summarization is not progressing" instead of opening. Seen with PostgreSQL 17.2.
 */
public record SummarizerSetting(List<ServerSetting> settings, List<String> notes) {
    private static final String NAME = "summarize_wal";
    /** Earlier servers refuse the setting. */
    private static final int SINCE = 17;

    /** Whether a restore knows all configuration files that the server will read. */
    public enum Files {
        ALL_KNOWN,
        SOME_UNKNOWN
    }

    /**
     * @param postgres the major version
     * @param from the backup's timeline
     * @param to the timeline that recovery follows
     * @param configuration the configuration files that are known; later ones override earlier ones
     */
    public static SummarizerSetting of(
            int postgres, TimelineId from, TimelineId to, List<String> configuration, Files files) {
        String value = AutoConf.line(NAME, configuration).map(AutoConf::value).orElse(null);
        if (postgres < SINCE || from.equals(to) || value == null && files == Files.ALL_KNOWN) {
            return new SummarizerSetting(List.of(), List.of());
        }
        return new SummarizerSetting(
                List.of(new ServerSetting(NAME, "off")),
                "off".equals(value)
                        ? List.of()
                        : List.of(
                                "summarize_wal is set to off, because PostgreSQL cannot summarize across a timeline switch that it replays from the archive."
                                        + " If you use it, switch it on again after the server has opened, archived its WAL and made a checkpoint"));
    }
}
