package io.tidemark.pipeline.repository.catalog.journal;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.sinks.InTurn.inTurn;
import static io.tidemark.sinks.SideBySide.sideBySide;
import static io.tidemark.sinks.SideBySide.sideBySideInOrder;

import io.tidemark.pipeline.repository.catalog.layout.JournalName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.sealed.SmallDocuments;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.sinks.AccessRefused;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Keeps a small record of each event for 400 days, whatever the retention is. What a repository shows by itself, such as a backup, gets its
 * entry from the next expiry, before anything is deleted. No restore and no report of the present state reads the journal. The methods wait, and fail as the store does.
 */
public record Journal(SealedObjects objects) {

    public static final Duration KEPT = Duration.ofDays(400);

    private static final int AT_ONCE = 16;

    /** The age of an entry counts from before so many newest ones. So a clock that is ahead for a while deletes nothing. */
    private static final int NEWEST = 10;

    /** @param unreadable how many entries are corrupt, forged, or not delivered */
    public record Read(List<JournalEntry> entries, int unreadable) {}

    /** Stores the entries that the journal lacks, and deletes those that are too old. Without the right to delete, those stay. */
    public void add(List<JournalEntry> entries, Instant now) {
        List<JournalName> stored = names();
        Set<JournalName> known = new HashSet<>(stored);
        awaitDone(Flux.fromIterable(entries)
                .filter(entry -> entry.isIn(now.minus(KEPT), Instant.MAX) && known.add(entry.name()))
                .transform(sideBySide(
                        entry ->
                                SmallDocuments.put(objects, entry.name().objectName(), "journal", entry.content(), now),
                        AT_ONCE)));
        if (stored.size() > NEWEST) {
            Instant oldest = Collections.min(
                            List.of(now, stored.get(stored.size() - NEWEST).time()))
                    .minus(KEPT);
            awaitDone(Flux.fromIterable(stored)
                    .takeWhile(name -> name.time().isBefore(oldest))
                    .filterWhen(name -> entry(name)
                            .map(entry -> !entry.isIn(oldest, Instant.MAX))
                            .defaultIfEmpty(true))
                    .transform(inTurn(name -> objects.store().delete(name.objectName())))
                    .onErrorComplete(AccessRefused.class));
        }
    }

    /** Returns all entries, the oldest first. */
    public Read read() {
        List<JournalName> names = names();
        List<JournalEntry> entries =
                awaitList(Flux.fromIterable(names).transform(sideBySideInOrder(this::entry, AT_ONCE, 1)));
        return new Read(entries, names.size() - entries.size());
    }

    private Mono<JournalEntry> entry(JournalName name) {
        return SmallDocuments.read(objects, name.objectName(), JournalEntry::parse)
                .onErrorComplete(Unreadable::isAboutOneObject);
    }

    private List<JournalName> names() {
        return awaitList(objects.names(JournalName.PREFIX)
                .mapNotNull(name -> ObjectNames.parse(name).orElse(null))
                .ofType(JournalName.class));
    }
}
