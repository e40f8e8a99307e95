package io.tidemark.pipeline.search.timeline;

import io.tidemark.pipeline.base.event.HostTime;
import io.tidemark.pipeline.repository.catalog.journal.JournalEntry;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What one repository shows of a period, for an auditor.
 *
 * @param at when the repository was read
 * @param events the oldest first
 * @param keys where the keys are now
 * @param plainTables those of the newest backup that pg_tde does not encrypt; null if the cluster has no pg_tde, or if they are not known
 * @param unknown what this report cannot know
 */
public record Evidence(
        String cluster,
        String repository,
        Instant at,
        Instant from,
        Instant to,
        List<JournalEntry> events,
        List<String> keys,
        @Nullable List<String> plainTables,
        List<String> unknown) {

    /**
     * One part of the report, for people.
     *
     * @param summary how many events there were, and how many were bad
     */
    public record Section(String title, String summary, List<JournalEntry> events) {}

    public List<Section> sections() {
        return List.of(
                section("Times that cannot be restored", JournalEntry.Kind.UNRESTORABLE),
                section("Rehearsals", JournalEntry.Kind.REHEARSAL),
                section("Rotations of the repository key", JournalEntry.Kind.REPOSITORY_KEY),
                section("Rotations of pg_tde's principal keys", JournalEntry.Kind.PRINCIPAL_KEY),
                section("Backups", JournalEntry.Kind.BACKUP),
                section("Verifications", JournalEntry.Kind.VERIFICATION));
    }

    private Section section(String title, JournalEntry.Kind kind) {
        List<JournalEntry> own =
                events.stream().filter(event -> event.kind() == kind).toList();
        long bad = kind == JournalEntry.Kind.UNRESTORABLE
                ? 0
                : own.stream().filter(event -> !event.good()).count();
        return new Section(
                title, own.isEmpty() ? "none" : own.size() + (bad == 0 ? "" : ", of which " + bad + " failed"), own);
    }

    /** Returns the time of an event in whole seconds, each with its offset. */
    public static String when(JournalEntry event) {
        return HostTime.spaced(event.at())
                + (event.kind() != JournalEntry.Kind.UNRESTORABLE
                        ? ""
                        : " to " + (event.until() == null ? "now" : HostTime.spaced(event.until())));
    }

    /** Returns the sentence about the tables. */
    public String tables() {
        if (plainTables == null) {
            return "not known, or the cluster has no pg_tde";
        }
        return plainTables.isEmpty() ? "none" : String.join(", ", plainTables);
    }
}
