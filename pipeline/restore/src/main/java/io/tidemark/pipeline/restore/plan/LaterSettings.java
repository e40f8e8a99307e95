package io.tidemark.pipeline.restore.plan;

import io.tidemark.pipeline.restore.files.RestoredPaths;
import io.tidemark.pipeline.restore.request.ServerSetting;
import io.tidemark.pipeline.restore.server.AutoConf;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Finds what {@code ALTER SYSTEM} has changed since the backup. WAL does not have these changes, so a restore in place undoes them. */
final class LaterSettings {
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
        List<String> old =
                List.of(AutoConf.rewrite(Files.readAllBytes(file), planned, "").content());
        List<String> names = old.get(0)
                .lines()
                .map(AutoConf::name)
                .filter(name -> !name.isEmpty()
                        && !name.startsWith("recovery_")
                        && planned.stream().noneMatch(one -> one.name().equals(name)))
                .distinct()
                .filter(name -> !AutoConf.line(name, old)
                        .map(AutoConf::value)
                        .equals(AutoConf.line(name, ofBackup).map(AutoConf::value)))
                .toList();
        return names.isEmpty()
                ? Optional.empty()
                : Optional.of("ALTER SYSTEM has changed these settings since the backup, and the restore undoes that: "
                        + String.join(", ", names) + ". The old directory keeps their values in postgresql.auto.conf");
    }
}
