package io.tidemark.pipeline.backup.request;

import io.tidemark.crypto.keyset.PageDigests;
import io.tidemark.pipeline.backup.tde.SeenKeys;
import io.tidemark.pipeline.backup.tde.TdeAccess;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.event.Progress;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.keys.tde.Captures;
import io.tidemark.pipeline.keys.tde.KeyOpening;
import io.tidemark.pipeline.keys.tde.TdeSource;
import io.tidemark.pipeline.repository.catalog.CaptureMemory;
import io.tidemark.pipeline.repository.catalog.heads.SavedSettings;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.BackupKind;
import io.tidemark.pipeline.repository.stage.Compress;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * What every backup needs: repositories, settings, and the tools of the process.
 *
 * @param targets the repositories, at least one, all of the same cluster
 * @param wanted a full backup, or an incremental or an extra one if there is an earlier backup to build on
 * @param claim what this backup tells others, so that a cluster has only one backup at a time
 * @param pageDigests makes page digests under the cluster's keyset; called once a thread
 * @param tde gives access to the keys of a cluster that pg_tde encrypts
 * @param cpu runs compression and page digests, and measures time
 * @param files runs everything that blocks on files
 */
public record BackupParts(
        List<BackupTarget> targets,
        BackupKind wanted,
        Claim claim,
        Supplier<PageDigests> pageDigests,
        TdeAccess tde,
        BackupSettings settings,
        Clock clock,
        RandomGenerator random,
        Scheduler cpu,
        Scheduler files,
        EventLog events,
        Progress progress) {
    public BackupParts {
        targets = List.copyOf(targets);
    }

    /** What this backup does if another backup of the same cluster is running. */
    public enum Rivals {
        RESPECTED,
        IGNORED
    }

    /**
     * What a running backup tells other backups of the cluster.
     *
     * @param id the same for all backups that take the same lock on their host. If a backup finds an intent with its own id,
     *     the other process was killed, because the lock is free
     * @param slot which run of the schedule this backup is; null if a person started it
     * @param note what that person has written about it, for the manifest; empty for nothing
     * @param settings Tidemark's own, for the manifest
     */
    public record Claim(String id, @Nullable String slot, Rivals rivals, String note, SavedSettings settings) {}

    /** Returns the same parts for a full backup. */
    public BackupParts forFull() {
        return new BackupParts(
                targets,
                BackupKind.FULL,
                claim,
                pageDigests,
                tde,
                settings,
                clock,
                random,
                cpu,
                files,
                events,
                progress);
    }

    public BackupLabel newLabel() {
        return BackupLabel.of(clock.instant(), random.nextInt());
    }

    /** @param dataDirectory null if it is not on this machine */
    public SeenKeys keys(TdeSource source, @Nullable Path dataDirectory, Node node) {
        return new SeenKeys(source, new KeyOpening(tde.principals().apply(dataDirectory)), node);
    }

    /** Stores pg_tde's key files, as they were seen, in every repository of the backup. */
    public Mono<Void> storeKeyFiles(SeenKeys keys, SystemIdentifier system, Node node, TargetSet set) {
        Captures captures = new Captures(
                system, node, settings.tool(), new Compress(settings.level(), cpu), CaptureMemory.none(), clock);
        return keys.put(
                captures,
                (name, body) -> set.put(name.objectName(), body.get(), receipt -> {
                    Captures.requireThere("the repository", receipt);
                    return Mono.empty();
                }),
                tde.internalKeys());
    }

    /** Reports which of pg_tde's keys exist but cannot be opened. */
    public void reportClosedKeys(SeenKeys keys) {
        keys.closed()
                .forEach((file, why) -> events.report(
                        Event.of(BackupEvent.KEYS_CLOSED).with("file", file).with("why", SystemWords.of(why))));
        keys.damage().stream()
                .filter(damage -> !keys.closed().containsKey(damage.file()))
                .forEach(damage -> events.report(Event.of(BackupEvent.KEYS_CLOSED)
                        .with("file", damage.file())
                        .with("why", SystemWords.of(damage.why()))));
    }
}
