package io.tidemark.pipeline.restore.draft;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.sinks.SideBySide.sideBySideInOrder;
import static java.util.Objects.requireNonNull;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.event.HostTime;
import io.tidemark.pipeline.base.failure.FailureKind;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.base.hint.ShownCommand;
import io.tidemark.pipeline.repository.catalog.expiry.Tombstone;
import io.tidemark.pipeline.repository.catalog.heads.BackupHeads;
import io.tidemark.pipeline.repository.catalog.holdings.TimelineMarks;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.segments.StoredHistory;
import io.tidemark.pipeline.repository.catalog.timeline.TimelinePath;
import io.tidemark.pipeline.repository.catalog.timeline.Timelines;
import io.tidemark.pipeline.repository.catalog.view.Branches;
import io.tidemark.pipeline.restore.history.CatalogReader;
import io.tidemark.pipeline.restore.history.HistoryChoice;
import io.tidemark.pipeline.restore.history.Restorable;
import io.tidemark.pipeline.restore.log.EncryptedWalCheck;
import io.tidemark.pipeline.restore.request.RecoveryGoal;
import io.tidemark.pipeline.restore.request.RestoreSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import reactor.core.Exceptions;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Reads which backups and timelines one repository has of the cluster that is to be restored. Reads no WAL. One use.
 *
 * <p>Backups and history files that cannot be used are left out, and {@link #notes} names them.
 */
final class ClusterReader {
    private static final int OPEN_AT_ONCE = 4;

    private final RestoreSource source;
    private final RecoveryGoal goal;

    private final HistoryChoice histories;
    private final TimelineMarks marks;
    private final List<String> notes = new ArrayList<>();
    private final List<RuntimeException> unusable = new ArrayList<>();

    ClusterReader(RestoreSource source, RecoveryGoal goal, HistoryChoice histories, TimelineMarks marks) {
        this.marks = marks;
        this.source = source;
        this.goal = goal;

        this.histories = histories;
    }

    /**
     * A cluster as one repository knows it.
     *
     * @param system everything that the repository lists under the system identifier
     * @param backups the backups that may be used, at least one
     * @param histories the timelines that have a history file
     */
    record StoredCluster(Restorable system, List<Header> backups, Map<TimelineId, StoredHistory> histories) {
        WalSegmentSize segmentSize() {
            return backups.get(0).cluster().segmentSize();
        }

        Timelines timelines() {
            return system.timelines(histories, backups);
        }

        /** Returns the redo positions of the backups on a path. */
        List<Lsn> redosOn(TimelinePath path) {
            return backups.stream().filter(path::contains).map(Header::redo).toList();
        }

        /** Adds segments that the repository has only in another form: under pg_tde's encryption, or as a second content of the same name. */
        void countOtherForms(EncryptedWalCheck asFound) {
            asFound.segments().forEach(segment -> system.insert(segment, segmentSize()));
            system.rivalSegments().forEach(rival -> system.insert(rival, segmentSize()));
        }

        /** Returns whether streamed pieces hold all of a segment. */
        boolean isStreamed(WalSegmentName segment) {
            return system.isStreamed(segment, segment.end(segmentSize()), segmentSize());
        }

        StoredCluster withHistories(Map<TimelineId, StoredHistory> others) {
            return new StoredCluster(system, backups, others);
        }

        StoredCluster withBackups(List<Header> others) {
            return new StoredCluster(system, others, histories);
        }
    }

    /** Fails if the repository has no backup that can be used. */
    StoredCluster read(Restorable system) {
        StoredCluster cluster = await(Mono.zip(
                headers(system).collectList(),
                histories(system),
                (backups, known) -> new StoredCluster(system, backups, known)));
        if (cluster.backups().isEmpty()) {
            throw unusable.isEmpty()
                    ? new RefusedForSafety(
                            "repository \"" + source.name() + "\" has no backup that can be used",
                            String.join("; ", notes))
                    : unusable.get(0);
        }
        return cluster;
    }

    /** Returns one line for each backup and history file that was left out. */
    List<String> notes() {
        return notes;
    }

    /** At most one system fits: if there are several, {@link SystemChoice} has put its choice into the goal. */
    static Restorable systemOf(RestoreSource source, RecoveryGoal goal, List<Restorable> systems) {
        SystemIdentifier asked = goal.system();
        BackupLabel label = goal.backup();
        return systems.stream()
                .filter(system -> !system.inventory().manifests().isEmpty())
                .filter(system -> asked == null || system.system().equals(asked))
                .filter(system ->
                        label == null || system.inventory().manifests().containsKey(label))
                .findFirst()
                .orElseThrow(() -> new RefusedForSafety(
                        "repository \"" + source.name() + "\" at "
                                + source.store().location() + " has no backup" + (label == null ? "" : " " + label)
                                + (asked == null ? "" : " of system " + asked),
                        backupsThere(systems)));
    }

    private static String backupsThere(List<Restorable> systems) {
        List<String> labels = systems.stream()
                .flatMap(system -> system.inventory().manifests().keySet().stream())
                .map(BackupLabel::toString)
                .toList();
        return labels.isEmpty() ? "make one with `tidemark backup`" : "it has: " + String.join(", ", labels);
    }

    private Flux<Header> headers(Restorable system) {
        BackupLabel asked = goal.backup();
        BackupHeads heads = system.inventory().heads();
        return Flux.fromIterable(system.inventory().manifests().keySet())
                .filter(label -> asked == null ? !hasExpired(system, label) : label.equals(asked))
                .doOnNext(label -> noteExpired(system, label))
                .transform(sideBySideInOrder(label -> header(heads, label), OPEN_AT_ONCE))
                .filter(backup -> asked != null || isPlaced(system, backup));
    }

    private boolean isPlaced(Restorable system, Header backup) {
        boolean isUnplaced = Branches.isUnplaced(backup, system.inventory(), marks, goal.branches());
        if (isUnplaced) {
            note("backup " + backup.label() + " was not considered: repository \"" + source.name()
                    + "\" lacks the conflicting WAL that tells which server it is from. If you know that it is production's: --backup "
                    + backup.label());
        }
        return !isUnplaced;
    }

    private static @Nullable Tombstone tombstone(Restorable system, BackupLabel label) {
        return requireNonNull(system.inventory().manifests().get(label)).tombstone();
    }

    private boolean hasExpired(Restorable system, BackupLabel label) {
        boolean expired = tombstone(system, label) != null;
        if (expired) {
            note("backup " + label + " has expired and was not considered; "
                    + ShownCommand.of("expire", "--undo", label) + " brings it back");
        }
        return expired;
    }

    /** Notes that the backup which the user has asked for will be deleted soon. */
    private void noteExpired(Restorable system, BackupLabel label) {
        Tombstone tombstone = tombstone(system, label);
        if (tombstone != null) {
            note("backup " + label + " has expired and is deleted from " + HostTime.exact(tombstone.until())
                    + " on: keep it with " + ShownCommand.of("expire", "--undo", label));
        }
    }

    /**
     * Reads the header of a backup. A manifest that cannot be read is left out, so that the other backups can still be used, unless the
     * user has asked for this backup.
     */
    private Mono<Header> header(BackupHeads heads, BackupLabel label) {
        Mono<Header> header = Mono.fromSupplier(() -> heads.first(label)).flatMap(first -> header(label, first));
        if (goal.backup() != null) {
            return header;
        }
        return header.doOnError(Unreadable::isAboutOneObject, why -> notConsidered(label, why))
                .onErrorComplete(Unreadable::isAboutOneObject);
    }

    private synchronized void notConsidered(BackupLabel label, Throwable why) {
        notes.add("backup " + label + " was not considered: " + why.getMessage());
        unusable.add(Exceptions.propagate(why));
    }

    private synchronized void note(String note) {
        notes.add(note);
    }

    private Mono<Header> header(BackupLabel label, ManifestLine first) {
        if (first instanceof Header header) {
            return CatalogReader.requireLabel(label, header);
        }
        return goal.backup() == null
                ? Mono.empty()
                : Mono.error(new RefusedForSafety("backup " + label + " was abandoned: there is nothing to restore"));
    }

    private Mono<Map<TimelineId, StoredHistory>> histories(Restorable system) {
        return Flux.fromIterable(system.inventory().histories())
                .transform(sideBySideInOrder(timeline -> history(system, timeline), OPEN_AT_ONCE))
                .collect(HashMap::new, (all, known) -> all.put(known.history().timeline(), known));
    }

    /** Reads a history file. A damaged file counts as missing; that is an error only if the restore needs this timeline. */
    private Mono<StoredHistory> history(Restorable system, TimelineId timeline) {
        return histories.history(system, timeline).onErrorResume(e -> {
            boolean isDamaged = e instanceof TidemarkException known && known.kind() == FailureKind.INTEGRITY;
            // The newest history file may name the way to production, so it must be thawed first.
            if (!isDamaged
                    && !(Unreadable.isRefused(e)
                            && !timeline.equals(system.inventory().histories().last()))) {
                return Mono.error(e);
            }
            note("the history file of timeline " + timeline.number() + " cannot be used: " + e.getMessage());
            return Mono.empty();
        });
    }
}
