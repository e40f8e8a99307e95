package io.tidemark.pipeline.restore.history;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.recovery.BranchUndecided;
import io.tidemark.pipeline.repository.catalog.sealed.SecondObject;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.segments.StoredHistory;
import io.tidemark.pipeline.repository.catalog.text.TargetTime;
import io.tidemark.pipeline.repository.catalog.timeline.TimelinePath;
import io.tidemark.pipeline.restore.request.RecoveryGoal;
import io.tidemark.pipeline.restore.request.RestoreSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Chooses between two history files of the same timeline. If two servers are promoted independently, both give their new
 * timeline the same number. The repository then has the history file of one server, and that of the other as a rival. The user
 * must say which one the restore follows.
 */
public final class HistoryChoice {
    private final RestoreSource source;
    private final RecoveryGoal goal;

    private final Map<TimelineId, List<StoredContent>> undecided = new TreeMap<>();
    private final Map<TimelineId, StoredContent> chosen = new TreeMap<>();

    public HistoryChoice(RestoreSource source, RecoveryGoal goal) {
        this.source = source;
        this.goal = goal;
    }

    /** Reads the history file that the user has chosen, or else the one that was stored first. */
    public Mono<StoredHistory> history(Restorable system, TimelineId timeline) {
        if (system.rivalsOf(timeline).isEmpty()) {
            return StoredHistory.read(source.objects(), system.system(), timeline);
        }
        return new CatalogReader(source)
                .contents(
                        timeline + ".history",
                        new CatalogName.History(system.system(), timeline),
                        system.rivalsOf(timeline),
                        forged -> {})
                .collectList()
                .flatMap(contents -> history(system, timeline, contents));
    }

    private Mono<StoredHistory> history(Restorable system, TimelineId timeline, List<StoredContent> contents) {
        Optional<StoredContent> asked = contents.stream()
                .filter(content -> goal.branches().stream().anyMatch(content::isNamed))
                .findFirst();
        synchronized (this) {
            if (asked.isPresent()) {
                chosen.put(timeline, asked.get());
            } else if (contents.size() > 1) {
                undecided.put(timeline, contents);
            }
        }
        Mono<StoredHistory> history = asked.isPresent()
                ? SecondObject.readWithFallback(
                        source.objects(),
                        asked.get().object(),
                        name -> StoredHistory.in(source.objects(), name, timeline))
                : StoredHistory.read(source.objects(), system.system(), timeline);
        return Mono.justOrEmpty(asked.or(
                        () -> contents.stream().filter(one -> !one.isRival()).findFirst()))
                .flatMap(followed -> leaveOutOthers(system, timeline, followed.sha256()))
                .then(history);
    }

    /** Leaves out the conflicting segments that were written under another history file than the one that the restore follows. */
    private Mono<Void> leaveOutOthers(Restorable system, TimelineId timeline, String followed) {
        return Flux.fromIterable(system.rivalSegmentsOn(timeline))
                .transform(inTurn(
                        rival -> source.objects()
                                .facts(rival.objectName())
                                .filter(facts -> !facts.text(StoredHistory.OF_RIVAL)
                                        .orElse(followed)
                                        .equals(followed))
                                .map(other -> rival)
                                .onErrorComplete(Unreadable::isAboutOneObject),
                        1))
                .collect(Collectors.toSet())
                .doOnNext(system::leaveOutRivals)
                .then();
    }

    /**
     * Throws {@link BranchUndecided} if a timeline on the path has two history files and the user has not chosen one.
     *
     * @param first the backup's timeline. Recovery reads no WAL of those before it
     */
    public synchronized void requireDecided(TimelinePath path, TimelineId first) {
        for (Map.Entry<TimelineId, List<StoredContent>> entry : undecided.entrySet()) {
            if (path.leg(entry.getKey()).isPresent() && entry.getKey().compareTo(first) >= 0) {
                throw new BranchUndecided(new RefusedForSafety(
                        "timeline " + entry.getKey().number()
                                + " on the way to the target was begun twice, as repository \"" + source.name()
                                + "\" shows: two servers were promoted and gave it the same number",
                        entry.getValue().stream().map(HistoryChoice::line).toList(),
                        "choose the one whose rows you want: --branch with one of these names"));
            }
        }
    }

    private static String line(StoredContent content) {
        return content.name() + (content.isRival() ? ": refused, and kept as conflicting WAL" : ": stored first")
                + ", archived by node " + content.node()
                + (content.written() == null ? "" : " at " + TargetTime.setting(content.written()));
    }

    /**
     * Returns the SHA-256 of each chosen history file on the path, by file name. archive-get needs it to deliver the right one.
     */
    public synchronized SortedMap<String, String> contents(TimelinePath path) {
        SortedMap<String, String> contents = new TreeMap<>();
        chosen.forEach((timeline, content) -> {
            if (path.leg(timeline).isPresent()) {
                contents.put(content.file(), content.sha256());
            }
        });
        return contents;
    }
}
