package io.tidemark.pipeline.maintenance.reencrypt;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;

import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.keys.tde.CaptureReader;
import io.tidemark.pipeline.keys.tde.CapturedKeys;
import io.tidemark.pipeline.keys.tde.Captures;
import io.tidemark.pipeline.keys.tde.InternalKeys;
import io.tidemark.pipeline.keys.tde.KeyOpening;
import io.tidemark.pipeline.keys.tde.OpenedFiles;
import io.tidemark.pipeline.keys.tde.PrincipalKeyUse;
import io.tidemark.pipeline.keys.tde.PrincipalKeys;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.search.keys.AuditedSystem;
import io.tidemark.pipeline.search.keys.KeyAudit;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Gives an export the internal keys that its source lacks, because the key server was away during the backup. The receiver of an export has no
 * principal key. Closing it wipes the keys. The methods block.
 */
final class ExportKeys implements AutoCloseable {
    private final Repository source;
    private final Access access;
    private final Map<CatalogName.Capture, InternalKeys> opened = new LinkedHashMap<>();

    /** @param principals null if the new configuration keeps no internal keys, or none may be asked for */
    record Access(@Nullable PrincipalKeys principals, Function<CatalogName.Capture, Captures> writer) {}

    ExportKeys(Repository source, Access access) {
        this.source = source;
        this.access = access;
    }

    /** Fails if a key that the backup needs is still not available. */
    void open(BackupLabel label, Predicate<CatalogName> wanted) {
        PrincipalKeys principals = access.principals();
        AuditedSystem system =
                awaitOptional(new KeyAudit().backup(source, label)).orElse(null);
        if (principals == null || system == null || system.backups().isEmpty()) {
            return;
        }
        AuditedSystem.Backup backup = system.backups().get(0);
        CaptureReader reader = new CaptureReader(source.objects(), system.system());
        for (AuditedSystem.Capture capture : system.captures()) {
            CatalogName.Capture name = new CatalogName.Capture(system.system(), capture.node(), capture.name());
            if (!wanted.test(name) || capture.problem() != null || capture.keepsKeys()) {
                continue;
            }
            try {
                opened.put(
                        name,
                        backup.captures().contains(capture.name())
                                ? ofFiles(await(reader.files(capture.node(), capture.name())), capture, principals)
                                : await(new CapturedKeys(reader, principals).of(capture.node(), capture.name())));
            } catch (KeysFailed away) {
                if (!Collections.disjoint(
                        unreadableWithout(system, backup), capture.principals().values())) {
                    throw new KeysFailed(
                            away.reason(),
                            "backup " + label + " is still encrypted by pg_tde, so its export would not restore alone: "
                                    + away.getMessage(),
                            "run this command again when that key is available, or export another backup",
                            away);
                }
            }
        }
    }

    private static InternalKeys ofFiles(TdeFiles files, AuditedSystem.Capture capture, PrincipalKeys principals) {
        OpenedFiles found = await(new KeyOpening(principals).open(files, TdeFiles.Scope.FULL));
        found.closed().forEach((file, why) -> {
            if (!capture.leftOver().contains(file)) {
                found.close();
                throw why;
            }
        });
        return found.keys();
    }

    void store(Repository target) {
        opened.forEach(
                (capture, keys) -> awaitDone(access.writer().apply(capture).putKeys(target, capture.capture(), keys)));
    }

    boolean replaces(CatalogName name) {
        return name instanceof CatalogName.CaptureKeys keys && opened.containsKey(keys.files());
    }

    /** Asks the export itself what it needs, as {@code keys audit} would. */
    static ReencryptionReport.Export of(Repository target, ManifestLine.Header header) {
        Optional<AuditedSystem> system = awaitOptional(new KeyAudit().backup(target, header.label()));
        system.flatMap(one -> one.doubts().stream().findFirst()).ifPresent(doubt -> {
            throw new IntegrityFailed("the export is not complete: " + doubt);
        });
        return new ReencryptionReport.Export(
                header.label(),
                header.cluster().postgres(),
                system.isPresent(),
                system.stream().allMatch(one -> one.backups().get(0).needs().isEmpty()),
                system.stream()
                        .flatMap(one -> unreadableWithout(one, one.backups().get(0)).stream())
                        .map(key -> key.provider() + ":" + key.key())
                        .distinct()
                        .toList());
    }

    /** Files that are stored decrypted can get new internal keys. */
    private static List<PrincipalKeyUse> unreadableWithout(AuditedSystem system, AuditedSystem.Backup backup) {
        return backup.asFound() != 0
                ? system.needed(backup)
                : system.wal().stream()
                        .flatMap(stretch -> stretch.keys().stream())
                        .toList();
    }

    @Override
    public void close() {
        opened.values().forEach(InternalKeys::close);
    }
}
