package io.tidemark.pipeline.cli.info;

import io.tidemark.pipeline.base.hint.Message;
import io.tidemark.pipeline.restore.saved.NewestSettings;
import io.tidemark.pipeline.runtime.report.Printable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What {@code info --settings} prints: what a new host needs, as the newest backup knows it.
 *
 * @param postgres the major version
 * @param libraries the server's {@code shared_preload_libraries}; null for the backup of a stopped server
 * @param dataDirectory null if the settings do not have it
 */
record SettingsText(
        String backup,
        int postgres,
        @Nullable Boolean pgTde,
        @Nullable String libraries,
        @Nullable String dataDirectory,
        Map<String, String> settings,
        List<String> withheld,
        @Message List<String> warnings) {
    static SettingsText of(NewestSettings newest, String cluster) {
        String libraries = newest.backup().libraries();
        return new SettingsText(
                newest.backup().label().value(),
                newest.backup().cluster().postgres(),
                libraries == null ? null : newest.loadedPgTde(),
                libraries,
                newest.settings().values().get("cluster." + cluster + ".data-directory"),
                newest.settings().values(),
                newest.settings().withheld(),
                newest.passedOver());
    }

    List<String> lines() {
        List<String> lines = new ArrayList<>();
        warnings.forEach(warning -> lines.add("WARNING         " + warning));
        lines.add("backup          " + backup);
        lines.add("server          PostgreSQL " + postgres
                + (pgTde == null ? "" : pgTde ? " with pg_tde" : " without pg_tde"));
        if (libraries != null && !libraries.isBlank()) {
            lines.add("libraries       " + libraries);
        }
        lines.add("data directory  " + (dataDirectory == null ? "not known" : dataDirectory));
        lines.add(settings.isEmpty() ? "settings        none: an older Tidemark has taken the backups" : "settings");
        settings.forEach((key, value) -> lines.add("  " + key + ": " + value));
        withheld.forEach(key -> lines.add("  " + key + " was not saved: it may have had a secret, or was too long"));
        return lines.stream().map(Printable::of).toList();
    }
}
