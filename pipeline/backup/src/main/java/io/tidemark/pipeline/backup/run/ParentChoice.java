package io.tidemark.pipeline.backup.run;

import static io.tidemark.pipeline.base.control.Await.sequential;
import static io.tidemark.pipeline.base.control.Together.alongside;
import static io.tidemark.pipeline.base.control.Together.together;

import io.tidemark.pipeline.backup.lengths.Baseline;
import io.tidemark.pipeline.backup.request.BackupParts;
import io.tidemark.pipeline.backup.request.BackupTarget;
import io.tidemark.pipeline.backup.request.TargetSet;
import io.tidemark.pipeline.repository.catalog.manifest.BackupKind;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import java.time.Instant;
import java.util.List;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Chooses what a new backup builds on, keeps that from being removed, and makes sure that it is sound. */
record ParentChoice(BackupParts parts, TargetSet targets, Intents intents, BackedUpCluster origin) {
    /** How often another parent is chosen, because somebody began to remove the one that was found, or a repository was left out. */
    private static final int MOST_CHOICES = 5;

    /**
     * @param now when the new backup began
     * @param checks see {@link BackupRun#begin}
     * @param keyFiles see there too
     */
    Mono<Chosen> choose(Instant now, Mono<Void> checks, Mono<Void> keyFiles) {
        return Mono.defer(() -> {
            IndexRoom room = new IndexRoom(
                    parts.settings().indexBytes(), parts.settings().spillDirectory(), parts.files());
            Mono<Void> checked = checks.share();
            Mono<Void> keysStored = checked.then(keyFiles).share();
            return alongside(keysStored, choose(new Start(now, room, checked, keysStored), MOST_CHOICES));
        });
    }

    record Chosen(EarlierPages pages, Mono<Baseline> baseline) {}

    /** What all choices of one backup share. Its two steps run once, however many wait for them. */
    private record Start(Instant now, IndexRoom room, Mono<Void> checked, Mono<Void> keysStored) {}

    /** An optional repository that refuses writes lacks the latest backups. Once it is left out, the others may have a better parent. */
    private Mono<Chosen> choose(Start start, int most) {
        List<SealedObjects> searched = repositories();
        ParentSearch search = new ParentSearch(
                origin, searched, start.room(), parts.settings().format());
        return parent(search, start, most).delayUntil(found -> start.checked()).flatMap(found -> {
            ReusedPacks reused = new ReusedPacks(origin.system(), found, start.room(), parts.events());
            return alongside(together(start.keysStored(), reused.recall(repositories())), announced(search, found))
                    .flatMap(kept -> most == 0 || kept && repositories().equals(searched)
                            ? examined(reused, start.now()).thenReturn(new Chosen(found, search.baseline()))
                            : choose(start, most - 1));
        });
    }

    private Mono<EarlierPages> parent(ParentSearch search, Start start, int most) {
        if (most == 0) {
            return Mono.just(EarlierPages.none("earlier backups were removed just now"));
        }
        return parts.wanted() == BackupKind.FULL
                ? search.searchForFull(start.now())
                : search.search(parts.wanted(), start.now(), start.checked());
    }

    /**
     * Stores an intent that names the parent, and then checks that nobody has marked the parent for removal.
     * A process that removes backups first marks them
     * and then looks for intents, so one of the two sees the other.
     */
    private Mono<Boolean> announced(ParentSearch search, EarlierPages found) {
        Mono<Boolean> isKept = Flux.defer(() -> together(repositories().stream()
                        .map(one -> search.isKept(one, found))
                        .toList()))
                .all(kept -> kept);
        return intents.announce(found).then(alongside(intents.keep(), isKept));
    }

    private Mono<ReusedPacks> examined(ReusedPacks reused, Instant now) {
        return sequential(() -> {
            reused.examine(repositories(), now, intents.keep());
            return reused;
        });
    }

    private List<SealedObjects> repositories() {
        return targets.remaining().stream().map(BackupTarget::objects).toList();
    }
}
