package io.tidemark.pipeline.check;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;
import static io.tidemark.pipeline.base.control.Await.sequential;
import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.check.health.Health;
import io.tidemark.pipeline.check.health.Observation;
import io.tidemark.pipeline.check.health.RecoveryTime;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.postgres.pgwal.WalDirectory;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.heads.LeavingNotice;
import io.tidemark.pipeline.repository.catalog.holdings.BackupDetail;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.pack.LiveBytes;
import io.tidemark.pipeline.repository.catalog.production.LocalSystem;
import io.tidemark.pipeline.repository.catalog.production.Outlook;
import io.tidemark.pipeline.repository.catalog.production.Production;
import io.tidemark.pipeline.repository.catalog.production.SystemLife;
import io.tidemark.pipeline.repository.catalog.production.SystemLives;
import io.tidemark.pipeline.repository.catalog.recovery.TimelinesInUse;
import io.tidemark.pipeline.repository.catalog.rehearsal.Rehearsals;
import io.tidemark.pipeline.repository.filling.FillingStatus;
import io.tidemark.pipeline.runtime.Site;
import io.tidemark.pipeline.runtime.cluster.DataDirectorySystem;
import io.tidemark.pipeline.runtime.cluster.FirstBackup;
import io.tidemark.pipeline.search.Answer;
import io.tidemark.pipeline.search.find.LogEvent;
import io.tidemark.pipeline.search.find.LogSearch;
import io.tidemark.pipeline.search.find.Recoverable;
import io.tidemark.pipeline.search.keys.AuditedSystem;
import io.tidemark.pipeline.search.keys.KeyAudit;
import io.tidemark.pipeline.search.timeline.RecoveryMap;
import io.tidemark.pipeline.search.timeline.RecoveryMapReader;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** Finds out what the repositories contain, and what can be restored from them. */
public record InfoOperation(Site site, ClusterSettings cluster, List<RepositorySettings> repositories) {

    /**
     * The content of one repository.
     *
     * @param recoverable for each system, the moments to which it can be restored
     * @param packs for each system, the size of the packs that its kept backups name
     * @param notes of the backups that have one
     * @param keys pg_tde's keys; empty if they were not asked for
     * @param production as all repositories together show it
     * @param freeBytes -1 if that is not known
     */
    public record Contents(
            RootInfo info,
            Map<SystemIdentifier, Recoverable> recoverable,
            Map<SystemIdentifier, LiveBytes.Total> packs,
            Map<BackupLabel, String> notes,
            List<AuditedSystem> keys,
            Rehearsals rehearsals,
            Production production,
            long freeBytes,
            @Nullable String notice) {
        private Contents with(Production all) {
            return new Contents(
                    info, recoverable, packs, notes, keys, rehearsals.only(all::isSubjectOf), all, freeBytes, notice);
        }

        public Outlook outlook() {
            Optional<Recoverable> own =
                    production.among(info.systems()).map(system -> recoverable.get(system.system()));
            return new Outlook(
                    production,
                    info.systems(),
                    own.map(Recoverable::span).orElse(null),
                    own.map(Recoverable::timelines).orElse(TimelinesInUse.NO_CHOICE),
                    own.map(Recoverable::problem)
                            .filter(why -> !why.isEmpty())
                            .map(why -> new IntegrityFailed(
                                    "the recovery window cannot be determined: " + why, "run `tidemark check`"))
                            .orElse(null),
                    rehearsals,
                    notice);
        }
    }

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
        LocalSystem local = local();
        List<SystemLife> lives = new ArrayList<>();
        List<Answer<Contents>> answers = repositories.stream()
                .map(settings ->
                        Answer.of(site, cluster, settings, opened -> Optional.of(contents(opened, keys, local, lives))))
                .toList();
        Production production = Production.of(lives, local);
        return answers.stream()
                .map(one -> one.result() == null
                        ? one
                        : new Answer<>(
                                one.repository(), one.location(), one.result().with(production), null))
                .toList();
    }

    /** Judges the cluster by these contents, and by pg_wal if that is on this host. */
    public List<Finding> findings(List<Answer<Contents>> answers, Instant now) {
        List<Observation.Repository> seen = answers.stream()
                .map(one -> {
                    Contents contents = one.result();
                    return new Observation.Repository(
                            one.repository().name(),
                            one.repository().requirement(),
                            contents == null ? null : contents.outlook(),
                            one.failure(),
                            contents == null ? -1 : contents.freeBytes());
                })
                .toList();
        WalDirectory wal = awaitOptional(Mono.justOrEmpty(site.asOf().isPresent() ? null : cluster.dataDirectory())
                        .flatMap(directory -> sequential(() -> WalDirectory.read(directory)))
                        .onErrorComplete())
                .orElse(null);
        Observation.Unstored unstored = wal == null
                ? null
                : awaitOptional(new UnstoredAge(site, cluster).oldest(seen)).orElse(null);
        FillingStatus filling = wal == null ? null : FillingStatus.at(requireNonNull(cluster.dataDirectory()), now);
        return Health.of(new Observation(
                Observation.Observer.INFO,
                cluster,
                now,
                Observation.Wal.in(wal, filling),
                seen,
                unstored,
                List.of(),
                new FirstBackup(site, cluster).state(),
                RecoveryTime.Way.onThisHost(cluster)));
    }

    private @Nullable LocalSystem local() {
        return site.asOf().isPresent() ? null : DataDirectorySystem.inUse(site, cluster);
    }

    /** @param lives gets those of this repository */
    private Contents contents(Repository opened, Keys keys, @Nullable LocalSystem local, List<SystemLife> lives) {
        RootInfo info = RootInfo.withPacks(opened);
        List<SystemLife> own = new SystemLives(opened.objects(), info.systems()).read();
        lives.addAll(own);
        Production production = Production.of(own, local);
        Map<SystemIdentifier, LiveBytes.Total> packs = new HashMap<>();
        Map<SystemIdentifier, Recoverable> moments = new HashMap<>();
        Map<BackupLabel, String> notes = new HashMap<>();
        for (Inventory system : info.systems()) {
            notes.putAll(system.notes());
            system.totals();
            system.whole().judgeNewest();
            packs.put(
                    system.system(),
                    system.headsWithPacks()
                            .liveBytes(
                                    opened.objects(),
                                    system.keptBackups().stream()
                                            .map(Header::label)
                                            .toList())
                            .total());
            moments.put(system.system(), Recoverable.of(system));
        }
        return new Contents(
                info,
                moments,
                packs,
                notes,
                keys == Keys.AUDITED ? new KeyAudit().brief(opened, info.systems()) : List.of(),
                Rehearsals.ifAllowed(opened.objects(), site.clock().instant(), production::isSubjectOf),
                production,
                opened.freeBytes(),
                awaitOptional(LeavingNotice.in(opened)).orElse(null));
    }

    /** Reports the backup from each repository that has it. Fails if none has. */
    public void backup(BackupLabel label, Consumer<OneBackup> each) {
        boolean found = false;
        for (RepositorySettings settings : repositories) {
            Optional<OneBackup> backup = Answer.of(
                            site,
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
                        site,
                        cluster,
                        settings,
                        opened -> Optional.of(
                                RecoveryMapReader.whole(site.clock()).of(opened, local()))))
                .toList();
    }
}
