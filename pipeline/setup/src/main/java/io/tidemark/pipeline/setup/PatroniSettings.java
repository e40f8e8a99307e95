package io.tidemark.pipeline.setup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The keys that each node's {@code patroni.yml} needs, as docs/platforms/patroni.md and patroni-with-a-kms.md explain them. */
public final class PatroniSettings {
    private static final String PUSH = " archive-push";

    private static final String WALDUMP = "tidemark-waldump";

    private PatroniSettings() {}

    /**
     * Returns the lines of YAML to merge.
     *
     * @param archiveCommand the cluster's; the other commands get the same program and options
     * @param slot of the receiver; null if the service does not stream WAL
     * @param waldump the program {@code tidemark-waldump}; null without pg_tde
     */
    public static List<String> lines(String archiveCommand, @Nullable String slot, @Nullable Path waldump) {
        String push = archiveCommand.replaceFirst(" \"?%p\"?$", "");
        List<String> lines = new ArrayList<>(List.of("bootstrap:", "  dcs:"));
        if (slot != null) {
            lines.add("    slots: {" + quoted(slot) + ": {type: physical}}");
        }
        lines.add("    postgresql:");
        lines.add("      parameters: {archive_mode: 'on', archive_timeout: 60, archive_command: "
                + quoted(archiveCommand) + "}");
        lines.add("postgresql:");
        lines.add("  recovery_conf: {restore_command: "
                + quoted(push.replace(PUSH, " archive-get --standby") + " %f \"%p\"") + "}");
        // Only PostgreSQL reads %% as a percent sign.
        lines.add("  pre_promote: "
                + quoted(push.replace(PUSH, " promote --standby --prepare-only").replace("%%", "%")));
        lines.add("  tidemark: {command: "
                + quoted(push.replace(PUSH, " patroni replica").replace("%%", "%"))
                + ", keep_data: true, no_leader: true}");
        lines.add("  create_replica_methods: " + (waldump == null ? "[tidemark, basebackup]" : "[tidemark]"));
        if (waldump != null) {
            lines.add("  use_pg_rewind: false    # rewinds are unsafe here");
            lines.add("  remove_data_directory_on_diverged_timelines: true");
            lines.add("  bin_name: {pg_waldump: " + quoted(waldump.toString()) + "}");
        }
        return lines;
    }

    /** Returns the program beside the launcher. Only the launcher's own link is followed, so that the path still holds after an update. Blocks. */
    public static Path waldump(Path launcher) {
        try {
            return launcher.resolveSibling(Files.readSymbolicLink(launcher))
                    .resolveSibling(WALDUMP)
                    .normalize();
        } catch (IOException noLink) {
            return launcher.resolveSibling(WALDUMP);
        }
    }

    private static String quoted(String text) {
        return "'" + text.replace("'", "''") + "'";
    }
}
