package io.tidemark.pipeline.repository.catalog.rehearsal;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;

import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.journal.Journal;
import io.tidemark.pipeline.repository.catalog.journal.JournalEntry;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.RehearsalName;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.sealed.SmallDocuments;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.sinks.AccessRefused;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The newest rehearsals of a repository.
 *
 * @param last null if there was none
 * @param lastPassed null if none has passed
 * @param at when the records were read
 */
public record Rehearsals(@Nullable Rehearsal last, @Nullable Rehearsal lastPassed, Instant at) {
    public static final Rehearsals NONE = new Rehearsals(null, null, Instant.EPOCH);

    /** So many records stay, and beside them the newest one that has passed. */
    static final int KEPT = 20;

    /** A record from further in the future was written with a wrong clock. It must not hide the results that follow. */
    private static final Duration SKEW = Duration.ofHours(1);

    /** Reads the records from the newest on, until one has passed. One that is corrupt counts as absent. Waits. */
    public static Rehearsals of(SealedObjects objects, Instant now) {
        return of(objects, now, any -> true);
    }

    private static Rehearsals of(SealedObjects objects, Instant now, Predicate<Rehearsal> counts) {
        Rehearsal last = null;
        for (RehearsalName name : newestFirst(objects, now)) {
            Rehearsal one = read(objects, name).filter(counts).orElse(null);
            last = last == null ? one : last;
            if (one != null && one.passed()) {
                return new Rehearsals(last, one, now);
            }
        }
        return new Rehearsals(last, null, now);
    }

    /** Does the same for reports, which count only some of the rehearsals. An identity that may not read the records gets none. */
    public static Rehearsals ifAllowed(SealedObjects objects, Instant now, Predicate<Rehearsal> counts) {
        try {
            return of(objects, now, counts);
        } catch (AccessRefused refused) {
            return new Rehearsals(null, null, now);
        }
    }

    /** Returns how long ago a rehearsal had ended when the records were read. */
    public Duration age(Rehearsal one) {
        return one.finished().isAfter(at) ? Duration.ZERO : Duration.between(one.finished(), at);
    }

    private static List<RehearsalName> newestFirst(SealedObjects objects, Instant now) {
        return awaitList(objects.names(RehearsalName.WITHOUT_THE_JOURNAL)
                        .mapNotNull(name -> ObjectNames.parse(name).orElse(null))
                        .ofType(RehearsalName.class))
                .stream()
                .filter(name -> name.time().isBefore(now.plus(SKEW)))
                .sorted(Comparator.comparing(RehearsalName::stamp).reversed())
                .toList();
    }

    private static Optional<Rehearsal> read(SealedObjects objects, RehearsalName name) {
        return awaitOptional(SmallDocuments.read(objects, name.objectName(), Rehearsal::parse)
                .onErrorComplete(Unreadable::isAboutOneObject));
    }

    /** Returns an entry for each record that can be read. */
    public static List<JournalEntry> entries(SealedObjects objects, Instant now) {
        return entries(objects, newestFirst(objects, now));
    }

    private static List<JournalEntry> entries(SealedObjects objects, List<RehearsalName> names) {
        return names.stream()
                .flatMap(name -> read(objects, name).stream())
                .map(Rehearsal::entry)
                .toList();
    }

    /** Moves the records that are not kept into the {@link Journal}. Fails with the errors of the store. */
    public static void prune(Repository repository, Instant now) {
        List<RehearsalName> all = newestFirst(repository.objects(), now);
        if (all.size() <= KEPT) {
            return;
        }
        Optional<RehearsalName> passed = all.stream()
                .filter(name -> read(repository.objects(), name)
                        .filter(Rehearsal::passed)
                        .isPresent())
                .findFirst();
        List<RehearsalName> old = all.subList(KEPT, all.size()).stream()
                .filter(name -> !passed.equals(Optional.of(name)))
                .toList();
        if (!old.isEmpty()) {
            new Journal(repository.objects()).add(entries(repository.objects(), old), now);
            old.forEach(name -> awaitDone(repository.store().delete(name.objectName())));
        }
    }

    /** Leaves out those that do not count. */
    public Rehearsals only(Predicate<Rehearsal> counts) {
        return new Rehearsals(
                last != null && counts.test(last) ? last : null,
                lastPassed != null && counts.test(lastPassed) ? lastPassed : null,
                at);
    }

    /** Returns the reading with the later rehearsal. */
    public Rehearsals orNewer(Rehearsals other) {
        return other.last != null && (last == null || other.last.finished().isAfter(last.finished())) ? other : this;
    }
}
