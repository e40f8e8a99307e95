package io.tidemark.pipeline.tools.migration;

import java.util.List;

/**
 * The result of {@code config import}: a configuration, and the steps that are left to the user.
 *
 * @param configuration the text of a {@code tidemark.yaml}
 * @param remarks about settings without a counterpart, in the order of files and lines
 * @param commands commands that make the files which the configuration names, in the order in which they must run
 * @param archiveCommands for each server, the {@code archive_command} that archives with both tools
 */
public record MigrationResult(
        String configuration, List<Remark> remarks, List<String> commands, List<SideBySide> archiveCommands) {
    /**
     * The {@code archive_command} of one server while both tools are in use.
     *
     * @param place file and line of the present command
     * @param command the new command, without quotes around it
     */
    public record SideBySide(String place, String command) {}

    public MigrationResult {
        remarks = List.copyOf(remarks);
        commands = List.copyOf(commands);
        archiveCommands = List.copyOf(archiveCommands);
    }
}
