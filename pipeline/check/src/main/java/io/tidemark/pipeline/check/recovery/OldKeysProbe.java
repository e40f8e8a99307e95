package io.tidemark.pipeline.check.recovery;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.crypto.tde.keys.PrincipalKeyHeader;
import io.tidemark.pipeline.base.control.Await;
import io.tidemark.pipeline.base.event.HostTime;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.base.hint.ShownCommand;
import io.tidemark.pipeline.check.probe.Probe;
import io.tidemark.pipeline.check.probe.ProbeReport;
import io.tidemark.pipeline.check.store.CheckedRepository;
import io.tidemark.pipeline.keys.provider.FetchedKey;
import io.tidemark.pipeline.keys.tde.CaptureReader;
import io.tidemark.pipeline.keys.tde.PrincipalKeyUse;
import io.tidemark.pipeline.keys.tde.PrincipalKeys;
import io.tidemark.pipeline.keys.tde.TdeDirectory;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo;
import io.tidemark.pipeline.repository.catalog.layout.CaptureName;
import io.tidemark.pipeline.search.keys.AuditedSystem;
import io.tidemark.pipeline.search.keys.KeyAudit;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import reactor.core.publisher.Mono;

/**
 * Asks for the principal keys that the server no longer uses, but that a restore to an earlier moment needs. It finds nothing if there are none. The
 * keys are those of pg_tde's stored key files; {@code keys audit} also reads the WAL.
 */
public record OldKeysProbe(CheckedRepository checked, Path dataDirectory, PrincipalKeys principals) implements Probe {
    /** The key server of an old backup may be gone for good, which must not hold up the check. */
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private static final Set<KeysFailed.Reason> GONE =
            Set.of(KeysFailed.Reason.ABSENT, KeysFailed.Reason.LOST, KeysFailed.Reason.STATE, KeysFailed.Reason.WRONG);

    @Override
    public void examine(ProbeReport report) {
        // Other probes report a data directory or a repository that cannot be read.
        TdeFiles present = Probe.known(Mono.fromCallable(() -> TdeDirectory.read(dataDirectory, TdeFiles.Scope.WAL)))
                .filter(TdeFiles::hasKeys)
                .orElse(null);
        RootInfo info =
                present == null ? null : Probe.known(checked.inventory()).orElse(null);
        if (present == null || info == null) {
            return;
        }
        checked.examine(report, (weighing, repository) -> {
            boolean isComplete = Await.within(
                    PATIENCE,
                    () -> {
                        new KeyAudit()
                                .brief(repository, info.systems())
                                .forEach(system -> examine(
                                        weighing,
                                        system,
                                        new CaptureReader(repository.objects(), system.system()),
                                        present));
                        return true;
                    },
                    () -> false);
            if (!isComplete) {
                weighing.skip(checked + ": not all earlier principal keys were asked for within " + PATIENCE.toSeconds()
                        + " s");
            }
        });
    }

    private void examine(ProbeReport report, AuditedSystem system, CaptureReader captures, TdeFiles present) {
        Set<List<Object>> seen = new HashSet<>();
        for (AuditedSystem.Capture capture : sinceOldestBackup(system)) {
            capture.principals().forEach((file, use) -> {
                if (capture.leftOver().contains(file)
                        || !seen.add(List.of(use.provider(), use.key(), String.valueOf(use.check())))) {
                    return;
                }
                TdeFiles old = await(captures.files(capture.node(), capture.name()));
                PrincipalKeyHeader header = old.headers().get(file);
                PrincipalKeyHeader now = present.inUse().headers().get(file);
                if (header != null && (now == null || !now.info().equals(header.info()))) {
                    // A provider may have got another address or certificate since.
                    boolean stillExists = present.provider(header.info())
                            .filter(one -> one.name().equals(use.provider()))
                            .isPresent();
                    ask(
                            report,
                            use,
                            capture.written(),
                            Mono.defer(() -> principals.fetch(header, stillExists ? present : old)));
                }
            });
        }
    }

    /** Returns the newest first, so that a key is met at its last use. */
    private static List<AuditedSystem.Capture> sinceOldestBackup(AuditedSystem system) {
        Set<CaptureName> ofBackups = system.backups().stream()
                .flatMap(backup -> backup.captures().stream())
                .collect(Collectors.toSet());
        boolean beginsWithoutKeys =
                system.backups().stream().anyMatch(backup -> backup.captures().isEmpty());
        return system.captures().stream()
                .sorted(Comparator.comparing(AuditedSystem.Capture::written))
                .dropWhile(capture -> !beginsWithoutKeys && !ofBackups.contains(capture.name()))
                .filter(capture -> capture.problem() == null)
                .sorted(Comparator.comparing(AuditedSystem.Capture::written).reversed())
                .toList();
    }

    private void ask(ProbeReport report, PrincipalKeyUse use, Instant used, Mono<FetchedKey> fetching) {
        try {
            await(fetching).asPgTdeGetsIt().close();
        } catch (TidemarkException failure) {
            String key = checked + ": a restore to " + HostTime.seconds(used) + " needs principal key \"" + use.key()
                    + "\" of " + use.provider();
            if (failure instanceof KeysFailed why && GONE.contains(why.reason())) {
                report.warn(
                        key + ", which is gone: " + failure.getMessage(),
                        "bring the key back, or restore such moments with --principal-key. "
                                + ShownCommand.of("keys", "audit", use.provider() + ":" + use.key())
                                + " says whether rows are lost");
            } else {
                report.skip(key + ", which could not be asked for: " + failure.getMessage());
            }
        }
    }
}
