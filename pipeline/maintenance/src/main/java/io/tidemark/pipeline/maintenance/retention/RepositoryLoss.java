package io.tidemark.pipeline.maintenance.retention;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.event.HostTime;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.damage.KnownDamage;
import io.tidemark.pipeline.repository.catalog.expiry.RemovalMarks;
import io.tidemark.pipeline.repository.catalog.holdings.BackupClosure;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.recovery.RecoveryModel;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.catalog.timeline.TimelinePath;
import io.tidemark.pipeline.repository.catalog.view.WalView;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Something that only one repository has, and that would be lost with it. {@link #without} asks the {@link RecoveryModel} of each repository
 * which moments it restores, as {@link RetentionProof} does for an expiry.
 *
 * @param what words that follow "only this repository has"
 */
public record RepositoryLoss(Kind kind, String what) {
    public enum Kind {
        /** The other repositories have never got it, or have it damaged. */
        MISSING,
        /** The retention rules of another repository have removed it there. */
        EXPIRED,
        /** It cannot be restored or copied as it is, but somebody may still repair it. */
        DAMAGED,
        /** An instant recovery still reads it, and has no claim in another repository. */
        CLAIMED
    }

    /** The positions from the end of a backup to the first gap after it. */
    private record Moments(Header backup, Lsn from, Lsn to) {}

    /** The repository that goes is read first, so that WAL which arrives meanwhile is no loss. Blocks, and fails with the stores' errors. */
    public static List<RepositoryLoss> without(Repository going, List<Repository> staying) {
        Set<RepositoryLoss> losses = new LinkedHashSet<>();
        for (Inventory system : Inventory.all(going)) {
            List<Inventory> others = staying.stream()
                    .map(one -> new Inventory(one, system.system()))
                    .toList();
            List<Header> backups = whole(going, system);
            if (!backups.isEmpty()) {
                WalSegmentSize size = backups.get(0).cluster().segmentSize();
                RecoveryModel model = model(system, backups, size);
                List<RecoveryModel> models = IntStream.range(0, staying.size())
                        .mapToObj(i -> model(others.get(i), whole(staying.get(i), others.get(i)), size))
                        .toList();
                model.timelines()
                        .newestFirst()
                        .forEach(timeline -> losses.addAll(along(model.pathTo(timeline), model, models, others)));
            }
            losses.addAll(besideTheModel(system, backups, others));
        }
        return List.copyOf(losses);
    }

    /** Returns the kept backups that have all their packs and key files, and that hold a whole cluster. */
    private static List<Header> whole(Repository repository, Inventory system) {
        Set<BackupLabel> broken = BackupClosure.suspects(repository, system).stream()
                .filter(backup ->
                        !new BackupClosure(repository, system, backup).missing().isEmpty())
                .map(RootInfo.Backup::label)
                .collect(Collectors.toSet());
        return system.keptBackups().stream()
                .filter(backup -> !broken.contains(backup.label())
                        && system.whole().of(backup).incomplete() == null)
                .toList();
    }

    /** WAL that only waits for the end of its grace period counts as gone. */
    private static RecoveryModel model(Inventory system, List<Header> backups, WalSegmentSize size) {
        List<LogSpan> expiring = system.expiredWal().ranges().stream()
                .filter(range -> !range.isRemoved())
                .map(range -> new LogSpan(range.first(), range.last()))
                .toList();
        return new WalView(system)
                .model(size, backups)
                .without(system.damage())
                .without(new KnownDamage(List.of(), Map.of(), expiring));
    }

    private static Stream<Moments> moments(RecoveryModel model, TimelinePath path) {
        return model.pathTo(path.timeline()).equals(path)
                ? model.candidates(path).stream()
                        .filter(backup -> model.restores(backup, path))
                        .map(backup -> new Moments(
                                backup,
                                backup.stop().lsn(),
                                Collections.max(List.of(backup.stop().lsn(), model.end(backup, path)))))
                : Stream.empty();
    }

    private static List<RepositoryLoss> along(
            TimelinePath path, RecoveryModel going, List<RecoveryModel> staying, List<Inventory> others) {
        List<Moments> kept =
                staying.stream().flatMap(model -> moments(model, path)).toList();
        List<RepositoryLoss> losses = new ArrayList<>();
        for (Moments own : moments(going, path).toList()) {
            Header backup = own.backup();
            if (kept.stream()
                    .noneMatch(
                            one -> !one.from().isAfter(own.from()) && !one.to().isBefore(own.from()))) {
                losses.add(new RepositoryLoss(
                        ofBackup(backup.label(), others),
                        "the moments from " + HostTime.seconds(backup.stop().time()) + " on (backup " + backup.label()
                                + ")"));
            }
            kept.stream()
                    .map(Moments::to)
                    .distinct()
                    .filter(end -> !end.isBefore(own.from())
                            && end.isBefore(own.to())
                            && kept.stream()
                                    .noneMatch(one ->
                                            !one.from().isAfter(end) && one.to().isAfter(end)))
                    .map(end -> path.segmentAt(end, going.timelines().size()))
                    .forEach(segment -> losses.add(ofWal(segment, others)));
        }
        return losses;
    }

    /** Finds what restores no moment today, and may still matter: what cannot be read, holds, conflicting WAL, and WAL after a gap. */
    private static List<RepositoryLoss> besideTheModel(Inventory system, List<Header> whole, List<Inventory> others) {
        List<RepositoryLoss> losses = new ArrayList<>();
        for (RootInfo.Backup backup : system.backups()) {
            List<RootInfo.Backup> copies = others.stream()
                    .flatMap(other -> other.backups().stream())
                    .filter(one -> one.isKept() && one.label().equals(backup.label()))
                    .toList();
            if (backup.claimed() && copies.stream().noneMatch(RootInfo.Backup::claimed)) {
                losses.add(new RepositoryLoss(
                        Kind.CLAIMED, "backup " + backup.label() + ", which an instant recovery still reads"));
            } else if (backup.isKept() && backup.held() && copies.stream().noneMatch(RootInfo.Backup::held)) {
                losses.add(
                        new RepositoryLoss(ofBackup(backup.label(), others), "the hold on backup " + backup.label()));
            } else if (copies.isEmpty()
                    && (backup.state() == RootInfo.State.UNREADABLE
                            || backup.isKept() && !whole.contains(backup.header()))) {
                losses.add(new RepositoryLoss(Kind.DAMAGED, "backup " + backup.label() + ", which is damaged"));
            }
        }
        WalSegmentName last = system.lastSegment();
        if (last != null
                && system.expiredWal().rangeOf(last) == null
                && others.stream().noneMatch(other -> other.segments().contains(last))) {
            losses.add(ofWal(last, others));
        }
        if (system.rivals() > 0 && others.stream().allMatch(other -> other.rivals() == 0)) {
            losses.add(new RepositoryLoss(Kind.MISSING, "conflicting WAL"));
        }
        return losses;
    }

    private static Kind ofBackup(BackupLabel label, List<Inventory> others) {
        return others.stream()
                        .anyMatch(other -> other.manifests().containsKey(label)
                                ? !other.unexpired().contains(label)
                                : !await(RemovalMarks.of(other.objects(), other.system())
                                        .exists(label)))
                ? Kind.EXPIRED
                : Kind.MISSING;
    }

    private static RepositoryLoss ofWal(WalSegmentName segment, List<Inventory> others) {
        return new RepositoryLoss(
                others.stream().anyMatch(other -> other.expiredWal().rangeOf(segment) != null)
                        ? Kind.EXPIRED
                        : Kind.MISSING,
                "the commits from WAL " + segment + " on");
    }
}
