package io.tidemark.pipeline.maintenance.verify;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;
import static java.util.Objects.requireNonNull;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.repository.catalog.CopyReceipt;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.SealedCopy;
import io.tidemark.pipeline.repository.catalog.damage.Damage;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.StreamPiece;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.BackupKind;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.segments.StreamedSegments;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.catalog.view.WalView;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.StoreException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Takes damaged objects from other repositories of the cluster. Nothing is overwritten: a missing object gets its own name again, and
 * a corrupt one gets a second object beside it. The caller verifies the result.
 */
final class Healing {
    private final Repository target;
    private final List<Repository> sources;
    private final List<String> repaired = new ArrayList<>();

    /** Why an object was not repaired. Each object is tried once. */
    private final Map<CatalogName, String> failures = new LinkedHashMap<>();

    private final Set<CatalogName> tried = new HashSet<>();

    Healing(Repository target, List<Repository> sources) {
        this.target = target;
        this.sources = sources;
    }

    /** Returns whether anything was stored. */
    boolean heal(Inventory system, List<Damage> all) {
        int before = repaired.size();
        for (Damage damage : all) {
            if (!tried.add(damage.object())) {
                continue;
            }
            if (damage.kind() == Damage.Kind.BAD_RECORD || damage.kind() == Damage.Kind.BROKEN_CHAIN) {
                failures.put(damage.object(), "the server wrote it that way, so every repository has the same fault");
            } else if (damage.kind() == Damage.Kind.MISSING && damage.object() instanceof CatalogName.Segment) {
                WalSegmentSize size = sizeOf(system);
                damage.wal().stream()
                        .flatMap(span ->
                                size == null ? Stream.of(span.first()) : span.names(size, LogSpan.Order.OLDEST_FIRST))
                        .filter(segment -> !system.segments().contains(segment))
                        .forEach(segment -> heal(system, new CatalogName.Segment(system.system(), segment)));
            } else {
                heal(system, damage.object());
            }
        }
        return repaired.size() > before;
    }

    static @Nullable WalSegmentSize sizeOf(Inventory system) {
        return system.keptBackups().stream()
                .findFirst()
                .map(backup -> backup.cluster().segmentSize())
                .orElseGet(system::segmentSize);
    }

    private void heal(Inventory system, CatalogName object) {
        List<String> reasons = new ArrayList<>();
        for (Repository source : sources) {
            try {
                if (object instanceof CatalogName.Segment segment && healStreamed(system, segment.segment(), source)) {
                    return;
                }
                ObjectName name = formIn(source, system.system(), object);
                requireSameFile(source, system.system(), object, name);
                CopyReceipt receipt = await(SealedCopy.sealedAnew(source.objects(), target.objects(), name));
                if (receipt instanceof CopyReceipt.Copied) {
                    repaired.add(name + " from repository \"" + source.name() + "\"");
                    return;
                }
                reasons.add(
                        receipt instanceof CopyReceipt.Conflict conflict
                                ? conflict.why()
                                : "repository \"" + source.name() + "\" has the same content");
            } catch (StoreException | TidemarkException failure) {
                reasons.add("from repository \"" + source.name() + "\": " + SystemWords.of(failure));
            }
        }
        failures.put(object, String.join("; ", reasons));
    }

    /** Brings the pieces of a segment that the source has not archived either. Returns whether any was missing or corrupt here. */
    private boolean healStreamed(Inventory system, WalSegmentName segment, Repository source) {
        WalSegmentSize size = sizeOf(system);
        StreamedSegments theirs = new StreamedSegments(source.objects(), system.system());
        if (size == null || system.normalSegments().contains(segment) || await(theirs.isArchived(segment))) {
            return false;
        }
        int before = repaired.size();
        for (StreamPiece piece : await(theirs.cover(segment, size)).pieces()) {
            if (await(SealedCopy.sealedAnew(source.objects(), target.objects(), piece.objectName()))
                    instanceof CopyReceipt.Copied) {
                repaired.add(piece.objectName() + " from repository \"" + source.name() + "\"");
            }
        }
        return repaired.size() > before;
    }

    /** The source may have a segment in another form: decrypted, or still under pg_tde's encryption. */
    private static ObjectName formIn(Repository source, SystemIdentifier system, CatalogName object) {
        WalSegmentName segment = object instanceof CatalogName.Rival || object instanceof CatalogName.Partial
                ? null
                : object.walSegment();
        return segment == null
                ? object.objectName()
                : await(WalView.archived(source.objects(), system).find(segment))
                        .name()
                        .original()
                        .objectName();
    }

    /** Two repositories may have different files under one name: WAL of two branches, or a backup that one of them has given up. */
    private void requireSameFile(Repository source, SystemIdentifier system, CatalogName object, ObjectName name) {
        Facts theirs = await(source.objects().facts(name));
        Facts ours = awaitOptional(target.objects().facts(name).onErrorComplete(Unreadable::isDamagedOrMissing))
                .orElse(null);
        boolean isWal = object.walSegment() != null || object instanceof CatalogName.History;
        if (ours != null
                ? !ours.digest().equals(theirs.digest())
                : theirs.text("backup").equals(Optional.of(BackupKind.ABANDONED.toString()))) {
            throw new IntegrityFailed("it has another file under this name");
        }
        if (ours == null
                && isWal
                && Stream.of(source, target).anyMatch(repository -> hasRivals(repository, system, object))) {
            throw new RefusedForSafety(
                    "this timeline was written twice, so the file there may belong to the other branch");
        }
    }

    private static boolean hasRivals(Repository repository, SystemIdentifier system, CatalogName object) {
        TimelineId timeline = object instanceof CatalogName.History history
                ? history.timeline()
                : requireNonNull(object.walSegment()).timeline();
        return await(repository
                .objects()
                .names(ObjectNames.rivalPrefix(system) + timeline + "/")
                .any(name -> !name.value().contains(".backup.")));
    }

    List<String> repaired() {
        return List.copyOf(repaired);
    }

    List<String> failures() {
        return failures.entrySet().stream()
                .map(failure -> failure.getKey().objectName() + ": " + failure.getValue())
                .toList();
    }
}
