package io.tidemark.pipeline.maintenance.expire;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.pipeline.catalog.BackupLabel;
import io.tidemark.pipeline.catalog.ObjectNames;
import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.catalog.SystemIdentifier;
import io.tidemark.pipeline.catalog.expiry.RemovalDecision;
import io.tidemark.pipeline.catalog.expiry.Tombstone;
import io.tidemark.pipeline.catalog.expiry.UnfinishedBackups;
import io.tidemark.pipeline.catalog.holdings.BackupClosure;
import io.tidemark.pipeline.catalog.holdings.Inventory;
import io.tidemark.pipeline.catalog.holdings.RootInfo;
import io.tidemark.pipeline.catalog.holdings.RootInfo.Backup;
import io.tidemark.pipeline.catalog.holdings.RootInfo.State;
import io.tidemark.pipeline.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.maintenance.expire.ExpiryReport.Fate;
import io.tidemark.pipeline.maintenance.expire.ExpiryReport.Outcome;
import io.tidemark.pipeline.maintenance.retention.DatedBackup;
import io.tidemark.pipeline.maintenance.retention.KnownTimeline;
import io.tidemark.pipeline.maintenance.retention.RetentionDecision;
import io.tidemark.pipeline.maintenance.retention.RetentionPolicy;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** One expiry of one repository. Each instance is used once. */
final class ExpiryRun {
    private final Repository repository;
    private final RootInfo info;
    private final List<KnownTimeline> timelines;
    private final RetentionPolicy policy;
    private final MarkWriter writer;
    private final Deletion deletion;
    private final Instant now;
    private final GraceClock clock;
    private final Set<SystemIdentifier> unreadable = new HashSet<>();
    /**
     * Systems that have a backup which is kept although no rule keeps it. The policy's decision does not include the WAL that a
     * recovery from such a backup needs, so no WAL of these systems is deleted.
     */
    private final Set<SystemIdentifier> guarded = new HashSet<>();

    private final Map<KnownTimeline, Optional<DatedBackup>> newestOfLines = new HashMap<>();
    private final Map<BackupLabel, Header> undoable = new HashMap<>();
    private final Map<SystemIdentifier, List<BackupLabel>> givenUp = new HashMap<>();

    ExpiryRun(
            Repository repository,
            RootInfo info,
            List<KnownTimeline> timelines,
            RetentionPolicy policy,
            MarkWriter writer,
            Deletion deletion) {
        this.repository = repository;
        this.info = info;
        this.timelines = timelines;
        this.policy = policy;
        this.writer = writer;
        this.deletion = deletion;
        this.now = writer.clock().instant();
        this.clock = new GraceClock(
                now,
                info.systems().stream()
                        .flatMap(system -> system.backups().stream())
                        .filter(Backup::isKept)
                        .map(Backup::header)
                        .filter(Objects::nonNull)
                        .map(header -> header.stop().time())
                        .toList());
    }

    /** @param lines see {@link KnownTimelines#lines} */
    Mono<Void> run(List<KnownTimeline> lines) {
        Map<BackupLabel, Found> whole = new HashMap<>();
        for (Inventory system : info.systems()) {
            for (Backup backup : system.backups()) {
                Header header = backup.header();
                if (backup.state() == State.UNREADABLE) {
                    unreadable.add(system.system());
                    deletion.count()
                            .problem(
                                    "system " + system.system(),
                                    "what backup " + backup.label() + " needs is not known: " + backup.problem());
                } else if (backup.state() == State.COMPLETE && header != null) {
                    whole.put(backup.label(), new Found(system, backup, header));
                }
            }
        }
        List<DatedBackup> dated = whole.values().stream()
                .map(found -> DatedBackup.of(found.header, found.backup.held()))
                .toList();
        RetentionDecision decision = policy.decide(dated, timelines, lines, now);
        return interrupted()
                .thenMany(Flux.fromIterable(lines))
                .transform(inTurn(
                        line -> newestWhole(decision, whole, line::isReachedFrom)
                                .doOnNext(newest -> newestOfLines.put(line, newest)),
                        1))
                .then(newestWhole(decision, whole, any -> true))
                .flatMap(newest -> Flux.fromIterable(decision.verdicts())
                        .transform(inTurn(
                                verdict -> judged(found(whole, verdict.backup()), verdict, newest.orElse(null)), 1))
                        .then(newest.isEmpty() ? Mono.empty() : Mono.defer(() -> swept(decision))));
    }

    private Mono<Void> interrupted() {
        return Flux.fromIterable(info.systems())
                .transform(inTurn(
                        system -> new StaleBackups(repository, writer, deletion.mode())
                                .givenUp(system, over(), clock.cautious())
                                .doOnNext(labels -> givenUp.put(system.system(), labels)),
                        1))
                .then();
    }

    /** A complete backup, with its system and manifest. */
    private record Found(Inventory system, Backup backup, Header header) {}

    /** Returns the newest backup that is kept and has everything that it needs. Only older backups may be removed. */
    private Mono<Optional<DatedBackup>> newestWhole(
            RetentionDecision decision, Map<BackupLabel, Found> whole, Predicate<DatedBackup> among) {
        List<DatedBackup> newestFirst = decision.verdicts().stream()
                .filter(RetentionDecision.Verdict::kept)
                .map(RetentionDecision.Verdict::backup)
                .filter(among)
                .sorted(Comparator.comparing(DatedBackup::stopped).reversed())
                .toList();
        return Flux.fromIterable(newestFirst)
                .transform(inTurn(backup -> faults(found(whole, backup))
                        .flatMap(faults -> faults.isEmpty()
                                ? Mono.just(backup)
                                : Mono.<DatedBackup>fromRunnable(() -> deletion.count()
                                        .problem(
                                                "what is older than backup " + backup.label(),
                                                "that backup " + faults.get(0))))))
                .next()
                .map(Optional::of)
                .defaultIfEmpty(Optional.empty());
    }

    private static Found found(Map<BackupLabel, Found> whole, DatedBackup backup) {
        return Objects.requireNonNull(whole.get(backup.label()));
    }

    /** Returns why a backup cannot replace an older one. Pages that are damaged in it may be intact in the older one. */
    private Mono<List<String>> faults(Found found) {
        return repository
                .objects()
                .facts(ObjectNames.manifest(found.system.system(), found.backup.label()))
                .flatMapMany(facts -> Mono.justOrEmpty(facts.whole("badBlocks").stream()
                        .filter(blocks -> blocks > 0)
                        .mapToObj(blocks -> "has " + blocks + " damaged blocks")
                        .findFirst()))
                .concatWith(new BackupClosure(repository, found.system, found.backup)
                        .missing()
                        .map(missing -> "lacks " + missing))
                .take(1)
                .collectList();
    }

    private Mono<Void> judged(Found found, RetentionDecision.Verdict verdict, @Nullable DatedBackup newest) {
        Tombstone tombstone = found.backup.expiring();
        BackupRemovals removals = new BackupRemovals(repository, found.system.system(), writer);
        if (verdict.kept()) {
            return tombstone == null
                    ? told(found, Fate.KEPT, verdict.reasons(), null)
                    : undone(removals, found, tombstone, verdict.reasons());
        }
        String protection = protection(found, newest);
        if (protection != null) {
            guarded.add(found.system.system());
            return told(found, Fate.KEPT, List.of(protection), null);
        }
        if (tombstone == null) {
            return marked(removals, found, verdict.reasons());
        }
        if (tombstone.until().isAfter(tombstone.marked()) && !clock.isOver(tombstone.until())) {
            return told(found, Fate.EXPIRED, verdict.reasons(), tombstone.until());
        }
        return removed(removals, found, tombstone, verdict.reasons());
    }

    /** Returns why a backup is kept although no rule keeps it; null if it may be removed. */
    private @Nullable String protection(Found found, @Nullable DatedBackup newest) {
        if (unreadable.contains(found.system.system())) {
            return "the manifest of another backup does not open";
        }
        DatedBackup own = DatedBackup.of(found.header, found.backup.held());
        boolean replaced = isNewer(newest, own)
                && newestOfLines.entrySet().stream()
                        .allMatch(line -> !line.getKey().isReachedFrom(own)
                                || isNewer(line.getValue().orElse(null), own));
        return replaced ? null : "no newer backup has all that it needs";
    }

    private static boolean isNewer(@Nullable DatedBackup backup, DatedBackup than) {
        return backup != null && backup.stopped().isAfter(than.stopped());
    }

    private Mono<Void> told(Found found, Fate fate, List<String> reasons, @Nullable Instant until) {
        return Mono.fromRunnable(() -> {
            if (fate == Fate.EXPIRED) {
                undoable.put(found.backup.label(), found.header);
            }
            deletion.count().backup(new Outcome(found.backup.label(), found.system.system(), fate, reasons, until));
        });
    }

    /** Returns a time. A backup whose deadline was before it counts as interrupted. */
    private Instant over() {
        return clock.cautious().minus(policy.grace());
    }

    private boolean isDryRun() {
        return deletion.mode() == Expiry.Mode.DRY_RUN;
    }

    private Mono<Void> undone(BackupRemovals removals, Found found, Tombstone tombstone, List<String> reasons) {
        Mono<RemovalDecision.Verdict> decided = isDryRun()
                ? Mono.just(RemovalDecision.Verdict.UNDO)
                : removals.decide(found.backup.label(), tombstone.round(), RemovalDecision.Verdict.UNDO);
        return decided.flatMap(verdict -> told(found, fate(verdict, Fate.BROUGHT_BACK), reasons, null));
    }

    private static Fate fate(RemovalDecision.Verdict verdict, Fate undone) {
        return verdict == RemovalDecision.Verdict.REMOVE ? Fate.REMOVED : undone;
    }

    private Mono<Void> marked(BackupRemovals removals, Found found, List<String> reasons) {
        if (isDryRun()) {
            return policy.grace().isZero()
                    ? removed(removals, found, new Tombstone(found.backup.label(), 1, now, now, ""), reasons)
                    : told(found, Fate.EXPIRED, reasons, now.plus(policy.grace()));
        }
        return removals.mark(found.backup.label(), policy.grace(), reasons.get(0))
                .flatMap(removal -> {
                    Tombstone tombstone = removal.tombstone();
                    if (tombstone == null) {
                        return told(found, Fate.KEPT, List.of("it is held"), null);
                    }
                    return policy.grace().isZero()
                            ? removed(removals, found, tombstone, reasons)
                            : told(found, Fate.EXPIRED, reasons, tombstone.until());
                });
    }

    /**
     * Decides the removal of a marked backup. A running backup may want to build on this one. It puts its intent first and then
     * looks for a mark; here the mark exists before intents are listed. So at least one of the two sees the other.
     */
    private Mono<Void> removed(BackupRemovals removals, Found found, Tombstone tombstone, List<String> reasons) {
        BackupLabel label = found.backup.label();
        return UnfinishedBackups.of(repository.objects(), found.system.system(), over())
                .zipWith(removals.isHeld(label))
                .flatMap(now -> {
                    BackupLabel user = now.getT1().userOf(label);
                    if (now.getT2()) {
                        return undone(removals, found, tombstone, List.of("it is held"));
                    }
                    if (user != null) {
                        return told(
                                found,
                                Fate.EXPIRED,
                                List.of("backup " + user + " is running and may build on it"),
                                tombstone.until());
                    }
                    Mono<RemovalDecision.Verdict> decided = isDryRun()
                            ? Mono.just(RemovalDecision.Verdict.REMOVE)
                            : removals.decide(label, tombstone.round(), RemovalDecision.Verdict.REMOVE);
                    return decided.flatMap(verdict -> told(found, fate(verdict, Fate.KEPT), reasons, null));
                });
    }

    private Mono<Void> swept(RetentionDecision decision) {
        return Flux.fromIterable(info.systems())
                .filter(system -> !unreadable.contains(system.system()))
                .transform(inTurn(
                        system -> new Sweep(repository, system, deletion)
                                .run(removedNow(system), givenUp.getOrDefault(system.system(), List.of()), over())
                                .then(Mono.defer(() -> wal(system, decision))),
                        1))
                .then();
    }

    private List<BackupLabel> removedNow(Inventory system) {
        return deletion.count().removed(system.system());
    }

    private Mono<Void> wal(Inventory system, RetentionDecision decision) {
        if (guarded.contains(system.system())) {
            deletion.count().left("WAL of system " + system.system(), "backups stay that no rule keeps");
            return Mono.empty();
        }
        List<Header> headers = new ArrayList<>();
        undoable.values().stream()
                .filter(header -> header.cluster().systemIdentifier().equals(system.system()))
                .forEach(headers::add);
        return new WalExpiry(repository, system, decision, headers, writer, deletion)
                .run(policy.grace(), clock, over(), givenUp.getOrDefault(system.system(), List.of()));
    }
}
