package io.tidemark.pipeline.restore.plan;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.restore.request.Note.Kind.SERVER;

import io.tidemark.crypto.tde.keys.InternalKey;
import io.tidemark.pipeline.base.event.Progress;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.ClaimName;
import io.tidemark.pipeline.repository.catalog.manifest.BackupKind;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.StoredFile;
import io.tidemark.pipeline.restore.config.ConfigurationPlan;
import io.tidemark.pipeline.restore.draft.Draft;
import io.tidemark.pipeline.restore.files.DirectoryState;
import io.tidemark.pipeline.restore.files.ManifestSurvey;
import io.tidemark.pipeline.restore.files.Places;
import io.tidemark.pipeline.restore.files.RestoredPaths;
import io.tidemark.pipeline.restore.holes.Holes;
import io.tidemark.pipeline.restore.replace.ReplacedCluster;
import io.tidemark.pipeline.restore.request.Destination;
import io.tidemark.pipeline.restore.request.InstantRecovery;
import io.tidemark.pipeline.restore.request.Note;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.restore.request.RestoreSource;
import io.tidemark.pipeline.restore.request.ServerSetting;
import io.tidemark.pipeline.restore.settings.AutoConf;
import io.tidemark.pipeline.restore.settings.EncryptionSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.scheduler.Scheduler;

/**
 * What a restore will do. {@code Restore.plan} has found every pack and every WAL segment on the way to the target by name, has looked
 * at every directory, and found that the restore is possible. What is in packs and segments is checked when they are read. The plan is printed, and then {@code Restore.run} carries it out as
 * it is.
 *
 * @param draft the first half of the plan: backup, timelines and WAL
 * @param survey what the manifest of the backup says
 * @param places the directories that the files go to
 * @param start how the restore treats what is in the data directory
 * @param repositories the names of the repositories that {@code restore_command} will ask for WAL
 * @param settings what the restore writes into {@code postgresql.auto.conf}
 * @param notes what the user should know before the restore begins
 * @param keys null for a cluster that pg_tde does not encrypt
 * @param databases which databases come back without their data
 * @param holes which files of the other databases come back without their content; only a scratch copy has any
 * @param old what becomes of the cluster that the restore replaces
 */
public record RestorePlan(
        RestoreRequest request,
        Draft draft,
        ManifestSurvey survey,
        Places places,
        DirectoryState start,
        List<String> repositories,
        List<ServerSetting> settings,
        List<Note> notes,
        @Nullable PlannedKeys keys,
        DatabaseChoice databases,
        Holes holes,
        ReplacedCluster old,
        ConfigurationPlan config) {
    private static final long STORED_BYTES_OF_STEP = 512 << 10;

    public RestorePlan {
        repositories = List.copyOf(repositories);
        settings = List.copyOf(settings);
        notes = List.copyOf(notes);
    }

    /** Returns the same plan, with these notes before the others. */
    public RestorePlan withNotes(List<String> first) {
        List<Note> all =
                Stream.concat(SERVER.of(first).stream(), notes.stream()).toList();
        return new RestorePlan(
                request,
                draft,
                survey,
                places,
                start,
                repositories,
                settings,
                all,
                keys,
                databases,
                holes,
                old,
                config);
    }

    /** Refuses a target at which a database was being dropped. At the end of the WAL, the origin itself has the invalid database, and the plan only notes it. */
    public void requireValidDatabases() {
        if (request.goal().target().kind() != RecoveryTarget.Kind.LATEST) {
            draft.stop().requireValidDatabases();
        }
    }

    /** Returns the same plan with other holes. */
    public RestorePlan with(Holes other) {
        return new RestorePlan(
                request,
                draft,
                survey,
                places,
                start,
                repositories,
                settings,
                notes,
                keys,
                databases,
                other,
                old,
                config);
    }

    /** Returns whether a file of the backup comes back with only zeros. */
    public boolean isLeftOut(StoredFile file) {
        return holes.has(file) || databases.isLeftOut(file.path());
    }

    /** Returns whether a file of the backup gets its pages only after the server has started. */
    public boolean isDeferred(StoredFile file) {
        InstantRecovery instant = request.destination().instant();
        return instant != null && instant.defers(file, draft.backup().cluster().blockSize()) && !isLeftOut(file);
    }

    /**
     * Returns the cipher for which the restored server will make keys. pg_tde warns of a principal key of another length. This
     * may read the configuration in the backup.
     */
    public InternalKey.Cipher serverCipher(Scheduler cpu) {
        String value = settings.stream()
                .filter(setting -> setting.name().equals(EncryptionSettings.CIPHER))
                .map(ServerSetting::value)
                .findFirst()
                .or(() -> AutoConf.line(EncryptionSettings.CIPHER, await(new SmallFiles(this, cpu).configuration()))
                        .map(AutoConf::value))
                .orElse("");
        return value.equalsIgnoreCase(InternalKey.Cipher.AES_256.toString())
                ? InternalKey.Cipher.AES_256
                : InternalKey.Cipher.AES_128;
    }

    /** The repository that the backup is read from. */
    public RestoreSource source() {
        return draft.source();
    }

    /** Returns the {@code postgresql.conf} that the restore writes outside of the data directory. */
    public Optional<Path> configurationElsewhere() {
        return Optional.ofNullable(config.settingsFile()).filter(file -> !file.startsWith(places.root()));
    }

    public BackupLabel backup() {
        return draft.backup().label();
    }

    /** The claim of an instant recovery on this backup. */
    public ClaimName claim(InstantRecovery instant) {
        return new ClaimName(draft.backup().cluster().systemIdentifier(), backup(), instant.id(), ClaimName.Part.CLAIM);
    }

    /** The new data directory, with all links resolved. */
    public Path directory() {
        return places.root();
    }

    /** The size of all files together, for the {@link Progress}. */
    public long bytes() {
        return survey.bytes();
    }

    /** The size of the files without those that are left out. */
    public long bytesOnDisk() {
        // The holes may have been measured in the backup of a repository that has failed since.
        return Math.max(0, survey.bytesOnDisk(databases.leftOut().keySet()) - holes.bytes());
    }

    /** How much WAL recovery replays, at most. */
    public long walBytes() {
        return draft.replayedBytes();
    }

    /** Returns whether the restored directory has a {@code postgresql.conf}. Every copy gets one. */
    public boolean hasConfiguration() {
        return !config.present().hasMoved()
                && (config.settingsFile() != null
                        || request.destination().lineage() == Destination.Lineage.COPY
                        || survey.configurationNames().contains(RestoredPaths.CONF)
                        || old.files().has(RestoredPaths.CONF));
    }

    public long files() {
        return survey.files();
    }

    /**
     * Returns after how many stored bytes the {@link Progress} counts one more step. Chunks that compress badly take longer, so
     * they count more. If only a part of the chunks is read, their number is not known before, and each chunk counts as one
     * step.
     */
    public long storedBytesOfStep() {
        boolean all = draft.backup().backup() == BackupKind.FULL
                && start != DirectoryState.STOPPED_CLUSTER
                && databases.leftOut().isEmpty()
                && holes.isEmpty()
                && request.destination().instant() == null;
        return all ? STORED_BYTES_OF_STEP : Long.MAX_VALUE;
    }

    /**
     * The number of steps for the {@link Progress}: one for each small file and for each chunk of a large one, and more for
     * large chunks.
     */
    public long steps() {
        return survey.steps() + storedBytes() / storedBytesOfStep();
    }

    /** The size of the plan's packs in the repository. The restore fetches at most so many bytes for the files. */
    public long storedBytes() {
        return survey.packs().values().stream()
                .mapToLong(pack -> pack.objectLength())
                .sum();
    }

    /** Whether the user asked for the latest point, and the plan has set the branch point as the recovery target. */
    public boolean hasTargetAtBranchPoint() {
        return request.goal().target().kind() == RecoveryTarget.Kind.LATEST
                && draft.branchPoint()
                        .filter(point -> settings.containsAll(new RecoveryTarget.Position(point).settings()))
                        .isPresent();
    }

    /** The last WAL segment in the repository that recovery can use. Empty if there is none. */
    public Optional<String> through() {
        return Optional.ofNullable(draft.archivedThrough()).map(Object::toString);
    }
}
