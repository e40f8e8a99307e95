package io.tidemark.pipeline.maintenance.expire;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.sequential;
import static io.tidemark.pipeline.base.control.Together.alongside;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.maintenance.retention.SystemModels;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.damage.KnownDamage;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.needs.KnownTimeline;
import io.tidemark.pipeline.repository.catalog.needs.SystemTimeline;
import io.tidemark.pipeline.repository.catalog.production.LocalSystem;
import io.tidemark.pipeline.repository.catalog.production.Production;
import io.tidemark.pipeline.repository.catalog.production.SystemLives;
import io.tidemark.pipeline.repository.catalog.recovery.RecoveryModel;
import io.tidemark.pipeline.repository.catalog.recovery.TimelinesInUse;
import io.tidemark.pipeline.repository.catalog.view.WalView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * What a retention policy needs to know about the history of a cluster.
 *
 * @param all the timelines of all systems
 * @param latest where a restore of the latest state ends; null if that is not known
 * @param lines the timelines that may be production, if the newest backups need not be theirs: some timelines were in use side by side
 *     or are abandoned, or an upgrade was rolled back
 * @param models of each system that has complete backups, those that have expired included
 * @param views of all systems, with what they have read of the index
 *
 */
record KnownTimelines(
        Production production,
        List<KnownTimeline> all,
        @Nullable SystemTimeline latest,
        List<KnownTimeline> lines,
        Map<SystemIdentifier, SystemModels> models,
        List<WalView> views) {
    static KnownTimelines of(Repository repository, RootInfo info, @Nullable LocalSystem local) {
        SystemLives lives = new SystemLives(repository.objects(), info.systems());
        Production production = Production.ignoringStranger(lives.toChoose(List.of(lives), local), local);
        List<KnownTimeline> all = new ArrayList<>();
        List<KnownTimeline> lines = new ArrayList<>();
        SystemTimeline latest = null;
        Map<SystemIdentifier, SystemModels> models = new HashMap<>();
        List<WalView> views = info.systems().stream().map(WalView::new).toList();
        for (WalView reader : views) {
            Inventory system = reader.system();
            // Only the models change the reader, or read a part of the inventory that is not read yet.
            Mono<SystemModels> modelled = sequential(
                            () -> models(system, reader).orElse(null))
                    .doOnNext(found -> models.put(system.system(), found));
            List<KnownTimeline> own = await(alongside(modelled, sequential(reader::knownTimelines)));
            all.addAll(own);
            if (!production.is(system.system()) || own.isEmpty()) {
                continue;
            }
            try {
                TimelinesInUse inUse = reader.inUse();
                TimelineId newest =
                        inUse.newest().orElse(own.get(own.size() - 1).timeline());
                latest = new SystemTimeline(system.system(), newest);
                if (inUse.isUndecided() || !inUse.abandoned().isEmpty() || production.wasInterrupted()) {
                    own.stream()
                            .filter(one -> one.timeline().equals(newest)
                                    || inUse.parallel().stream()
                                            .anyMatch(other -> other.timeline().equals(one.timeline())))
                            .forEach(lines::add);
                }
            } catch (IntegrityFailed | RefusedForSafety unknown) {
                // If a history file is missing, or no backup leads anywhere, each timeline may be the one.
                lines.addAll(own);
            }
        }
        return new KnownTimelines(production, all, latest, lines, models, views);
    }

    private static Optional<SystemModels> models(Inventory system, WalView reader) {
        List<Header> complete = system.completeBackups();
        return complete.stream()
                .findFirst()
                .map(any -> any.cluster().segmentSize())
                .map(size -> {
                    RecoveryModel stored = reader.model(size, complete);
                    // The expiry confirms by itself that a backup is whole, because no index may decide that.
                    KnownDamage recorded = system.recordedDamage();
                    reader.examine(stored.timelines(), any -> true);
                    return new SystemModels(stored, reader.sound(stored, recorded));
                });
    }
}
