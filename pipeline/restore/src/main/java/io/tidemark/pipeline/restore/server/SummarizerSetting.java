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

    /**
     * @param from the backup's timeline
     * @param to the timeline that recovery follows
     * @param configuration the configuration files; later ones override earlier ones
     */
    public static SummarizerSetting of(TimelineId from, TimelineId to, List<String> configuration) {
        // Servers before PostgreSQL 17 refuse the setting, and their files do not have it.
        String value = AutoConf.line(NAME, configuration).map(AutoConf::value).orElse(null);
        if (value == null || from.equals(to)) {
            return new SummarizerSetting(List.of(), List.of());
        }
        return new SummarizerSetting(
                List.of(new ServerSetting(NAME, "off")),
                value.equals("off")
                        ? List.of()
                        : List.of(
                                "summarize_wal is set to off, because PostgreSQL cannot summarize across a timeline switch that it replays from the archive."
                                        + " Switch it on again after the server has opened, archived its WAL and made a checkpoint"));
    }
}
