package io.tidemark.pipeline.engine.operation.report;

import static io.tidemark.pipeline.control.Await.await;
import static io.tidemark.pipeline.control.Await.sequential;

import io.tidemark.pipeline.catalog.BackupLabel;
import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.catalog.SystemIdentifier;
import io.tidemark.pipeline.catalog.holdings.BackupDetail;
import io.tidemark.pipeline.catalog.holdings.Inventory;
import io.tidemark.pipeline.catalog.holdings.RootInfo;
import io.tidemark.pipeline.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.catalog.pack.LiveBytes;
import io.tidemark.pipeline.catalog.rehearsal.Rehearsals;
import io.tidemark.pipeline.config.ClusterSettings;
import io.tidemark.pipeline.config.RepositorySettings;
import io.tidemark.pipeline.engine.CommandContext;
import io.tidemark.pipeline.failure.StoreFailed;
import io.tidemark.pipeline.failure.TidemarkException;
import io.tidemark.pipeline.inspect.find.LogEvent;
import io.tidemark.pipeline.inspect.find.LogSearch;
import io.tidemark.pipeline.inspect.find.Recoverable;
import io.tidemark.pipeline.inspect.keys.AuditedSystem;
import io.tidemark.pipeline.inspect.keys.KeyAudit;
import io.tidemark.pipeline.inspect.timeline.RecoveryMap;
import io.tidemark.pipeline.inspect.timeline.RecoveryMapReader;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** Finds out what the repositories contain, and what can be restored from them. */
public record InfoOperation(CommandContext context, ClusterSettings cluster, List<RepositorySettings> repositories) {

    /**
     * The content of one repository.
     *
     * @param recoverable for each system, the moments to which it can be restored
     * @param packs for each system, the size of the packs that its kept backups name
     * @param keys pg_tde's keys; empty if they were not asked for
     */
    public record Contents(
            RootInfo info,
            Map<SystemIdentifier, Recoverable> recoverable,
            Map<SystemIdentifier, LiveBytes.Total> packs,
            List<AuditedSystem> keys,
            Rehearsals rehearsals) {}

    /** Whether pg_tde's keys are looked at, which takes more requests. */
    public enum Keys {
        AUDITED,
        LEFT_OUT
    }

    /**
     * One backup in one repository.
     *
     * @param keys the backup's system; null if pg_tde's keys are not used
     * @param lastCommit the time of the last commit before the end of the backup; null if the WAL does not show it
     */
    public record OneBackup(
            String repository,
            BackupDetail detail,
            @Nullable AuditedSystem keys,
            @Nullable Instant lastCommit) {}

    public List<Answer<Contents>> contents(Keys keys) {
        return repositories.stream()
                .map(settings -> Answer.of(context, cluster, settings, opened -> Optional.of(contents(opened, keys))))
                .toList();
    }

    private Contents contents(Repository opened, Keys keys) {
        RootInfo info = RootInfo.of(opened);
        Rehearsals rehearsals =
                Rehearsals.ifAllowed(opened.objects(), context.clock().instant());
        Map<SystemIdentifier, LiveBytes.Total> packs = new HashMap<>();
        for (Inventory system : info.systems()) {
            packs.put(
                    system.system(),
                    await(LiveBytes.of(
                                    opened.objects(),
                                    system.system(),
                                    system.keptBackups().stream()
                                            .map(Header::label)
                                            .toList()))
                            .total());
        }
        return await(Mono.zip(
                sequential(() -> info.systems().stream()
                        .collect(Collectors.toMap(Inventory::system, system -> Recoverable.of(opened, system)))),
                keys == Keys.AUDITED ? new KeyAudit().brief(opened).collectList() : Mono.just(List.<AuditedSystem>of()),
                (moments, audited) -> new Contents(info, moments, packs, audited, rehearsals)));
    }

    /** Reports the backup from each repository that has it. Fails if none has. */
    public void backup(BackupLabel label, Consumer<OneBackup> each) {
        boolean found = false;
        for (RepositorySettings settings : repositories) {
            Optional<OneBackup> backup = Answer.of(
                            context,
                            cluster,
                            settings,
                            opened -> BackupDetail.of(opened, label)
                                    .map(detail -> await(Mono.zip(
                                            new KeyAudit().backup(opened, label).singleOptional(),
                                            sequential(() -> lastCommit(opened, detail.header())),
                                            (keys, last) -> new OneBackup(
                                                    settings.name(), detail, keys.orElse(null), last.orElse(null))))))
                    .orThrow();
            backup.ifPresent(each);
            found |= backup.isPresent();
        }
        if (!found) {
            throw new StoreFailed("no repository has a backup " + label, "`tidemark info` lists them");
        }
    }

    private static Optional<Instant> lastCommit(Repository opened, @Nullable Header header) {
        if (header == null) {
            return Optional.empty();
        }
        Instant end = header.stop().time();
        try {
            return LogSearch.of(opened, header.cluster().systemIdentifier())
                    .flatMap(search -> search.commits(end, 1).stream()
                            .map(LogEvent::time)
                            .filter(time -> !time.isAfter(end))
                            .findFirst());
        } catch (TidemarkException notKnown) {
            return Optional.empty();
        }
    }

    /** Returns what can be recovered, timeline by timeline. */
    public List<Answer<RecoveryMap>> maps() {
        return repositories.stream()
                .map(settings -> Answer.of(
                        context,
                        cluster,
                        settings,
                        opened -> Optional.of(
                                RecoveryMapReader.whole(context.clock()).of(opened))))
                .toList();
    }
}
