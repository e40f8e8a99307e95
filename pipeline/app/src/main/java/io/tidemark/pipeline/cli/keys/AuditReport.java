package io.tidemark.pipeline.cli.keys;

import io.tidemark.crypto.keyset.CheckValue;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.base.hint.Message;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.keys.tde.PrincipalKeyUse;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.CaptureName;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.json.Json;
import io.tidemark.pipeline.search.keys.AuditedRepository;
import io.tidemark.pipeline.search.keys.AuditedSystem;
import io.tidemark.pipeline.search.keys.DestroyedKeyEffects;
import io.tidemark.pipeline.search.keys.KeyHistory;
import io.tidemark.pipeline.search.keys.KeyName;
import io.tidemark.pipeline.search.keys.LoggedChange;
import io.tidemark.pipeline.workflow.keys.KeyNeed;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The JSON of {@code keys audit} for one repository. {@code info} shows some of its parts, too. */
public record AuditReport(
        String repository,
        String location,
        @Json.Inline @Nullable Failed failed,
        List<OfSystem> systems,
        @Json.IfPresent @Nullable KeyHistory history,
        @Json.IfPresent @Nullable List<KeyNeed> objections) {
    record Failed(@Message String error, int exitCode) {}

    static AuditReport of(AuditedRepository audited, @Nullable KeyName name, List<KeyNeed> needs) {
        Throwable failure = audited.failure();
        return new AuditReport(
                audited.repository().name(),
                audited.location(),
                failure == null
                        ? null
                        : new Failed(
                                String.valueOf(failure.getMessage()),
                                ExitCode.of(failure).number()),
                all(audited.systems(), system -> OfSystem.of(system, name, needs)),
                audited.history(),
                name == null ? null : needs);
    }

    record OfSystem(
            SystemIdentifier system,
            boolean needsPrincipalKeys,
            List<OfCapture> captures,
            List<Labelled> backups,
            List<OfWal> wal,
            List<OfChange> keyChanges,
            @Message List<String> notKnown,
            @Json.IfPresent @Nullable Destroying destroying) {
        static OfSystem of(AuditedSystem system, @Nullable KeyName name, List<KeyNeed> needs) {
            return new OfSystem(
                    system.system(),
                    system.needsPrincipalKeys(),
                    all(system.captures(), OfCapture::of),
                    all(system.backups(), backup -> new Labelled(OfBackup.of(system, backup), backup.label())),
                    all(system.wal(), OfWal::of),
                    all(system.changes(), OfChange::of),
                    system.doubts(),
                    name == null ? null : Destroying.of(DestroyedKeyEffects.of(system, name), name, needs));
        }
    }

    /** A principal key of pg_tde. */
    public record OfKey(
            String provider,
            String type,
            String key,
            @Json.IfPresent @Nullable String id,
            @Json.IfPresent @Nullable String check) {
        static OfKey of(PrincipalKeyUse one) {
            CheckValue check = one.check();
            return new OfKey(one.provider(), one.type(), one.key(), one.id(), check == null ? null : check.hex());
        }
    }

    record OfCapture(
            String node,
            String capture,
            Instant written,
            boolean opens,
            boolean internalKeysKept,
            Map<String, OfKey> principal,
            List<String> leftOver,
            @Json.IfPresent @Message @Nullable String problem) {
        static OfCapture of(AuditedSystem.Capture one) {
            Map<String, OfKey> principal = new TreeMap<>();
            one.principals().forEach((file, key) -> principal.put(file, OfKey.of(key)));
            return new OfCapture(
                    one.node().name(),
                    one.name().value(),
                    one.written(),
                    one.problem() == null,
                    one.keepsKeys(),
                    principal,
                    one.leftOver().stream().sorted().toList(),
                    one.problem());
        }
    }

    record Labelled(@Json.Inline OfBackup keys, BackupLabel label) {}

    /** @param files null if the files of the backup were not read */
    public record OfBackup(
            List<OfKey> needs,
            List<OfKey> principalKeys,
            List<String> captures,
            @Json.Inline @Nullable OfFiles files) {
        public static OfBackup of(AuditedSystem system, AuditedSystem.Backup backup) {
            return new OfBackup(
                    all(system.needed(backup), OfKey::of),
                    all(backup.principals(), OfKey::of),
                    all(backup.captures(), CaptureName::value),
                    backup.opened() < 0
                            ? null
                            : new OfFiles(backup.opened(), backup.asFound(), all(system.during(backup), OfChange::of)));
        }
    }

    record OfFiles(long openedFiles, long asFoundFiles, List<OfChange> keyChanges) {}

    /** One stretch of WAL. */
    public record OfWal(
            TimelineId timeline,
            WalSegmentName first,
            WalSegmentName last,
            long segments,
            Instant from,
            Instant to,
            boolean asFound,
            AuditedSystem.Reading opensBy,
            List<OfKey> needsOneOf) {
        public static OfWal of(AuditedSystem.Stretch one) {
            return new OfWal(
                    one.first().timeline(),
                    one.first(),
                    one.last(),
                    one.segments(),
                    one.from(),
                    one.to(),
                    one.isAsFound(),
                    one.reading(),
                    all(one.keys(), OfKey::of));
        }
    }

    record OfChange(
            TimelineId timeline,
            Lsn lsn,
            String what,
            long database,
            @Json.IfPresent @Nullable OfKey principalKey,
            Instant archived) {
        static OfChange of(LoggedChange one) {
            return new OfChange(
                    one.timeline(),
                    one.lsn(),
                    one.change().what().toString(),
                    one.change().database(),
                    one.named().map(OfKey::of).orElse(null),
                    one.archived());
        }

        static @Nullable OfChange ifAny(@Nullable LoggedChange one) {
            return one == null ? null : of(one);
        }
    }

    record Destroying(
            String key,
            boolean known,
            boolean safe,
            List<OfKey> principalKeys,
            List<BackupLabel> backups,
            List<BackupLabel> unreadableBackups,
            List<OfWal> wal,
            List<InUse> inUse,
            List<InUse> leftOver,
            List<OfRestore> restoresWithOtherKeyOnly,
            @Json.IfPresent @Nullable OfChange standbysNeedUntil) {
        static Destroying of(DestroyedKeyEffects one, KeyName name, List<KeyNeed> needs) {
            return new Destroying(
                    name.text(),
                    one.isKnown(),
                    one.isSafe() && needs.isEmpty(),
                    all(one.keys(), OfKey::of),
                    all(one.backups(), AuditedSystem.Backup::label),
                    one.backups().stream()
                            .filter(one::loses)
                            .map(AuditedSystem.Backup::label)
                            .toList(),
                    all(one.wal(), OfWal::of),
                    all(one.servers(), InUse::of),
                    all(one.leftOver(), InUse::of),
                    all(one.restores(), restore -> new OfRestore(restore.backup(), OfChange.ifAny(restore.from()))),
                    OfChange.ifAny(one.lastChange()));
        }
    }

    record InUse(String node, List<String> files, Instant seen) {
        static InUse of(DestroyedKeyEffects.Server server) {
            return new InUse(server.node().name(), server.files(), server.seen());
        }
    }

    record OfRestore(
            BackupLabel backup, @Json.IfPresent @Nullable OfChange from) {}

    private static <T, R> List<R> all(List<T> values, Function<T, R> shown) {
        return values.stream().map(shown).toList();
    }
}
