package io.tidemark.pipeline.backup.run;

import static io.tidemark.pipeline.control.Await.sequential;

import io.tidemark.pipeline.backup.parent.BackedUpCluster;
import io.tidemark.pipeline.backup.parent.EarlierPages;
import io.tidemark.pipeline.backup.parent.IndexRoom;
import io.tidemark.pipeline.backup.parent.ParentSearch;
import io.tidemark.pipeline.backup.parent.ReusedPacks;
import io.tidemark.pipeline.backup.request.BackupParts;
import io.tidemark.pipeline.backup.request.BackupTarget;
import io.tidemark.pipeline.backup.request.TargetSet;
import io.tidemark.pipeline.catalog.manifest.BackupKind;
import io.tidemark.pipeline.catalog.sealed.SealedObjects;
import java.time.Instant;
import java.util.List;
import reactor.core.publisher.Mono;

/** Chooses what a new backup builds on, keeps that from being removed, and makes sure that it is sound. */
record ParentChoice(BackupParts parts, TargetSet targets, Intents intents, BackedUpCluster origin) {
    /** How often another parent is chosen because somebody began to remove the one that was found. */
    private static final int MOST_CHOICES = 5;

    /** @param now when the new backup began */
    Mono<EarlierPages> choose(Instant now) {
        return Mono.defer(() -> {
            IndexRoom room = new IndexRoom(
                    parts.settings().indexBytes(), parts.settings().spillDirectory(), parts.files());
            return choose(room, now, MOST_CHOICES).delayUntil(found -> examined(found, room, now));
        });
    }

    private Mono<EarlierPages> examined(EarlierPages found, IndexRoom room, Instant now) {
        return found.highestPack() == 0
                ? Mono.empty()
                : sequential(() -> {
                    new ReusedPacks(origin.system(), found, room, parts.events())
                            .examine(repositories(), now, Mono.defer(intents::keep));
                    return found;
                });
    }

    private List<SealedObjects> repositories() {
        return targets.remaining().stream().map(BackupTarget::objects).toList();
    }

    /**
     * Puts an intent that names what was found, and only then asks whether that is to be removed. A process that removes backups first marks them
     * and then looks for intents, so one of the two sees the other.
     */
    private Mono<EarlierPages> choose(IndexRoom room, Instant now, int most) {
        ParentSearch search =
                new ParentSearch(origin, repositories(), room, parts.settings().format());

        Mono<EarlierPages> searched = most == 0
                ? Mono.just(EarlierPages.none("earlier backups were removed just now"))
                : parts.wanted() == BackupKind.FULL ? search.searchForFull(now) : search.search(now);
        return searched.doOnNext(intents::buildOn)
                .delayUntil(found -> intents.keep())
                .flatMap(found ->
                        search.isKept(found).flatMap(kept -> kept ? Mono.just(found) : choose(room, now, most - 1)));
    }
}
