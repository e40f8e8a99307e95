package io.tidemark.pipeline.restore.plan;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.pipeline.base.event.HostTime;
import io.tidemark.pipeline.postgres.startup.ServerConfiguration;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.StoredFile;
import io.tidemark.pipeline.repository.catalog.pack.StoredText;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.server.StoredConfiguration;
import io.tidemark.pipeline.repository.catalog.server.StoredConfiguration.Member;
import io.tidemark.pipeline.restore.config.BackupConfiguration;
import io.tidemark.pipeline.restore.config.ConfigurationPlan;
import io.tidemark.pipeline.restore.config.ConfigurationPlanner;
import io.tidemark.pipeline.restore.draft.Draft;
import io.tidemark.pipeline.restore.files.ManifestSurvey;
import io.tidemark.pipeline.restore.files.RestoredPaths;
import io.tidemark.pipeline.restore.history.CatalogReader;
import io.tidemark.pipeline.restore.request.Destination;
import io.tidemark.pipeline.restore.request.OldCluster;
import io.tidemark.pipeline.restore.settings.AutoConf;
import io.tidemark.pipeline.restore.settings.RoleSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Scheduler;

/**
 * Gives production the configuration of its newest backup, if no cluster on this host has a newer one. That of an earlier target might open a login again
 * that has been closed since. Blocks.
 */
record NewestConfiguration(Draft draft, ManifestSurvey survey, Scheduler cpu) {

    /** Returns the backups of this system that have ended after the one that is restored, the newest first. */
    List<Header> later() {
        return draft.system().inventory().backups().stream()
                .flatMap(backup -> Stream.ofNullable(backup.header()))
                .filter(header ->
                        header.stop().time().isAfter(draft.backup().stop().time()))
                .sorted(Comparator.comparing((Header header) -> header.stop().time())
                        .reversed())
                .toList();
    }

    /** Returns empty if the configuration of the restored backup is to be taken. */
    Optional<ConfigurationPlan> plan(Destination destination, Path root, List<String> notes) throws IOException {
        if (destination.lineage() != Destination.Lineage.SAME_CLUSTER
                || destination.config().isOperators()
                || destination.old().allows(OldCluster.Consent.CONFIG_OF_BACKUP)) {
            return Optional.empty();
        }
        for (Header header : later()) {
            try {
                BackupConfiguration own = read(survey).orElse(null);
                BackupConfiguration newest = own == null
                        ? null
                        : read(ManifestSurvey.ofIncomplete(manifest(header))).orElse(null);
                if (own != null && newest != null) {
                    return plan(destination, root, own, newest, notes);
                }
            } catch (RuntimeException why) {
                if (!Unreadable.isFromRepository(why)) {
                    throw why;
                }
                notes.add("backup " + header.label()
                        + " cannot be read, and may have a newer configuration: check pg_hba.conf");
            }
        }
        return Optional.empty();
    }

    private Optional<ConfigurationPlan> plan(
            Destination destination, Path root, BackupConfiguration own, BackupConfiguration newest, List<String> notes)
            throws IOException {
        SortedSet<String> differences = newest.differencesFrom(own);
        if (differences.isEmpty()) {
            return Optional.empty();
        }
        String source = "backup " + newest.backup().label() + " of "
                + HostTime.seconds(newest.backup().stop().time());
        if (!destination.config().isWanted() && own.hasSettingsInData() && !newest.hasSettingsInData()) {
            notes.add(
                    source + " has a newer configuration, outside of the data directory. --with-config restores that");
            return Optional.empty();
        }
        ConfigurationPlan plan =
                new ConfigurationPlanner(destination, root, survey).plan(newest.stored(), null, newest.autoConf());
        Set<Path> restored = filesOf(draft.backup(), newest.pathsInData()).keySet();
        String autoConf = new RoleSettings(
                        destination, null, List.of(ConfigurationPlanner.ofOrigin(newest.stored()), newest.autoConf()))
                .fit(newest.autoConf(), RoleSettings.Was.OTHER);
        notes.add("the configuration is the newest one, from " + source
                + ". It differs from that of the restored backup in " + String.join(", ", differences) + "; "
                + OldCluster.Consent.CONFIG_OF_BACKUP + " takes the older one");
        return Optional.of(plan.withNewerFiles(
                newest.over(
                        own,
                        root,
                        path -> restored.contains(path) || own.pathsInData().contains(path)),
                autoConf));
    }

    /** Returns empty for a backup of a release that stored no configuration. */
    private Optional<BackupConfiguration> read(ManifestSurvey backup) {
        StoredText text = SmallFiles.textOf(draft, backup, cpu);
        return backup.storedConfiguration()
                .map(file -> StoredConfiguration.parse(await(text.bytes(file))))
                .map(stored -> {
                    String autoConf = backup.configuration().stream()
                            .filter(file -> file.path().equals(RestoredPaths.AUTO_CONF))
                            .map(file -> await(text.read(file)))
                            .collect(Collectors.joining());
                    List<Member> certificates = new ArrayList<>();
                    filesOf(backup.header(), certificatesOf(stored, autoConf))
                            .forEach((path, file) -> certificates.add(new Member(
                                    stored.dataDirectory().resolve(path),
                                    StoredConfiguration.Role.LISTED,
                                    file.mode(),
                                    await(text.read(file)),
                                    /* isInBackup= */ true)));
                    return new BackupConfiguration(backup.header(), stored, autoConf, certificates);
                });
    }

    /** Returns the paths within the data directory; none if TLS is off. */
    private static Set<Path> certificatesOf(StoredConfiguration stored, String autoConf) {
        Map<String, String> values = new HashMap<>();
        (ConfigurationPlanner.ofOrigin(stored) + "\n" + autoConf)
                .lines()
                .forEach(line -> values.put(AutoConf.name(line), AutoConf.value(line)));
        Path data = stored.dataDirectory();
        return ServerConfiguration.certificates(values).keySet().stream()
                .filter(any -> values.getOrDefault("ssl", "").matches("(?i)on|true|yes|1"))
                .map(path -> data.relativize(data.resolve(path).normalize()))
                .collect(Collectors.toSet());
    }

    private Map<Path, StoredFile> filesOf(Header backup, Set<Path> paths) {
        Set<String> names = paths.stream().map(Path::toString).collect(Collectors.toSet());
        return names.isEmpty()
                ? Map.of()
                : await(manifest(backup)
                        .ofType(StoredFile.class)
                        .filter(file -> names.contains(file.path().toString()))
                        .collectMap(file -> Path.of(file.path().toString())));
    }

    private Flux<ManifestLine> manifest(Header backup) {
        return new CatalogReader(draft.source()).manifest(draft.system().system(), backup.label());
    }
}
