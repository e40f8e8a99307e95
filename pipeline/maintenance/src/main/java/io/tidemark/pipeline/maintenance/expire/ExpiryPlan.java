package io.tidemark.pipeline.maintenance.expire;

import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.maintenance.change.Remarks;
import io.tidemark.pipeline.maintenance.retention.Objection;
import io.tidemark.pipeline.maintenance.retention.RetentionDecision;
import io.tidemark.pipeline.maintenance.retention.RetentionDecision.Verdict;
import io.tidemark.pipeline.maintenance.retention.RetentionPolicy;
import io.tidemark.pipeline.maintenance.retention.RetentionProof;
import io.tidemark.pipeline.maintenance.retention.SystemModels;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.expiry.Tombstone;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.needs.DatedBackup;
import io.tidemark.pipeline.repository.catalog.needs.WalStretch;
import io.tidemark.pipeline.repository.catalog.production.LocalSystem;
import io.tidemark.pipeline.repository.catalog.production.Production;
import io.tidemark.pipeline.repository.catalog.view.WalView;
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
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Decides what one run of an expiry keeps. It reads the repository, and changes nothing. */
final class ExpiryPlan {
    private final Repository repository;
    private final KnownTimelines known;
    private final RetentionPolicy policy;
    private final Instant now;
    private final Map<BackupLabel, CompleteBackup> complete = new TreeMap<>();
    private final Map<BackupLabel, Optional<String>> faults = new TreeMap<>();
    private final Map<BackupLabel, Optional<String>> faultsOfObjects = new HashMap<>();

    /** The backups that were asked whether they hold a whole cluster, and are not known to. */
    private final Set<Header> unproven = new HashSet<>();

    private final Set<SystemIdentifier> unreadable = new HashSet<>();
    private final Remarks problems = new Remarks();
    private final List<Verdict> verdicts = new ArrayList<>();
    private final @Nullable RetentionDecision decision;

    /** @param named the one backup that a person wants to remove; null to apply the rules */
    ExpiryPlan(
            Repository repository,
            RootInfo info,
            @Nullable LocalSystem local,
            RetentionPolicy policy,
            @Nullable BackupLabel named,
            Instant now) {
        this.repository = repository;
        this.now = now;
        this.known = KnownTimelines.of(repository, info, local);
        this.policy = policy.endingOn(known.latest());
        CompleteBackup.all(info).forEach(backup -> complete.put(backup.label(), backup));
        info.systems().forEach(this::noteUnreadable);
        List<DatedBackup> ruled = new ArrayList<>();
        boolean appliesRules =
                named == null && (policy.isSet() || complete.values().stream().anyMatch(CompleteBackup::isExtra));
        for (CompleteBackup backup : complete.values()) {
            boolean isAskedFor =
                    named == null ? backup.isExpiredByLabel() : backup.label().equals(named);
            Verdict verdict = isAskedFor ? byLabel(backup) : null;
            if (verdict == null || verdict.kept() && appliesRules) {
                ruled.add(backup.dated());
            } else {
                verdicts.add(verdict);
            }
        }
        this.decision = appliesRules ? byRules(ruled) : null;
        verdicts.replaceAll(one -> one.kept()
                        || !unreadable.contains(one.backup().system())
                ? one
                : new Verdict(
                        one.backup(), /* kept= */ true, List.of("the manifest of another backup cannot be decrypted")));
        verdicts.sort(Comparator.comparing(Verdict::backup, DatedBackup.BY_TIME));
    }

    private void noteUnreadable(Inventory system) {
        for (RootInfo.Backup backup : system.backups()) {
            if (backup.state() == RootInfo.State.UNREADABLE) {
                unreadable.add(system.system());
                problems.add(
                        "system " + system.system(),
                        "what backup " + backup.label() + " needs is not known: " + backup.problem());
            }
        }
    }

    /** Returns the proof that counts only on backups which hold a whole cluster. */
    private RetentionProof proof() {
        Map<SystemIdentifier, SystemModels> models = new HashMap<>(known.models());
        models.replaceAll((system, both) -> both.withoutSound(unproven));
        return new RetentionProof(policy, known.all(), known.lines(), models, this::isIntact);
    }

    /**
     * Returns a proof that assumes that every backup holds a whole cluster. Expiry also keeps all that this proof keeps. So when a backup turns out to be
     * incomplete, no backup is removed earlier than it would have been otherwise.
     */
    private RetentionProof trustingProof() {
        return new RetentionProof(
                policy,
                known.all(),
                known.lines(),
                known.models(),
                backup -> faultOfObjects(backup.label()).isEmpty());
    }

    private Optional<String> faultOfObjects(BackupLabel label) {
        return faultsOfObjects.computeIfAbsent(label, first -> backup(label).fault(repository));
    }

    private boolean isIntact(DatedBackup backup) {
        return faults.computeIfAbsent(
                        backup.label(), label -> faultOfObjects(label).or(() -> lack(backup(label))))
                .isEmpty();
    }

    private Optional<String> lack(CompleteBackup backup) {
        Optional<String> lack = backup.lack();
        lack.ifPresent(why -> unproven.add(backup.header()));
        return lack;
    }

    /** Decides again as long as backups turn out to be incomplete. Before any backup goes, all that take its place are judged. */
    private RetentionDecision decide(List<DatedBackup> all) {
        while (true) {
            int before = unproven.size();
            RetentionDecision decided = proof().decide(all, now);
            if (decided.kept().size() < all.size()) {
                decided.kept().stream()
                        .map(kept -> backup(kept.label()))
                        .filter(kept -> !kept.system().whole().of(kept.header()).isWhole())
                        .forEach(kept -> unproven.add(kept.header()));
            }
            if (unproven.size() == before) {
                return unproven.isEmpty()
                        ? decided
                        : decided.and(trustingProof().decide(all, now));
            }
        }
    }

    private Optional<Objection> objection(DatedBackup unwanted, List<DatedBackup> others) {
        return proof().objection(unwanted, others, known.latest(), now)
                .or(() -> unproven.isEmpty()
                        ? Optional.empty()
                        : trustingProof().objection(unwanted, others, known.latest(), now));
    }

    private Verdict byLabel(CompleteBackup unwanted) {
        List<DatedBackup> others = complete.values().stream()
                .filter(other -> other.backup().isKept() && !other.label().equals(unwanted.label()))
                .map(CompleteBackup::dated)
                .toList();
        Optional<String> doubt = known.production().problem();
        Optional<Objection> objection = doubt.isPresent() ? Optional.empty() : objection(unwanted.dated(), others);
        Optional<String> reason = doubt.or(() -> objection.map(why -> reason(why, unwanted)));
        return new Verdict(
                unwanted.dated(),
                reason.isPresent(),
                List.of(reason.orElse(Tombstone.BY_LABEL)),
                objection.orElse(null));
    }

    /** Reports say that an incomplete backup cannot be restored, so the user must learn why the window still needs it. */
    private static String reason(Objection why, CompleteBackup unwanted) {
        return why == Objection.WINDOW_NEEDS_IT
                        && unwanted.system().whole().of(unwanted.header()).incomplete() != null
                ? why.text()
                        + ". It is incomplete, but a restore with --allow-incomplete-backup still gets the data that it has"
                : why.text();
    }

    /** Returns null if no backup is sound. Then all WAL stays. */
    private @Nullable RetentionDecision byRules(List<DatedBackup> all) {
        RetentionDecision proved = decide(all);
        RetentionProof proof = proof();
        // These backups decide where the kept WAL begins, so the index alone must not speak for them.
        proved.wal().stream()
                .filter(stretch -> stretch.to() == null)
                .map(WalStretch::backup)
                .filter(Objects::nonNull)
                .distinct()
                .forEach(label -> backup(label).confirm());
        Production production = known.production();
        boolean isUnprotected = production.systems().size() > 1
                && proof.newestSound(proved.kept(), backup -> production.is(backup.system()))
                        .isEmpty();
        RetentionDecision decided = production
                .problem()
                .or(() -> Optional.of("production has no backup with all that it needs")
                        .filter(why -> isUnprotected))
                .map(why -> RetentionDecision.keepingAll(all, why))
                .orElse(proved);
        verdicts.addAll(decided.verdicts());
        Optional<DatedBackup> newest = proof.newestSound(decided.kept(), any -> true);
        faults.forEach((label, fault) -> fault.filter(any -> newest.filter(sound ->
                                sound.stopped().isAfter(backup(label).dated().stopped()))
                        .isEmpty())
                .ifPresent(why -> problems.add("what is older than backup " + label, "that backup " + why)));
        return newest.isEmpty() ? null : decided;
    }

    CompleteBackup backup(BackupLabel label) {
        return requireNonNull(complete.get(label));
    }

    /** Returns one for each backup that this run is about, the oldest first. */
    List<Verdict> verdicts() {
        return verdicts;
    }

    /** Returns the decision about the WAL; null if this run leaves the WAL alone. */
    @Nullable
    RetentionDecision wal() {
        return policy.isSet() ? decision : null;
    }

    /** Returns the kept backups on which the plan rests. */
    List<CompleteBackup> reliedOn() {
        return faults.entrySet().stream()
                .filter(one -> one.getValue().isEmpty())
                .map(one -> backup(one.getKey()))
                .filter(backup -> verdicts.stream()
                        .noneMatch(one -> !one.kept() && one.backup().label().equals(backup.label())))
                .toList();
    }

    boolean mayDeleteFrom(Inventory system) {
        return !unreadable.contains(system.system()) && !reliedOn().isEmpty();
    }

    List<String> problems() {
        return problems.named();
    }

    List<WalView> views() {
        return known.views();
    }
}
