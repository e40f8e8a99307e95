package io.tidemark.pipeline.tools.migration;

import io.tidemark.pipeline.base.config.reading.ConfigurationDraft;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.host.Installation;
import io.tidemark.pipeline.base.host.ShellWord;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Translates the configuration files of other backup tools.
 *
 * @param ownFile absolute path of the new configuration; key files will be in the same directory
 * @param cluster the only cluster to translate, or the name for a cluster that has none in the files; null for all clusters
 * @param archivePush Tidemark's command for {@code archive_command}, without the options for configuration and cluster
 */
public record Migration(Path ownFile, @Nullable String cluster, String archivePush) {
    private static final Path USUAL = Path.of("/etc/tidemark/tidemark.yaml");

    /**
     * Translates the files. Blocks.
     *
     * @param environment variables of this process, because the tools read their settings from there too
     * @throws UsageError if a file cannot be read or belongs to none of the tools, or if there is nothing to translate
     */
    public MigrationResult of(List<Path> files, Map<String, String> environment) {
        FoundSettings found = FoundSettings.read(files, environment);
        TranslationTarget target =
                new TranslationTarget(Optional.ofNullable(ownFile.getParent()).orElse(ownFile), cluster);
        ConfigurationDraft draft = target.draft();
        if (!found.of(Tool.PGBACKREST).isEmpty()) {
            PgBackRestTranslation.translate(found.of(Tool.PGBACKREST), target);
        }
        BarmanTranslation.translate(found.of(Tool.BARMAN), found.of(Tool.WAL_G), target);
        BarmanCloudTranslation.translate(found.of(Tool.BARMAN_CLOUD), found.of(Tool.WAL_G), target);
        List<String> clusters = draft.names("cluster");
        String only = clusters.size() == 1 ? clusters.get(0) : nameOf(found);
        WalGTranslation.translate(found.of(Tool.WAL_G), only, target);
        List<MigrationResult.SideBySide> lines = servers(found, only, target);
        if (draft.names("cluster").isEmpty()) {
            throw new UsageError(
                    "there is nothing to import",
                    "name files of pgBackRest, WAL-G or Barman: tidemark config import /etc/pgbackrest/pgbackrest.conf");
        }
        target.history().write(target);
        target.unmentioned().report(target);
        keys(target);
        return new MigrationResult(heading(draft) + draft.yaml(), remarks(found, target), commands(target), lines);
    }

    private String nameOf(FoundSettings found) {
        if (cluster != null) {
            return cluster;
        }
        Optional<String> scope = found.of(Tool.PATRONI).stream()
                .filter(one -> one.section().isEmpty() && one.name().equals("scope"))
                .map(ToolSetting::value)
                .findFirst();
        return scope.or(() -> found.of(Tool.POSTGRESQL).stream()
                        .filter(one -> one.name().equals("archive_command"))
                        .flatMap(one -> CallingCommand.of(one.value()).stanza().stream())
                        .findFirst())
                .filter(name -> !name.isBlank() && !TranslationTarget.isPlaceholder(name))
                .orElse("main");
    }

    private List<MigrationResult.SideBySide> servers(FoundSettings found, String only, TranslationTarget target) {
        List<ToolSetting> server = found.of(Tool.POSTGRESQL);
        List<ToolSetting> patroni = found.of(Tool.PATRONI);
        if (server.isEmpty() && patroni.isEmpty()) {
            return List.of();
        }
        String name = target.cluster(only);
        StringBuilder command =
                new StringBuilder(archivePush).append(configuration().replace("%", "%%"));
        if (target.draft().names("cluster").size() > 1) {
            command.append(" --cluster ").append(name);
        }
        ServerTranslation translation =
                new ServerTranslation(name, command.append(" %p").toString(), target);
        translation.server(server);
        translation.patroni(patroni);
        return translation.lines();
    }

    /** Returns the option that names the configuration; empty if the file is in the default place. */
    private String configuration() {
        return ownFile.equals(USUAL) ? "" : " --config " + ShellWord.of(ownFile);
    }

    /**
     * Adds the keys, because every repository is encrypted: a key for daily use, and a recovery key in case that one is lost.
     */
    private static void keys(TranslationTarget target) {
        String box = target.ownFile("box.key").toString();
        String recovery = target.ownFile("recovery.key.pub").toString();
        target.draft().set("keys.provider.box.file", box, "");
        target.draft().set("keys.recipients.0.provider", "box", "");
        target.draft().set("keys.recipients.1.recovery", recovery, "");
        target.commands().add("(umask 077 && head -c 32 /dev/urandom > " + ShellWord.of(box) + ")");
        target.commands()
                .add("tidemark keys recovery-key --out /dev/shm/recovery.key --public " + ShellWord.of(recovery)
                        + "    # move the private key from there to a safe");
    }

    private static String heading(ConfigurationDraft draft) {
        return draft.hasGroup("repository")
                ? ""
                : "# repository: { local: { directory: /backup/tidemark } }    # no repository was found: configure one here\n";
    }

    private static List<Remark> remarks(FoundSettings found, TranslationTarget target) {
        List<Remark> all = new ArrayList<>(target.remarks());
        found.unread()
                .forEach(
                        file -> all.add(
                                new Remark(
                                        "",
                                        file.toString(),
                                        "cannot be read here, and its settings win: `psql -Atc 'SHOW archive_command'` shows the command in use")));
        for (String name : target.draft().names("cluster")) {
            String key = "cluster." + name + ".data-directory";
            if (!target.draft().has(key)) {
                all.add(new Remark("", key, "is in none of the files: `psql -Atc 'SHOW data_directory'` shows it"));
            }
        }
        target.draft()
                .faults()
                .forEach(fault -> all.add(new Remark("", "the new configuration", "has an error: " + fault)));
        return all;
    }

    private List<String> commands(TranslationTarget target) {
        List<String> all = new ArrayList<>();
        List<String> directories = target.directories().stream()
                .filter(path -> !path.equals(String.valueOf(ownFile.getParent()))
                        || !Installation.mayServeOthers(Path.of(path)))
                .map(ShellWord::of)
                .toList();
        if (!directories.isEmpty()) {
            all.add("install -d -m 0700 -o postgres " + String.join(" ", directories)
                    + "    # as root; all else as postgres");
        }
        all.addAll(target.commands());
        List<String> clusters = target.draft().names("cluster");
        for (String name : clusters) {
            all.add("tidemark init" + configuration() + (clusters.size() == 1 ? "" : " --cluster " + name));
        }
        return all;
    }
}
