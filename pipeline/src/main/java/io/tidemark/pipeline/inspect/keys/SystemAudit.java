package io.tidemark.pipeline.inspect.keys;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.catalog.BackupLabel;
import io.tidemark.pipeline.catalog.CatalogName;
import io.tidemark.pipeline.catalog.ObjectNames;
import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.catalog.SystemIdentifier;
import io.tidemark.pipeline.catalog.manifest.ManifestReader;
import io.tidemark.pipeline.event.Progress;
import io.tidemark.pipeline.inspect.keys.AuditedSystem.Backup;
import io.tidemark.pipeline.inspect.keys.ManifestKeys.Depth;
import io.tidemark.pipeline.inspect.keys.WalReading.Extent;
import io.tidemark.pipeline.tde.CaptureReader;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.StoredObject;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Audits the manifests and the WAL of one system, whose captures have been read already. */
final class SystemAudit {
    /** Manifests of large clusters are long, and two at a time keep a processor busy. */
    private static final int MANIFESTS_AT_ONCE = 2;

    private final Repository repository;
    private final SystemIdentifier system;
    private final Captured captured;

    SystemAudit(Repository repository, SystemIdentifier system, Captured captured) {
        this.repository = repository;
        this.system = system;
        this.captured = captured;
    }

    /**
     * Audits all backups and all WAL.
     *
     * @param progress counts stored bytes of WAL
     */
    Mono<AuditedSystem> of(Depth depth, Extent extent, Progress progress) {
        return manifests()
                .flatMapSequential(name -> manifest(name, depth), MANIFESTS_AT_ONCE, 1)
                .collect(() -> new Findings(system, captured), Findings::add)
                .flatMap(findings -> wal(findings, segments(), extent, progress));
    }

    /** Audits only the names of WAL. For a system without captures, which should have no WAL that is stored as found. */
    Mono<AuditedSystem> ofWal() {
        return wal(new Findings(system, captured), segments(), Extent.AS_FOUND, Progress.silent());
    }

    /** Audits one backup and the WAL from its redo point to its end. Empty if there is no such backup. */
    Mono<AuditedSystem> of(BackupLabel label) {
        ObjectName name = ObjectNames.manifest(system, label);
        return repository
                .store()
                .stat(name)
                .flatMap(there -> manifest(name, Depth.FILES))
                .flatMap(found -> {
                    Findings findings = new Findings(system, captured);
                    findings.add(found);
                    Backup backup = found.backup();
                    return wal(
                            findings, backup == null ? Flux.empty() : segments(backup), Extent.ALL, Progress.silent());
                });
    }

    /** Returns the size of all stored WAL, for {@link Progress#expect}. */
    Mono<Long> storedBytes() {
        return segments().map(StoredObject::sizeBytes).reduce(0L, Long::sum);
    }

    private Mono<AuditedSystem> wal(Findings findings, Flux<StoredObject> segments, Extent extent, Progress progress) {
        return new WalReading(repository, captured, extent, progress)
                .findings(segments)
                .collect(() -> findings, Findings::add)
                .map(all -> all.result(extent));
    }

    private Flux<ObjectName> manifests() {
        return repository
                .store()
                .list(ObjectNames.backupPrefix(system))
                .map(StoredObject::name)
                .filter(name -> ObjectNames.parse(name)
                        .filter(CatalogName.Manifest.class::isInstance)
                        .isPresent());
    }

    private Flux<StoredObject> segments() {
        return repository.store().list(ObjectNames.walPrefix(system));
    }

    private Flux<StoredObject> segments(Backup backup) {
        WalSegmentName first = backup.first();
        WalSegmentName last = backup.last();
        if (first == null || last == null) {
            return Flux.empty();
        }
        String prefix = ObjectNames.walPrefix(system, backup.timeline());
        return repository
                .store()
                .list(prefix)
                // Names begin with the directory of 256 segments. They have the same order as the segments.
                .skipUntil(object -> segment(prefix, object).compareTo(first.toString()) >= 0)
                .takeWhile(object -> segment(prefix, object).compareTo(last.toString()) <= 0);
    }

    /** Returns the segment's name: the first 24 characters after the directory. */
    private static String segment(String prefix, StoredObject object) {
        String file = object.name().value().substring(prefix.length());
        int at = file.indexOf('/') + 1;
        return file.substring(at, Math.min(file.length(), at + 24));
    }

    /**
     * The result for one manifest.
     *
     * @param backup null if the manifest describes none, or cannot be read
     * @param doubt what could not be found out; null if everything is known
     */
    record ManifestFinding(
            @Nullable Backup backup, @Nullable String doubt) {}

    private Mono<ManifestFinding> manifest(ObjectName name, Depth depth) {
        return Mono.defer(() -> {
                    ManifestKeys keys = new ManifestKeys(captured, depth);
                    return ManifestReader.lines(repository.objects().file(name), name + " in " + repository)
                            .takeUntil(keys::isEnough)
                            .doOnNext(keys::add)
                            .then(Mono.fromSupplier(keys::toLookInto))
                            .flatMap(Mono::justOrEmpty)
                            .flatMap(newest -> new CaptureReader(repository.objects(), system)
                                    .files(newest.node(), newest.capture()))
                            .doOnNext(keys::findIn)
                            .then(Mono.fromSupplier(
                                    () -> new ManifestFinding(keys.result().orElse(null), keys.doubt())));
                })
                .onErrorResume(
                        KeyAudit::isDamage,
                        damage -> Mono.just(new ManifestFinding(null, KeyAudit.message(name, damage))));
    }
}
