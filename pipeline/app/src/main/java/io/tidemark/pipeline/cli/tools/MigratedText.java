package io.tidemark.pipeline.cli.tools;

import io.tidemark.pipeline.cli.console.Output;
import io.tidemark.pipeline.runtime.report.Printable;
import io.tidemark.pipeline.tools.migration.MigrationResult;
import io.tidemark.pipeline.tools.migration.Remark;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Prints what {@code config import} leaves to the user: each setting without a counterpart, then commands to copy. */
final class MigratedText {
    private MigratedText() {}

    /** @param writing the command that writes the configuration to its file; empty if it has been written */
    static void print(MigrationResult migrated, String writing, Output out) {
        Map<String, StringBuilder> unneeded = new LinkedHashMap<>();
        for (Remark remark : migrated.remarks()) {
            if (remark.advice().isEmpty()) {
                int colon = remark.place().lastIndexOf(':');
                String file = colon < 0 ? remark.place() : remark.place().substring(0, colon);
                String line = colon < 0 ? "" : " (line " + remark.place().substring(colon + 1) + ")";
                StringBuilder list = unneeded.computeIfAbsent(file, none -> new StringBuilder());
                list.append(list.isEmpty() ? "" : ", ").append(remark.setting()).append(line);
            } else {
                String place = remark.place().isEmpty() ? "" : remark.place() + ": ";
                out.println(Printable.of(place + remark.setting() + " " + remark.advice()));
            }
        }
        unneeded.forEach((file, list) -> out.println(Printable.of(file + ": no longer needed: " + list)));
        out.println();
        out.println("Run these commands before the first segment is archived:");
        List<String> commands = new ArrayList<>(migrated.commands());
        if (!writing.isEmpty()) {
            // The first command makes the directory for this file.
            commands.add(1, writing);
        }
        commands.forEach(command -> out.println("  " + Printable.of(command)));
        for (MigrationResult.SideBySide line : migrated.archiveCommands()) {
            out.println();
            out.println("To archive with both tools, replace " + Printable.of(line.place()) + ":");
            out.println("  archive_command = '" + Printable.of(line.command().replace("'", "''")) + "'");
        }
    }
}
