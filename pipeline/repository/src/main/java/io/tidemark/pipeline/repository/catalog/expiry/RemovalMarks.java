package io.tidemark.pipeline.repository.catalog.expiry;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.sinks.SideBySide.sideBySide;

import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.ClaimName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.sealed.SmallDocuments;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.sinks.ObjectName;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Finds out which backups of a system are held and which are being removed. It lists all marks at first, but reads a tombstone
 * only when somebody asks for its backup, because the tombstones of removed backups are never deleted.
 */
public final class RemovalMarks {
    private final SealedObjects objects;
    private final SystemIdentifier system;
    private final Set<BackupLabel> held = new HashSet<>();
    private final Set<ClaimName> claims = new HashSet<>();
    private final TreeMap<BackupLabel, Integer> rounds = new TreeMap<>();
    private final Set<CatalogName.TombstoneDecision> decisions = new HashSet<>();

    /**
     * The state of a backup's removal.
     *
     * @param round number of the newest tombstone; 0 if there is none
     * @param tombstone null if there is none, if its removal was undone, or if it cannot be read
     */
    public record Removal(int round, Phase phase, @Nullable Tombstone tombstone) {
        static final Removal NONE = new Removal(0, Phase.KEPT, null);
    }

    public enum Phase {
        KEPT,
        /** All objects are still there, and the removal can be undone. */
        MARKED,
        /** The backup no longer exists. */
        REMOVED
    }

    private RemovalMarks(SealedObjects objects, SystemIdentifier system) {
        this.objects = objects;
        this.system = system;
    }

    /** Lists the marks of a system. */
    public static RemovalMarks of(SealedObjects objects, SystemIdentifier system) {
        RemovalMarks marks = new RemovalMarks(objects, system);
        awaitDone(Flux.just(ObjectNames.holdPrefix(system), ObjectNames.tombstonePrefix(system))
                .transform(sideBySide((String prefix) -> objects.names(prefix), 2))
                .doOnNext(marks::add));
        return marks;
    }

    /** Returns the state of one backup's removal. Lists only the marks of this backup. */
    public static Mono<Removal> of(SealedObjects objects, SystemIdentifier system, BackupLabel label) {
        return objects.names(ObjectNames.tombstonePrefix(system) + label)
                .collect(() -> new RemovalMarks(objects, system), RemovalMarks::add)
                .flatMap(marks -> marks.of(label));
    }

    /** Lists the hold and the claims of one backup, and no other marks. */
    public static RemovalMarks holdsOf(SealedObjects objects, SystemIdentifier system, BackupLabel label) {
        return await(objects.names(ObjectNames.holdPrefix(system) + label)
                .collect(() -> new RemovalMarks(objects, system), RemovalMarks::add));
    }

    private void add(ObjectName object) {
        CatalogName name = ObjectNames.parse(object).orElse(null);
        if (name instanceof CatalogName.Hold hold) {
            held.add(hold.label());
        } else if (name instanceof ClaimName claim) {
            claims.add(claim);
        } else if (name instanceof CatalogName.Tombstone tombstone) {
            rounds.merge(tombstone.label(), tombstone.round(), Math::max);
        } else if (name instanceof CatalogName.TombstoneDecision decision) {
            decisions.add(decision);
            rounds.merge(decision.label(), decision.round(), Math::max);
        }
    }

    /** Emits whether a backup has not been removed. One that is only marked still exists. */
    public Mono<Boolean> exists(BackupLabel label) {
        Integer round = rounds.get(label);
        return round == null || !decisions.contains(new CatalogName.TombstoneDecision(system, label, round))
                ? Mono.just(true)
                : SmallDocuments.read(
                                objects, ObjectNames.tombstoneDecision(system, label, round), RemovalDecision::read)
                        .map(decision -> decision.verdict() == RemovalDecision.Verdict.UNDO)
                        .onErrorReturn(Unreadable::isAboutOneObject, true);
    }

    /** Returns the claims of instant recoveries that have not ended, ordered by their names. */
    public List<ClaimName> claims() {
        return claims.stream()
                .filter(claim -> !claims.contains(claim.with(ClaimName.Part.END)))
                .sorted(Comparator.comparing(ClaimName::label).thenComparing(ClaimName::id))
                .toList();
    }

    /** Whether an instant recovery still reads the backup. */
    public boolean isClaimed(BackupLabel label) {
        return claims().stream().anyMatch(claim -> claim.label().equals(label));
    }

    /** Whether a person wants the backup to be kept for ever. */
    public boolean isHeld(BackupLabel label) {
        return held.contains(label);
    }

    /**
     * Returns the state of a backup's removal.
     *
     * <p>An object that does not open counts as absent. Otherwise anybody who can write into the repository, even without a
     * key, could prevent a restore. It is safe if a real decision is damaged: nothing has been deleted as long as the manifest
     * is there.
     */
    public Mono<Removal> of(BackupLabel label) {
        Integer round = rounds.get(label);
        if (round == null) {
            return Mono.just(Removal.NONE);
        }
        Mono<Optional<Tombstone>> tombstone = SmallDocuments.read(
                        objects, ObjectNames.tombstone(system, label, round), Tombstone::read)
                .map(Optional::of)
                .onErrorResume(Unreadable::isAboutOneObject, why -> Mono.just(Optional.empty()));
        Mono<Removal> undecided = tombstone.map(found ->
                found.map(mark -> new Removal(round, Phase.MARKED, mark)).orElse(new Removal(round, Phase.KEPT, null)));
        if (!decisions.contains(new CatalogName.TombstoneDecision(system, label, round))) {
            return undecided;
        }
        return SmallDocuments.read(objects, ObjectNames.tombstoneDecision(system, label, round), RemovalDecision::read)
                .flatMap(decision -> decision.verdict() == RemovalDecision.Verdict.UNDO
                        ? Mono.just(new Removal(round, Phase.KEPT, null))
                        : tombstone.map(found -> new Removal(round, Phase.REMOVED, found.orElse(null))))
                .onErrorResume(Unreadable::isAboutOneObject, why -> undecided);
    }
}
