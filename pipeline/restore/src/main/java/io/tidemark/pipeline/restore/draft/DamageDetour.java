package io.tidemark.pipeline.restore.draft;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.sinks.InTurn.inTurn;
import static java.util.Objects.requireNonNull;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.event.Plural;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.base.hint.OwnCommand;
import io.tidemark.pipeline.postgres.wal.WalReader;
import io.tidemark.pipeline.repository.catalog.cluster.ClusterVerdicts;
import io.tidemark.pipeline.repository.catalog.damage.Damage;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.recovery.BranchUndecided;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.stage.Buffers;
import io.tidemark.pipeline.restore.request.RecoveryGoal;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import io.tidemark.sinks.ObjectMissing;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import reactor.core.publisher.Flux;

/**
 * Keeps a plan away from the damage that its repository remembers. A record alone never refuses a restore, because it may be out of
 * date: a corrupt backup is still tried if there is no other, and damaged WAL is read again first.
 */
public record DamageDetour(RecoveryGoal goal, Draft draft) {
    private static final String ALLOW = "--allow-incomplete-backup";

    /**
     * Returns a draft with an earlier backup if the chosen one is corrupt, incomplete or has bad blocks, and the result is the same. With
     * {@code --immediate} it would not be the same.
     *
     * @param planning makes a draft that uses only the given backups
     */
    Draft avoiding(List<Header> backups, Function<List<Header>, Draft> planning) {
        Inventory system = draft.system().inventory();
        Damage damage = system.recordedDamage().backups().get(draft.backup().label());
        Damage incomplete = damage == null ? draft.verdict().incomplete() : null;
        if (damage == null && incomplete == null && (goal.backup() != null || draft.badBlocks() == 0)) {
            return draft;
        }
        String fault = incomplete != null
                ? incomplete.why()
                : "backup " + draft.backup().label()
                        + (damage == null
                                ? " has " + Plural.of(draft.badBlocks(), "bad block")
                                : " is damaged (" + damage.why() + ")");
        List<Header> whole = system.recordedDamage().sound(backups);
        return toSameEnd(
                        whole.stream()
                                .filter(backup -> system.badBlocks(backup.label()) == 0)
                                .toList(),
                        planning)
                .or(() -> damage == null && incomplete == null ? Optional.empty() : toSameEnd(whole, planning))
                .map(other -> other.noting(fault + ": an earlier backup is used, and more WAL is replayed ("
                        + (Math.max(
                                        0,
                                        draft.backup()
                                                .redo()
                                                .distanceFrom(other.backup().redo()))
                                >> 20) + " MiB more)"))
                .orElseGet(
                        () -> damage == null
                                ? draft
                                : draft.noting(
                                        fault
                                                + ": the restore fails if it needs the damaged part; `tidemark verify --repair` may help"));
    }

    private Optional<Draft> toSameEnd(List<Header> backups, Function<List<Header>, Draft> planning) {
        if (backups.isEmpty() || goal.target().kind() == RecoveryTarget.Kind.IMMEDIATE) {
            return Optional.empty();
        }
        try {
            Draft found = planning.apply(backups);
            if (found.verdict().incomplete() != null) {
                return toSameEnd(
                        backups.stream()
                                .filter(one -> !one.equals(found.backup()))
                                .toList(),
                        planning);
            }
            return Optional.of(found)
                    .filter(other -> other.path().equals(draft.path())
                            && other.end().equals(draft.end())
                            && other.until().equals(draft.until())
                            && other.damagedWal().isEmpty()
                            && !new ReplayedSettings(other)
                                    .endsBefore(draft.backup().redo()));
        } catch (TidemarkException | BranchUndecided noOtherWay) {
            return Optional.empty();
        }
    }

    /**
     * Fails with {@link IntegrityFailed} if the backup lacks a part of its cluster, and the user has not allowed that.
     */
    public void requireWholeCluster(OwnCommand command) {
        ClusterVerdicts.Verdict verdict = draft.verdict();
        Damage incomplete = verdict.incomplete();
        if (goal.incomplete() == RecoveryGoal.Incomplete.ALLOWED) {
            return;
        }
        if (verdict.failure() != null) {
            throw verdict.failure();
        }
        if (incomplete != null) {
            throw new IntegrityFailed(
                    incomplete.why() + ", so it is restored only with " + ALLOW,
                    "`tidemark info` shows whether an earlier backup or another repository can take its place. To get the files that this backup has: "
                            + command.offer(List.of(new OwnCommand.Option(ALLOW, null))));
        }
    }

    /**
     * Fails with {@link IntegrityFailed} if recovery would meet WAL that is still damaged.
     *
     * @param others the drafts of all repositories that recovery asks for WAL
     */
    public void requireSoundWal(List<Draft> others) {
        for (Damage damage : draft.damagedWal()) {
            WalSegmentName segment = requireNonNull(damage.object().walSegment());
            if (damage.kind() == Damage.Kind.BAD_RECORD || damage.kind() == Damage.Kind.BROKEN_CHAIN) {
                requireRecords(segment);
            } else if (others.stream()
                    .allMatch(
                            other -> other.system().inventory().recordedDamage().blocks(segment))) {
                requireReadable(segment);
            }
        }
    }

    private void requireReadable(WalSegmentName segment) {
        try {
            awaitDone(Buffers.drained(draft.log().stored().content(segment, draft.segmentSize()))
                    .onErrorComplete(ObjectMissing.class));
        } catch (RuntimeException corrupt) {
            if (!Unreadable.isDamaged(corrupt)) {
                throw corrupt;
            }
            throw new CorruptSegment(segment, corrupt).refusal(draft.log(), draft.backup());
        }
    }

    /** Reads the segment with its neighbours, as recovery will. */
    private void requireRecords(WalSegmentName segment) {
        WalSegmentSize size = draft.segmentSize();
        List<WalSegmentName> near = Stream.of(-1L, 0L, 1L)
                .map(step -> draft.path().segmentAt(segment.start(size).plus(step * size.bytes()), size))
                .filter(one -> one.end(size).isAfter(draft.backup().redo())
                        && one.start(size).isBefore(draft.replayEnd()))
                .toList();
        WalReader reader = new WalReader(near.get(0), draft.path().history(), 0, record -> {});
        awaitDone(Buffers.each(
                        Flux.fromIterable(near)
                                .transform(inTurn(one -> draft.log().stored().content(one, size), 1)),
                        buffer -> reader.feed(buffer.nioBuffer()))
                .onErrorComplete(Unreadable::isDamagedOrWithoutKey));
        reader.end()
                .map(end -> end.recordsEnd().isValid() ? end.recordsEnd() : end.at())
                .filter(end -> end.isBefore(draft.replayEnd())
                        && !end.isBefore(draft.backup().redo()))
                .ifPresent(end -> new DamagedRecord(draft, end).requireTarget(goal));
    }
}
