package io.tidemark.pipeline.restore.server;

import io.tidemark.pipeline.restore.request.ServerSetting;
import java.util.List;

/**
 * Switches {@code summarize_wal} off for a recovery after which the summarizer would get stuck. Then it keeps all later WAL in {@code
 * pg_wal}, and a promotion ends with "WAL summarization is not progressing". Seen with PostgreSQL 17.2 and 17.11, in two cases:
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
    /** Earlier servers refuse the setting. */
    private static final int SINCE = 17;

    /** Whether a restore knows all configuration files that the server will read. */
    public enum Files {
        ALL_KNOWN,
        SOME_UNKNOWN
    }

    /** Whether a recovery is one of those cases. */
    public enum Recovery {
        HARMLESS,
        STOPS_THE_SUMMARIZER
    }

    /**
     * @param postgres the major version
     * @param configuration the configuration files that are known; later ones override earlier ones
     */
    public static SummarizerSetting of(int postgres, Recovery recovery, List<String> configuration, Files files) {
        String value = AutoConf.line(NAME, configuration).map(AutoConf::value).orElse(null);
        if (postgres < SINCE || recovery == Recovery.HARMLESS || value == null && files == Files.ALL_KNOWN) {
            return new SummarizerSetting(List.of(), List.of());
        }
        return new SummarizerSetting(
                List.of(new ServerSetting(NAME, "off")),
                "off".equals(value)
                        ? List.of()
                        : List.of(
                                "summarize_wal is set to off, because PostgreSQL's summarizer would get stuck at a timeline switch of this recovery."
                                        + " If you use it, switch it on again when pg_wal has only segments of the server's new timeline"));
    }
}
