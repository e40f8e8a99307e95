package io.tidemark.pipeline.check.recovery;

import static io.tidemark.pipeline.base.control.Await.awaitOptional;
import static io.tidemark.sinks.SideBySide.sideBySideInOrder;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.config.Advice;
import io.tidemark.pipeline.base.control.Await;
import io.tidemark.pipeline.base.failure.NotInThisVersion;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Probe;
import io.tidemark.pipeline.check.probe.ProbeReport;
import io.tidemark.pipeline.check.store.CheckedRepository;
import io.tidemark.pipeline.keys.tde.TdeDirectory;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.keys.tde.replay.KeyChanges;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.segments.StoredSegments;
import io.tidemark.pipeline.repository.catalog.view.WalView;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Warns if pg_tde writes key files or WAL records that this version does not know. It finds nothing otherwise, whatever pg_tde's version is. */
public record TdeFormatProbe(CheckedRepository checked, Path dataDirectory) implements Probe {
    /** Each segment costs a request. archive-push warns of such a record in every segment. */
    private static final int NEWEST_SEGMENTS = 16;

    @Override
    public void examine(ProbeReport report) {
        // Other probes report a data directory or a repository that cannot be read.
        Probe.known(Mono.fromCallable(() -> TdeDirectory.read(dataDirectory, TdeFiles.Scope.WAL)))
                .filter(TdeFiles::hasKeys)
                .flatMap(files -> unknownFile(files).or(this::unknownRecord))
                .ifPresent(what -> report.add(Finding.warning(
                        Advice.UNTESTED_VERSION,
                        report.probe(),
                        "this version of Tidemark does not know all that pg_tde writes: " + what,
                        "update Tidemark; until then, `tidemark rehearse` shows whether backups restore")));
    }

    private static Optional<String> unknownFile(TdeFiles files) {
        List<TidemarkException> faults = new ArrayList<>(files.unreadable().values());
        try {
            var unused = files.version();
        } catch (TidemarkException fault) {
            faults.add(fault);
        }
        return faults.stream()
                .filter(NotInThisVersion.class::isInstance)
                .findFirst()
                .map(Finding::text);
    }

    private Optional<String> unknownRecord() {
        return Probe.known(checked.inventory()
                .flatMap(info -> Mono.usingWhen(
                        checked.opening(),
                        repository -> Await.sequential(() -> info.systems().stream()
                                        .flatMap(system -> unknownRecord(system.through(repository.objects())).stream())
                                        .findFirst())
                                .flatMap(Mono::justOrEmpty),
                        repository -> Mono.fromRunnable(repository::close))));
    }

    private static Optional<String> unknownRecord(Inventory system) {
        WalSegmentName last = system.lastSegment();
        WalSegmentSize size = system.segmentSize();
        if (last == null || size == null) {
            return Optional.empty();
        }
        StoredSegments stored = WalView.archived(system.objects(), system.system());
        List<WalSegmentName> newest = Stream.iterate(last, system.segments()::contains, one -> one.previous(size))
                .limit(NEWEST_SEGMENTS)
                .toList();
        return awaitOptional(Flux.fromIterable(newest)
                .transform(sideBySideInOrder(segment -> stored.find(segment).onErrorComplete(), NEWEST_SEGMENTS))
                .flatMapIterable(form -> KeyChanges.of(form.facts()).flatMap(KeyChanges::firstUnknown).stream()
                        .toList())
                .map(lsn -> "the WAL record at " + lsn)
                .next());
    }
}
