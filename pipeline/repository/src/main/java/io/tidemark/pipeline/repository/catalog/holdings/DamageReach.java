package io.tidemark.pipeline.repository.catalog.holdings;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitEach;

import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.repository.catalog.damage.Damage;
import io.tidemark.pipeline.repository.catalog.damage.KnownDamage;
import io.tidemark.pipeline.repository.catalog.damage.NeededWal;
import io.tidemark.pipeline.repository.catalog.expiry.RemovalMarks;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestReader;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.sinks.ObjectName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/** Finds out which backups and which WAL the damage of one system concerns. It reads the beginning of each manifest. One use. */
final class DamageReach {
    private final SealedObjects objects;
    private final Inventory system;
    private final Map<ObjectName, Damage> damage = new LinkedHashMap<>();

    /** The backups that name each damaged object. */
    private final Map<ObjectName, SortedSet<BackupLabel>> users = new HashMap<>();

    private final List<Header> headers = new ArrayList<>();
    private final Set<BackupLabel> kept;

    private DamageReach(SealedObjects objects, Inventory system, Collection<Damage> all) {
        this.objects = objects;
        this.system = system;
        this.kept = Set.copyOf(system.unexpired());
        all.forEach(one -> damage.put(one.name(), one));
    }

    static KnownDamage of(SealedObjects objects, Inventory system, Collection<Damage> all) {
        return all.isEmpty() ? KnownDamage.NONE : new DamageReach(objects, system, all).find();
    }

    private KnownDamage find() {
        system.manifests().keySet().forEach(this::readHead);
        List<KnownDamage.Finding> findings = new ArrayList<>();
        Map<BackupLabel, Damage> backups = new HashMap<>();
        List<LogSpan> blocked = new ArrayList<>();
        for (Damage one : damage.values()) {
            SortedSet<BackupLabel> naming = users.getOrDefault(one.name(), Collections.emptySortedSet());
            List<LogSpan> stopped =
                    one.wal().stream().filter(span -> stopsReplay(one, span)).toList();
            SortedSet<BackupLabel> affected = new TreeSet<>(naming);
            one.spared().forEach(affected::remove);
            headers.stream()
                    .filter(backup -> stopped.stream().anyMatch(span -> NeededWal.isOwn(backup, span)))
                    .forEach(backup -> affected.add(backup.label()));
            if (one.object() instanceof CatalogName.Manifest manifest && isKept(manifest.label())) {
                affected.add(manifest.label());
            }
            affected.forEach(label -> backups.putIfAbsent(label, one));
            affected.removeIf(
                    label -> !kept.contains(label) && system.manifests().containsKey(label));
            if (!affected.isEmpty() || naming.stream().anyMatch(kept::contains) || isNeededWal(one)) {
                findings.add(new KnownDamage.Finding(one, List.copyOf(affected)));
                blocked.addAll(stopped);
            }
        }
        return new KnownDamage(findings, backups, blocked);
    }

    private void readHead(BackupLabel label) {
        ObjectName name = ObjectNames.manifest(system.system(), label);
        use(name, label);
        awaitEach(
                ManifestReader.head(objects.file(name), name.value()).onErrorComplete(Unreadable::isAboutOneObject),
                line -> {
                    if (line instanceof Header header) {
                        headers.add(header);
                    } else if (line instanceof ManifestLine.Pack pack) {
                        use(ObjectNames.pack(system.system(), pack.label(), pack.number()), label);
                    } else if (line instanceof ManifestLine.Capture capture) {
                        use(ObjectNames.capture(system.system(), capture.node(), capture.capture()), label);
                        use(ObjectNames.captureKeys(system.system(), capture.node(), capture.capture()), label);
                    }
                });
    }

    private void use(ObjectName object, BackupLabel label) {
        if (damage.containsKey(object)) {
            users.computeIfAbsent(object, first -> new TreeSet<>()).add(label);
        }
    }

    /** This also answers for a backup whose manifest is lost. */
    private boolean isKept(BackupLabel label) {
        return await(RemovalMarks.of(objects, system.system(), label)).phase() == RemovalMarks.Phase.KEPT;
    }

    /** A segment whose encryption was taken off needs no capture, and none of its other forms. */
    private boolean stopsReplay(Damage one, LogSpan span) {
        return switch (one.object().kind()) {
            case SEGMENT -> one.kind() != Damage.Kind.MISSING || !isBack(span);
            case AS_FOUND, CAPTURE, CAPTURE_KEYS ->
                system.normalSegments().count(span) < system.segments().count(span);
            default -> false;
        };
    }

    private boolean isBack(LogSpan span) {
        WalSegmentSize size = headers.isEmpty()
                ? system.segmentSize()
                : headers.get(0).cluster().segmentSize();
        return size != null
                && span.first().fits(size)
                && span.last().fits(size)
                && system.segments().count(span) == span.count(size);
    }

    private boolean isNeededWal(Damage one) {
        NeededWal needed = new NeededWal(
                headers.stream().filter(backup -> kept.contains(backup.label())).toList(), system.expiredWal());
        if (one.object() instanceof CatalogName.History history) {
            return needed.has(history.timeline());
        }
        if (one.object() instanceof CatalogName.Partial file) {
            // It blocks no segment here: another server's file may be sound, and the model reads them all.
            return needed.has(file.segment()) && system.lastPartials().contains(file);
        }
        boolean isSegment = one.object().walSegment() != null;
        return one.wal().stream().anyMatch(span -> needed.has(span.last()) && (!isSegment || stopsReplay(one, span)));
    }
}
