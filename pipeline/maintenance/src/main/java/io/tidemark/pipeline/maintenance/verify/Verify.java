package io.tidemark.pipeline.maintenance.verify;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitEach;
import static io.tidemark.pipeline.base.control.Await.sequential;
import static io.tidemark.sinks.InTurn.inTurn;
import static io.tidemark.sinks.SideBySide.sideBySide;

import io.tidemark.pipeline.base.event.Progress;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.cluster.ClusterVerdicts;
import io.tidemark.pipeline.repository.catalog.damage.Damage;
import io.tidemark.pipeline.repository.catalog.damage.DamageRecords;
import io.tidemark.pipeline.repository.catalog.damage.KnownDamage;
import io.tidemark.pipeline.repository.catalog.damage.VerifiedTimes;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.search.gaps.LostPeriod;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.ObjectName;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Scheduler;

/**
 * Reads back what restores need of one system in one repository, records the damage, and repairs it if it has other repositories.
 * A run may be killed at any moment, and several may run at once. One use.
 */
public final class Verify {
    /** A repaired manifest may name a damaged pack, whose layouts lead to the next one. */
    private static final int MOST_PASSES = 5;

    /** How much work a run loses if it is killed. */
    private static final Duration SAVE_EVERY = Duration.ofMinutes(5);

    private final Repository repository;
    private final SealedObjects objects;
    private final SystemIdentifier system;
    private final VerifyRequest request;
    private final Tools tools;
    private final Verdicts verdicts;
    private final VerifiedTimes times;

    /** The units that were sound in this run, and that a pass after a repair need not read again. */
    private final Set<ObjectName> proven = new HashSet<>();

    private final List<String> unsaved = new ArrayList<>();
    private Instant saved;
    private long read;
    private long bytes;
    private long left;

    /** Whether objects are only authenticated. That ends with the first sign of damage. */
    private volatile boolean isQuick;

    private volatile boolean isSuspect;

    /**
     * What a run needs of the process.
     *
     * @param progress is told before each pass how many more bytes to expect
     */
    public record Tools(Clock clock, Scheduler cpu, Progress progress) {}

    /** @param repository must not have a witness: this class records the damage itself */
    public Verify(Repository repository, SystemIdentifier system, VerifyRequest request, Tools tools) {
        this.repository = repository;
        this.objects = repository.objects();
        this.system = system;
        this.request = request;
        this.tools = tools;
        this.verdicts = new Verdicts(new DamageRecords(objects, system), tools.clock());
        this.times = new VerifiedTimes(objects, system);
        this.saved = tools.clock().instant();
        this.isQuick = request.digests() == VerifyRequest.Digests.NONE
                && verdicts.damage().isEmpty();
    }

    /**
     * Returns what was found; empty if the system does not have the backup that was asked for. Fails if the store does.
     *
     * @param sources repositories to repair from; empty for no repair
     */
    public Optional<VerifyReport> run(List<Repository> sources) {
        Inventory inventory = new Inventory(repository, system);
        BackupLabel asked = request.backup();
        if (asked != null
                && !inventory.manifests().containsKey(asked)
                && new MissingObjects(repository, inventory, saved)
                        .manifests().stream().noneMatch(this::isWanted)) {
            return Optional.empty();
        }
        Healing healing = new Healing(repository, sources);
        for (int pass = 1; ; pass++) {
            List<BackupLabel> backups = pass(inventory);
            if (isQuick && (isSuspect || !verdicts.damage().isEmpty())) {
                // Only a full pass can tell which backups and times are lost.
                isQuick = false;
                read = 0;
                bytes = 0;
                backups = pass(inventory);
            }
            // Something may have expired meanwhile, and then its absence is no damage.
            inventory = verdicts.damage().isEmpty() ? inventory : new Inventory(repository, system);
            KnownDamage damage = concerning(inventory);
            List<Damage> ours = damage.findings().stream()
                    .map(KnownDamage.Finding::damage)
                    .filter(one -> request.share().has(ArchivedWal.sharedAs(one.object())))
                    .toList();
            if (sources.isEmpty() || pass == MOST_PASSES || !healing.heal(inventory, ours)) {
                damage = withIncomplete(damage, inventory, backups);
                return Optional.of(new VerifyReport(
                        system,
                        backups,
                        read,
                        bytes,
                        left,
                        damage,
                        LostPeriod.of(repository, inventory, damage),
                        healing.repaired(),
                        healing.failures(),
                        verdicts.unchecked(),
                        verdicts.notRecorded(),
                        isQuick));
            }
            verdicts.forgetRepaired();
            inventory = new Inventory(repository, system);
        }
    }

    /** Adds the backups that lack a part of their cluster. Each repository has the same fault, so there is nothing to record or to repair. */
    private KnownDamage withIncomplete(KnownDamage damage, Inventory inventory, List<BackupLabel> backups) {
        Map<BackupLabel, Damage> incomplete = new TreeMap<>();
        for (ManifestLine.Header backup : inventory.completeBackups()) {
            if (backups.contains(backup.label()) && !damage.affects(backup.label())) {
                ClusterVerdicts.Verdict verdict = inventory.whole().confirmed(backup);
                Optional.ofNullable(verdict.incomplete()).ifPresent(lack -> incomplete.put(backup.label(), lack));
                Optional.ofNullable(verdict.failure())
                        .map(Unit.Result::unchecked)
                        .ifPresent(verdicts::add);
            }
        }
        return damage.and(incomplete, any -> true);
    }

    private boolean isWanted(Damage lostManifest) {
        return request.backup() == null
                || lostManifest.object().equals(new CatalogName.Manifest(system, request.backup()));
    }

    /** Returns the known damage; for one backup, only what makes that backup unusable. */
    private KnownDamage concerning(Inventory inventory) {
        KnownDamage all = inventory.damage(verdicts.damage());
        BackupLabel asked = request.backup();
        if (asked == null) {
            return all;
        }
        List<KnownDamage.Finding> own = new ArrayList<>(all.findings().stream()
                .filter(finding -> finding.backups().contains(asked))
                .toList());
        Damage ofExpired = all.backups().get(asked);
        if (own.isEmpty() && ofExpired != null) {
            own.add(new KnownDamage.Finding(ofExpired, List.of(asked)));
        }
        return new KnownDamage(own, all.backups(), own.isEmpty() ? List.of() : all.blocked());
    }

    /** Returns the backups that it has looked at. */
    private List<BackupLabel> pass(Inventory inventory) {
        verdicts.beginAgain();
        Map<String, Instant> before = times.read();
        Instant since = request.since();
        // This run may end a record of damage, so it must check all that any other command has checked.
        boolean asAsked = isQuick || verdicts.damage().isEmpty() && request.digests() != VerifyRequest.Digests.NONE;
        VerifyRequest now = asAsked ? request : request.withAllDigests();
        try (VerifyScope scope = new VerifyScope(repository, inventory, now, tools.clock(), tools.cpu())) {
            scope.begin(before.keySet(), verdicts);
            List<Unit> all = scope.units();
            Set<String> keys = all.stream().map(unit -> unit.key().value()).collect(Collectors.toSet());
            Predicate<String> needed =
                    name -> request.backup() != null || keys.contains(name) || scope.isMissingWal(name);
            List<Unit> units = all.stream()
                    .filter(unit -> request.share().has(unit.shared()) && !proven.contains(unit.key()))
                    .filter(unit -> since == null
                            || before.getOrDefault(unit.key().value(), Instant.MIN)
                                    .isBefore(since))
                    .sorted(Comparator.comparing(
                            unit -> before.getOrDefault(unit.key().value(), Instant.MIN)))
                    .toList();
            verify(units, scope.isComplete(), needed);
            scope.end(verdicts);
            return scope.backups();
        }
    }

    /** @param isComplete whether all that the backups need of the packs is known */
    private void verify(List<Unit> units, boolean isComplete, Predicate<String> needed) {
        tools.progress().expect(units.stream().mapToLong(Unit::bytes).sum());
        left = units.stream().mapToLong(Unit::objects).sum();
        Instant until = request.until();
        try {
            // Each run reads at least one unit, so that many short runs come round.
            awaitEach(
                    Flux.fromIterable(units)
                            .index()
                            .takeWhile(numbered -> !isSuspect || !isQuick)
                            .takeWhile(numbered -> until == null
                                    || numbered.getT1() == 0
                                    || tools.clock().instant().isBefore(until))
                            .transform(sideBySide(
                                    numbered -> sequential(() -> Map.entry(
                                            numbered.getT2(),
                                            Unit.Result.guarded(numbered.getT2().work()))),
                                    request.parallel(),
                                    1)),
                    done -> {
                        count(done.getKey(), done.getValue(), isComplete);
                        if (saved.plus(SAVE_EVERY).isBefore(tools.clock().instant())) {
                            save(needed);
                        }
                    });
        } finally {
            save(needed);
        }
    }

    private void count(Unit unit, Unit.Result result, boolean isComplete) {
        if (isQuick) {
            if (!result.damage().isEmpty() || !result.unchecked().isEmpty()) {
                isSuspect = true;
            }
        } else {
            verdicts.add(result);
            if (isComplete && result.damage().isEmpty() && result.unchecked().isEmpty()) {
                proven.add(unit.key());
            }
            unsaved.add(unit.key().value());
        }
        read += unit.objects();
        left -= unit.objects();
        bytes += unit.bytes();
        tools.progress().advance(unit.bytes());
    }

    private void save(Predicate<String> needed) {
        saved = tools.clock().instant();
        if (!unsaved.isEmpty()) {
            verdicts.record(() -> {
                times.add(unsaved, saved, needed);
                // An identity that may not delete leaves the old lists to expire.
                awaitDone(times.outdated()
                        .transform(inTurn(repository.store()::delete, 1))
                        .onErrorComplete(AccessRefused.class));
            });
            unsaved.clear();
        }
    }
}
