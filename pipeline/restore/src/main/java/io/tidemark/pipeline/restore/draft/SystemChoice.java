package io.tidemark.pipeline.restore.draft;

import static io.tidemark.pipeline.base.control.Await.await;
import static java.util.Objects.requireNonNull;

import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.production.LocalSystem;
import io.tidemark.pipeline.repository.catalog.production.Production;
import io.tidemark.pipeline.repository.catalog.production.SystemLife;
import io.tidemark.pipeline.repository.catalog.production.SystemLives;
import io.tidemark.pipeline.repository.catalog.text.TargetTime;
import io.tidemark.pipeline.repository.catalog.view.WalView;
import io.tidemark.pipeline.restore.history.Restorable;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.restore.request.RestoreSource;
import io.tidemark.sinks.StoreException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Chooses the system that a restore brings back, by its target and by what all repositories together show. For one plan. */
public final class SystemChoice {
    private final @Nullable LocalSystem local;
    private final Stranger stranger;
    private @Nullable SystemIdentifier chosen;

    /** What a data directory means that no repository knows. */
    public enum Stranger {
        /** See {@link Production#ignoringStranger}. */
        IGNORED,
        /** It is production, which has no backup. A rehearsal must not pass then. */
        PRODUCTION
    }

    /** One repository after its listing. */
    public record Listed(RestoreSource source, List<Restorable> systems, SystemLives lives) {
        public static Listed of(RestoreSource source) {
            List<Restorable> systems = Restorable.of(source);
            return new Listed(
                    source,
                    systems,
                    new SystemLives(
                            source.objects(),
                            systems.stream().map(Restorable::inventory).toList()));
        }
    }

    /** Makes the drafts of all repositories for one system, the best one first, and adds why the other repositories have none. */
    @FunctionalInterface
    public interface Drafting {
        List<Draft> drafts(RestoreRequest request, List<RuntimeException> failures);
    }

    public SystemChoice(@Nullable LocalSystem local, Stranger stranger) {
        this.local = local;
        this.stranger = stranger;
    }

    /** For a request that names its system, or a host without a data directory. */
    public SystemChoice() {
        this(null, Stranger.IGNORED);
    }

    /** Returns the request with the system that was chosen among several, so that no later step takes another one. */
    public RestoreRequest pinned(RestoreRequest request) {
        return chosen == null ? request : request.withSystem(chosen);
    }

    /** @param failures gets the error of each repository that fails meanwhile */
    public Production production(List<SystemLives> repositories, BiConsumer<SystemLives, StoreException> failures) {
        List<SystemLife> lives = new ArrayList<>();
        for (SystemLives one : repositories) {
            try {
                lives.addAll(one.toChoose(repositories, local));
            } catch (StoreException away) {
                failures.accept(one, away);
            }
        }
        return stranger == Stranger.IGNORED ? Production.ignoringStranger(lives, local) : Production.of(lives, local);
    }

    /**
     * Returns the drafts for the system that has the target. Fails if a person must choose.
     *
     * @param listed a repository that fails meanwhile is removed
     */
    public List<Draft> drafts(
            RestoreRequest request, List<Listed> listed, Drafting drafting, List<RuntimeException> failures) {
        Production production = production(listed.stream().map(Listed::lives).toList(), (one, why) -> {
            listed.removeIf(repository -> repository.lives().equals(one));
            failures.add(why);
        });
        if (production.systems().size() < 2) {
            // Other systems may have left manifests of backups that were given up.
            if (request.goal().system() == null
                    && production.current() != null
                    && inventories(listed).map(Inventory::system).distinct().count() > 1) {
                chosen = production.current().system();
            }
            return drafting.drafts(pinned(request), failures);
        }
        return amongSeveral(request, production, listed, drafting, failures).stream()
                .map(draft -> draft.noting("this restores system "
                        + production.describe(draft.system().system())
                        + (production.is(draft.system().system()) || production.isInDoubt()
                                ? ""
                                : "; production is " + production.current())))
                .toList();
    }

    private List<Draft> amongSeveral(
            RestoreRequest request,
            Production production,
            List<Listed> listed,
            Drafting drafting,
            List<RuntimeException> failures) {
        RecoveryTarget.Kind kind = request.goal().target().kind();
        if (request.goal().system() != null) {
            chosen = request.goal().system();
        } else if (request.goal().backup() != null) {
            chosen = inventories(listed)
                    .filter(system ->
                            system.manifests().containsKey(request.goal().backup()))
                    .map(Inventory::system)
                    .findFirst()
                    .orElse(null);
        } else if (request.goal().target() instanceof RecoveryTarget.Time target) {
            chosen = at(target.time(), production);
        } else if (kind == RecoveryTarget.Kind.LATEST
                || kind == RecoveryTarget.Kind.IMMEDIATE
                || production.isInDoubt()) {
            production.requireRestorable();
            chosen = requireNonNull(production.current()).system();
        } else {
            return searched(request, production, listed, drafting, failures);
        }
        return drafting.drafts(pinned(request), failures);
    }

    private static SystemIdentifier at(Instant time, Production production) {
        List<SystemLife> inUse = production.at(time);
        if (inUse.size() != 1) {
            throw several("may have been in use at " + TargetTime.setting(time), production);
        }
        if (inUse.get(0).backups() == 0) {
            throw new RefusedForSafety(
                    "system " + inUse.get(0) + " was in use at the target's time, and has no backup",
                    production.choices(),
                    "choose a time of a system that has backups");
        }
        return inUse.get(0).system();
    }

    /** Looks for a position, a transaction or a restore point in production, and in the systems before it. */
    private List<Draft> searched(
            RestoreRequest request,
            Production production,
            List<Listed> listed,
            Drafting drafting,
            List<RuntimeException> failures) {
        SystemLife current = requireNonNull(production.current());
        chosen = current.system();
        List<RuntimeException> why = new ArrayList<>(failures);
        List<Draft> found = drafting.drafts(pinned(request), why);
        boolean mayHaveIt = found.isEmpty()
                && (why.stream()
                                .anyMatch(failure ->
                                        !failures.contains(failure) && !(failure instanceof RefusedForSafety))
                        || inventories(listed)
                                .filter(system -> production.is(system.system()))
                                .anyMatch(system ->
                                        hasRestorePoint(system, request.goal().target())));
        for (SystemLife earlier : mayHaveIt ? List.<SystemLife>of() : production.predecessors()) {
            List<RuntimeException> others = new ArrayList<>(failures);
            List<Draft> drafts = drafting.drafts(request.withSystem(earlier.system()), others);
            if (drafts.isEmpty()) {
                continue;
            }
            // After a dump and restore, positions and transactions are counted anew. Production may have the same one
            // in WAL that is not archived yet.
            if (!found.isEmpty()
                    || request.goal().target().kind() != RecoveryTarget.Kind.NAME
                            && current.stored() != null
                            && drafts.get(0).until().isAfter(current.stored().firstWal())) {
                throw several("may have the target", production);
            }
            chosen = earlier.system();
            found = drafts;
            why = others;
        }
        if (found.isEmpty()) {
            production.requireRestorable();
        }
        failures.clear();
        failures.addAll(why);
        return found;
    }

    /** This also finds a restore point from before the system's first backup. */
    private static boolean hasRestorePoint(Inventory system, RecoveryTarget target) {
        WalSegmentSize size = system.segmentSize();
        if (size == null || !(target instanceof RecoveryTarget.Name named)) {
            return false;
        }
        WalView wal = new WalView(system);
        return await(wal.log(size)
                .forwards(
                        wal.spans(size),
                        facts -> facts.isCut(LogFacts.Part.RESTORE_POINTS)
                                || facts.restorePoints().stream()
                                        .anyMatch(point -> point.name().equals(named.name())))
                .hasElements());
    }

    private static Stream<Inventory> inventories(List<Listed> listed) {
        return listed.stream().flatMap(one -> one.systems().stream()).map(Restorable::inventory);
    }

    private static UsageError several(String what, Production production) {
        return new UsageError(
                "several systems " + what,
                production.choices(),
                "choose one with --system-identifier, or name a backup with --backup");
    }
}
