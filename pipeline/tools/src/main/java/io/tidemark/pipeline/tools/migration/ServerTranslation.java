package io.tidemark.pipeline.tools.migration;

import io.tidemark.pipeline.base.host.ShellLine;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Translates {@code postgresql.conf}, {@code postgresql.auto.conf} and {@code patroni.yml}: where the server is, and how it
 * archives now. The present archive command stays, and Tidemark's is added after it.
 */
final class ServerTranslation {
    private final TranslationTarget target;
    private final String cluster;
    private final String archivePush;
    private final List<MigrationResult.SideBySide> lines = new ArrayList<>();

    /** @param archivePush Tidemark's command for {@code archive_command} */
    ServerTranslation(String cluster, String archivePush, TranslationTarget target) {
        this.cluster = cluster;
        this.archivePush = archivePush;
        this.target = target;
    }

    /** Returns the commands that archive with both tools. */
    List<MigrationResult.SideBySide> lines() {
        return lines;
    }

    /** @param written settings from one server's files; later ones override earlier ones */
    void server(List<ToolSetting> written) {
        if (written.isEmpty()) {
            return;
        }
        SettingList settings = new SettingList(written);
        settings.take("data_directory")
                .or(() -> directoryOfFile(written))
                .ifPresent(path -> target.set("cluster." + cluster + ".data-directory", path));
        connection(settings.take("unix_socket_directories"), settings.take("port"));
        settings.take("archive_command").ifPresent(this::archiving);
    }

    /**
     * Returns the directory of {@code postgresql.auto.conf} if it also has {@code PG_VERSION}, because then it is the data
     * directory.
     */
    private static Optional<ToolSetting> directoryOfFile(List<ToolSetting> written) {
        for (ToolSetting one : written) {
            Path directory =
                    Path.of(one.place().file()).toAbsolutePath().normalize().getParent();
            if (directory != null && Files.exists(directory.resolve("PG_VERSION"))) {
                return Optional.of(one.with(directory.toString()));
            }
        }
        return Optional.empty();
    }

    private void connection(Optional<ToolSetting> sockets, Optional<ToolSetting> port) {
        Map<String, Optional<ToolSetting>> words = new LinkedHashMap<>();
        words.put(
                "host",
                sockets.map(one -> one.with(one.value().split(",", -1)[0].strip())));
        words.put("port", port.filter(one -> !one.value().equals("5432")));
        MigratedConnection.set(cluster, words, target);
    }

    void patroni(List<ToolSetting> written) {
        if (written.isEmpty()) {
            return;
        }
        for (ToolSetting one : written) {
            boolean parameter = one.section().endsWith("postgresql.parameters");
            if (one.section().equals("postgresql") && one.name().equals("data_dir")) {
                target.set("cluster." + cluster + ".data-directory", one);
            } else if (parameter && one.name().equals("archive_command")) {
                archiving(one);
            } else if (one.section().equals("postgresql.create_replica_methods")
                    && !one.value().equals("basebackup")) {
                target.remark(
                        new ToolSetting(one.place(), "", "create_replica_methods", ""),
                        "makes new replicas from the old backups: keep it as long as you keep those, then use `tidemark patroni replica` (docs/platforms/patroni.md)");
            }
        }
        SettingList parameters = new SettingList(written.stream()
                .filter(one -> one.section().endsWith("postgresql.parameters"))
                .toList());
        connection(parameters.take("unix_socket_directories"), parameters.take("port"));
    }

    private void archiving(ToolSetting command) {
        String present = command.value().strip();
        List<String> words = ShellLine.parse(present).words();
        if (words.isEmpty() || present.contains("tidemark")) {
            return;
        }
        if (List.of("true", "/bin/true", "/usr/bin/true", ":").contains(words.get(0))) {
            lines.add(new MigrationResult.SideBySide(command.place().toString(), archivePush));
            return;
        }
        CallingCommand calling = CallingCommand.of(present);
        String shown = calling.mayHoldSecret() ? "<the present command>" : present.replaceAll("[;\\s]+$", "");
        boolean goesOn = ShellLine.parse(present).operators().contains("&") || present.indexOf('#') >= 0;
        if (goesOn) {
            target.remark(
                    command,
                    "does not end with the archiving command: put it into a script, and there call " + archivePush
                            + " after it, with &&");
        } else {
            lines.add(new MigrationResult.SideBySide(command.place().toString(), shown + " && " + archivePush));
        }
        calling.settingsElsewhere(target.draft().hasGroup("repository"))
                .ifPresent(file -> target.remark(
                        command, "calls a tool whose settings are in " + file + ": import those files too"));
    }
}
