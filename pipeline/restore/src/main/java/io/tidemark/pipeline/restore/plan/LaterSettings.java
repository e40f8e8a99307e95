package io.tidemark.pipeline.restore.plan;

import io.tidemark.pipeline.base.file.WholeFile;
import io.tidemark.pipeline.restore.files.RestoredPaths;
import io.tidemark.pipeline.restore.request.ServerSetting;
import io.tidemark.pipeline.restore.server.AutoConf;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds what {@code ALTER SYSTEM} has set or reset since the backup. WAL does not have these changes, so a restore in place undoes them. */
final class LaterSettings {
    /** PostgreSQL writes this at the top of {@code postgresql.auto.conf}. A backup may lack that file. */
    private static final String AUTO_CONF_HEADING = "# It will be overwritten by the ALTER SYSTEM command.";

    private LaterSettings() {}

    /**
     * Returns a note with their names. It has no values, because those can contain passwords. Blocks.
     *
     * @param root the directory of the cluster that is replaced
     * @param ofBackup the backup's configuration files; later ones override earlier ones
     * @param planned the settings that the restore writes itself
     */
    static Optional<String> note(Path root, List<String> ofBackup, List<ServerSetting> planned) throws IOException {
        Path file = RestoredPaths.AUTO_CONF.under(root);
        if (!Files.isReadable(file)) {
            return Optional.empty();
        }
        String now = WholeFile.SETTINGS.text(file);
        List<String> replaced = new ArrayList<>(ofBackup);
        int last = replaced.size() - 1;
        String then = last >= 0 && replaced.get(last).contains(AUTO_CONF_HEADING) ? replaced.remove(last) : "";
        replaced.add(now);
        // ALTER SYSTEM RESET removes the line, so only the backup's file has that name.
        List<String> names = Stream.concat(now.lines(), then.lines())
                .map(AutoConf::name)
                .filter(name -> !name.isEmpty()
                        && !name.startsWith("recovery_")
                        && planned.stream().noneMatch(one -> one.name().equals(name)))
                .distinct()
                .filter(name -> !value(name, replaced).equals(value(name, ofBackup)))
                .toList();
        return names.isEmpty()
                ? Optional.empty()
                : Optional.of("ALTER SYSTEM has changed these settings since the backup, and the restore undoes that: "
                        + String.join(", ", names) + ". The old directory keeps its postgresql.auto.conf");
    }

    private static Optional<String> value(String name, List<String> files) {
        return AutoConf.line(name, files).map(AutoConf::value);
    }
}
