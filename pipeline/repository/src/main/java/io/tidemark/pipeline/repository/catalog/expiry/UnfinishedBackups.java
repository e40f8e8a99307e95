package io.tidemark.pipeline.repository.catalog.expiry;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.sinks.SideBySide.sideBySideInOrder;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.sealed.SmallDocuments;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The backups of one system that are running and have no manifest yet, copies of backups included. Everything they build on
 * must stay. Therefore expiry first announces what it will remove, then lists these backups, and only then deletes.
 */
public final class UnfinishedBackups {
    private static final int AT_ONCE = 8;
    private static final Duration LONGEST = Duration.ofDays(7);

    private final List<Live> running;

    /** @param intent null if it cannot be read; then nobody knows what the backup needs */
    public record Live(BackupLabel label, @Nullable Intent intent) {
        /**
         * Whether the backup's deadline is before this time. Without an intent, the deadline is a week after the time in the
         * label, because no backup takes so long.
         */
        public boolean isOver(Instant before) {
            Instant end = intent == null ? label.time().plus(LONGEST) : intent.deadline();
            return end.isBefore(before);
        }

        /** Whether all WAL must stay for this backup. */
        public boolean needsAllWal() {
            return firstSegment() == null;
        }

        private @Nullable WalSegmentName firstSegment() {
            return intent == null ? null : intent.firstSegment();
        }

        private boolean mayUse(BackupLabel other) {
            return intent == null
                    || other.equals(intent.parent())
                    || intent.uses().contains(other);
        }
    }

    private UnfinishedBackups(List<Live> running) {
        this.running = running;
    }

    /**
     * Lists the system's backups and reads the last intent of each unfinished one.
     *
     * @param over backups whose deadline is before this time are left out. Before it relies on that, the caller must make sure
     *     that they cannot be completed any more.
     */
    public static UnfinishedBackups of(SealedObjects objects, SystemIdentifier system, Instant over) {
        return of(objects, system, over, Set.of());
    }

    /** @param removed backups that the caller knows to be removed. Packs that newer backups share may be left of them for years */
    public static UnfinishedBackups of(
            SealedObjects objects, SystemIdentifier system, Instant over, Set<BackupLabel> removed) {
        RemovalMarks marks = RemovalMarks.of(objects, system);
        Set<BackupLabel> begun = new TreeSet<>();
        Set<BackupLabel> finished = new HashSet<>();
        awaitDone(objects.names(ObjectNames.backupPrefix(system)).doOnNext(object -> {
            CatalogName name = ObjectNames.parse(object).orElse(null);
            if (name instanceof CatalogName.Manifest manifest) {
                finished.add(manifest.label());
            } else if (name instanceof CatalogName.Intent intent) {
                begun.add(intent.label());
            } else if (name instanceof CatalogName.Pack pack && !removed.contains(pack.label())) {
                begun.add(pack.label());
            }
        }));
        begun.removeAll(finished);
        return new UnfinishedBackups(awaitList(Flux.fromIterable(begun)
                // Ignore what is left of a removed backup.
                .filterWhen(marks::exists)
                .transform(sideBySideInOrder(
                        label -> lastIntent(objects, system, label)
                                .singleOptional()
                                .map(intent -> new Live(label, intent.orElse(null))),
                        AT_ONCE,
                        1))
                .filter(live -> !live.isOver(over))));
    }

    /** Emits the intent with the highest number; empty if there is none, or it cannot be read. */
    public static Mono<Intent> lastIntent(SealedObjects objects, SystemIdentifier system, BackupLabel label) {
        return objects.names(ObjectNames.intentPrefix(system, label))
                .filter(name -> ObjectNames.parse(name)
                        .filter(parsed -> parsed.kind() == CatalogName.Kind.INTENT)
                        .isPresent())
                .takeLast(1)
                .next()
                .flatMap(name -> SmallDocuments.read(objects, name, Intent::read))
                .onErrorComplete(Unreadable::isAboutOneObject);
    }

    /** Leaves out backups that are given up. A dry run needs this, because it does not record that. */
    public UnfinishedBackups without(List<BackupLabel> givenUp) {
        return new UnfinishedBackups(
                running.stream().filter(live -> !givenUp.contains(live.label())).toList());
    }

    /** Returns the backups whose packs must all stay. */
    public List<BackupLabel> labels() {
        List<BackupLabel> labels = new ArrayList<>();
        for (Live live : running) {
            labels.add(live.label());
            Intent intent = live.intent();
            if (intent != null) {
                labels.addAll(intent.uses());
            }
        }
        return labels;
    }

    /** Returns a running backup that may build on the given one; null if there is none. */
    public @Nullable BackupLabel userOf(BackupLabel label) {
        for (Live live : running) {
            if (live.mayUse(label)) {
                return live.label();
            }
        }
        return null;
    }

    /** Returns a running backup whose first WAL segment is not known, so that no WAL may be deleted; null if there is none. */
    public @Nullable BackupLabel needsAllWal() {
        for (Live live : running) {
            if (live.needsAllWal()) {
                return live.label();
            }
        }
        return null;
    }

    /**
     * Whether a restore of one of these backups may read a segment. Only the position counts, because recovery may reach it on
     * any timeline.
     */
    public boolean needsWal(WalSegmentName segment) {
        return running.stream()
                .map(Live::firstSegment)
                .anyMatch(first -> first == null || segment.compareTo(first.withTimeline(segment.timeline())) >= 0);
    }
}
