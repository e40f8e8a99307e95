package io.tidemark.pipeline.backup.run;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitEach;
import static io.tidemark.pipeline.base.control.Together.together;
import static io.tidemark.sinks.SideBySide.sideBySide;
import static io.tidemark.sinks.SideBySide.sideBySideInOrder;

import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventKind;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.event.Severity;
import io.tidemark.pipeline.base.failure.DeadlinePassed;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.repository.catalog.damage.Damage;
import io.tidemark.pipeline.repository.catalog.damage.DamageRecords;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Pack;
import io.tidemark.pipeline.repository.catalog.pack.LiveBytes;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.stage.Buffers;
import io.tidemark.sinks.ObjectName;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Decides which packs of earlier backups a new backup must not refer to, so that it stores their pages again: those that a
 * repository remembers as damaged, those that fail when they are read back now, and those that are mostly dead. One use.
 */
final class ReusedPacks {
    private static final EventKind READ_BACK =
            new EventKind("TM-BAC-020", Severity.DEBUG, "packs of earlier backups were read back");
    private static final EventKind NOT_TRUSTED = new EventKind(
            "TM-BAC-021",
            Severity.WARN,
            "packs of earlier backups are corrupt or could not be read back: their pages are stored again");
    private static final EventKind MOSTLY_DEAD = new EventKind(
            "TM-BAC-022",
            Severity.INFO,
            "packs of earlier backups hold mostly data that is gone: the rest is stored again, so that they can expire");

    private static final int AT_ONCE = 4;

    /** A pack has 64 MiB at most. A repository that needs longer for it is not asked again. */
    private static final Duration PATIENCE = Duration.ofMinutes(5);

    private final SystemIdentifier system;
    private final EarlierPages earlier;
    private final IndexRoom room;
    private final EventLog events;

    /** The packs that cannot be trusted, each with the reason. */
    private final Map<Pack, String> distrusted = new LinkedHashMap<>();

    private final Map<ObjectName, Damage> damaged = new ConcurrentHashMap<>();
    private volatile List<Pack> dead = List.of();

    ReusedPacks(SystemIdentifier system, EarlierPages earlier, IndexRoom room, EventLog events) {
        this.system = system;
        this.earlier = earlier;
        this.room = room;
        this.events = events;
    }

    /** Reads what the repositories know about the packs. It reads no pack, so it need not wait until an intent protects them. */
    Mono<Void> recall(List<SealedObjects> repositories) {
        if (earlier.highestPack() == 0 || repositories.isEmpty()) {
            return Mono.empty();
        }
        return together(
                together(repositories.stream().map(this::recallDamage).toList()).then(),
                recallDead(repositories.get(0)));
    }

    /**
     * Tells the earlier pages what to avoid, after {@link #recall}. Never fails because of what a repository holds or says.
     *
     * @param alive subscribed after each pack, to say that the backup still runs
     */
    void examine(List<SealedObjects> repositories, Instant now, Mono<Void> alive) {
        if (earlier.highestPack() == 0) {
            return;
        }
        BackupLabel parent = earlier.parent();
        for (Pack pack : earlier.packs()) {
            Optional.ofNullable(damaged.get(name(pack))).ifPresent(damage -> distrusted.put(pack, damage.why()));
        }
        repositories.forEach(this::examineKeyFiles);
        Set<Pack> avoided = new HashSet<>(dead);
        if (parent != null) {
            List<Pack> reused = earlier.packs().stream()
                    .filter(pack -> !avoided.contains(pack) && !distrusted.containsKey(pack))
                    .toList();
            List<Pack> share = ReadBackShare.of(reused, parent.time(), now);
            repositories.forEach(repository -> readBack(repository, share, alive));
            events.report(Event.of(READ_BACK).with("packs", share.size()).with("of", reused.size()));
        }
        avoided.addAll(distrusted.keySet());
        avoided.forEach(earlier::avoid);
        awaitDone(new PackIndexes(repositories.get(0), system).readAgain(earlier.files(), room, avoided));
        if (!dead.isEmpty()) {
            events.report(Event.of(MOSTLY_DEAD).with("packs", dead.size()));
        }
        distrusted.values().stream()
                .findFirst()
                .ifPresent(why -> events.report(
                        Event.of(NOT_TRUSTED).with("packs", distrusted.size()).with("why", why)));
    }

    private Mono<Void> recallDamage(SealedObjects repository) {
        return new DamageRecords(repository, system)
                .current()
                .onErrorComplete(PackIndexes::isExpected)
                .doOnNext(all -> all.forEach(damage -> damaged.put(damage.name(), damage)))
                .then();
    }

    /** An unchanged encrypted file would keep referring to the key files of the earlier backup. */
    private void examineKeyFiles(SealedObjects repository) {
        if (!await(Flux.fromIterable(earlier.captures())
                .flatMapIterable(capture -> List.of(
                        ObjectNames.capture(system, capture.node(), capture.capture()),
                        ObjectNames.captureKeys(system, capture.node(), capture.capture())))
                .transform(sideBySideInOrder(
                        (ObjectName name) -> damaged.containsKey(name) ? Mono.just(false) : isSound(repository, name),
                        AT_ONCE,
                        1))
                .all(sound -> sound))) {
            earlier.files().forgetStamps();
        }
    }

    /** Key files are small, so each backup reads all that it may refer to. The unwrapped keys need not exist. */
    private static Mono<Boolean> isSound(SealedObjects repository, ObjectName capture) {
        return Buffers.drained(repository.content(capture))
                .thenReturn(true)
                .onErrorResume(
                        PackIndexes::isExpected,
                        why -> Mono.just(!Unreadable.isDamaged(why)
                                && ObjectNames.parse(capture).orElse(null) instanceof CatalogName.CaptureKeys));
    }

    private Mono<Void> recallDead(SealedObjects repository) {
        return Mono.justOrEmpty(earlier.parent())
                .flatMap(parent -> LiveBytes.of(repository, system, parent))
                .onErrorComplete(PackIndexes::isExpected)
                .doOnNext(live -> dead =
                        earlier.packs().stream().filter(live::isMostlyDead).toList())
                .then();
    }

    /** A pack that cannot be read is not damaged. But it has lost its turn, so nothing may build on it. */
    private void readBack(SealedObjects repository, List<Pack> share, Mono<Void> alive) {
        AtomicReference<Throwable> away = new AtomicReference<>();
        awaitEach(
                Flux.fromIterable(share)
                        .transform(sideBySide(
                                pack -> Mono.defer(() -> away.get() != null
                                                ? Mono.error(away.get())
                                                : Buffers.drained(repository.content(name(pack))))
                                        .timeout(
                                                PATIENCE,
                                                Mono.error(() -> new DeadlinePassed(name(pack) + " was not read within "
                                                        + PATIENCE.toMinutes() + " minutes")),
                                                room.files())
                                        .doOnError(why -> !Unreadable.isAboutOneObject(why), away::set)
                                        .thenReturn(Map.entry(pack, ""))
                                        .onErrorResume(
                                                PackIndexes::isExpected,
                                                why -> Mono.just(Map.entry(pack, SystemWords.of(why)))),
                                AT_ONCE,
                                1)),
                read -> {
                    if (!read.getValue().isEmpty()) {
                        distrusted.put(read.getKey(), read.getValue());
                    }
                    awaitDone(alive);
                });
    }

    private ObjectName name(Pack pack) {
        return ObjectNames.pack(system, pack.label(), pack.number());
    }
}
