package io.tidemark.pipeline.workflow.evidence;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;

import io.tidemark.pipeline.backup.tde.PlainTables;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.base.event.HostTime;
import io.tidemark.pipeline.keys.RecipientKey;
import io.tidemark.pipeline.maintenance.keyset.KeyRoot;
import io.tidemark.pipeline.maintenance.keyset.KeysetStatus;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo;
import io.tidemark.pipeline.repository.catalog.journal.Journal;
import io.tidemark.pipeline.repository.catalog.journal.JournalEntry;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.production.SystemLife;
import io.tidemark.pipeline.repository.catalog.production.SystemLives;
import io.tidemark.pipeline.repository.catalog.rehearsal.Rehearsals;
import io.tidemark.pipeline.repository.catalog.view.WalView;
import io.tidemark.pipeline.runtime.Site;
import io.tidemark.pipeline.runtime.cluster.DataDirectorySystem;
import io.tidemark.pipeline.search.keys.AuditedSystem;
import io.tidemark.pipeline.search.timeline.Evidence;
import io.tidemark.pipeline.search.timeline.PresentEvents;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Joins the journal of a repository with what the repository still shows by itself. Blocks. */
public record EvidenceOperation(Site site, ClusterSettings cluster, Instant from, Instant to) {

    private static final List<String> NEVER_KNOWN = List.of(
            "A backup, a rehearsal or a verification that failed before it reached this repository, or whose identity may not write to it, has left no record.",
            "A record that somebody has deleted leaves no trace. A second repository has its own records.",
            "A time counts as unrestorable if its WAL or its backup is lost or damaged. A time at which the store or a key was away does not.",
            "Extra backups for the RTO are not listed.");

    public Evidence of(RepositorySettings settings) {
        try (Repository repository = await(site.open(cluster, settings))) {
            return read(repository);
        }
    }

    private Evidence read(Repository repository) {
        Instant now = site.clock().instant();
        List<Inventory> systems = RootInfo.of(repository).systems();
        PresentEvents present =
                PresentEvents.of(repository, systems.stream().map(WalView::new).toList());
        // The records of rehearsals move into the journal, so they are read first.
        List<JournalEntry> shown = new ArrayList<>(Rehearsals.entries(repository.objects(), now));
        shown.addAll(present.all());
        Journal.Read journal = new Journal(repository.objects()).read();
        Map<String, JournalEntry> events = new HashMap<>();
        journal.entries()
                .forEach(entry -> events.merge(entry.event(), asPast(entry), (one, other) -> one.good() ? other : one));
        shown.forEach(entry -> events.put(entry.event(), entry));

        List<String> unknown = new ArrayList<>(NEVER_KNOWN);
        events.values().stream()
                .map(JournalEntry::at)
                .min(Comparator.naturalOrder())
                .filter(from::isBefore)
                .ifPresent(first -> unknown.add(
                        0,
                        "The first record is of " + HostTime.spaced(first) + ". Records stay for "
                                + Journal.KEPT.toDays()
                                + " days, and releases up to 1.4.0 have kept none of what they deleted."));
        if (journal.unreadable() > 0) {
            unknown.add(0, "Records that are corrupt or cannot be read: " + journal.unreadable() + ".");
        }
        SystemLife production = new SystemLives(repository.objects(), systems)
                .production(DataDirectorySystem.inUse(site, cluster))
                .current();
        List<AuditedSystem.Capture> captures = present.keys().stream()
                .filter(one -> production != null && one.system().equals(production.system()))
                .flatMap(one -> one.captures().stream())
                .toList();
        return new Evidence(
                cluster.name(),
                repository.name(),
                now,
                from,
                Collections.min(List.of(to, now)),
                events.values().stream()
                        .filter(event -> event.isIn(from, to))
                        .sorted(Comparator.comparing(JournalEntry::at).thenComparing(JournalEntry::subject))
                        .toList(),
                keys(repository, captures),
                production == null || captures.isEmpty() ? null : plainTables(repository, systems, production.system()),
                unknown);
    }

    private static JournalEntry asPast(JournalEntry entry) {
        return entry.kind() != JournalEntry.Kind.BACKUP
                ? entry
                : new JournalEntry(
                        entry.kind(),
                        entry.at(),
                        null,
                        entry.subject(),
                        entry.good(),
                        entry.detail() + "; removed since",
                        null,
                        null);
    }

    private List<String> keys(Repository repository, List<AuditedSystem.Capture> captures) {
        KeysetStatus keyset = KeysetStatus.ofNewest(
                site.keysets(cluster), new KeyRoot(repository.name(), repository.requirement(), repository.store()));
        return Stream.concat(
                        keyset.recipients().stream()
                                .map(recipient -> "The repository is decrypted by "
                                        + RecipientKey.of(recipient).described()),
                        captures.stream()
                                .filter(capture -> capture.problem() == null)
                                .max(Comparator.comparing(AuditedSystem.Capture::written))
                                .stream()
                                .flatMap(newest -> newest.principals().values().stream())
                                .map(key -> "pg_tde has its principal key " + key.key() + " at provider "
                                        + key.provider() + " (" + key.type() + ")")
                                .distinct())
                .toList();
    }

    private @Nullable List<String> plainTables(
            Repository repository, List<Inventory> systems, SystemIdentifier production) {
        Optional<Header> newest = systems.stream()
                .filter(system -> system.system().equals(production))
                .flatMap(system -> system.keptBackups().stream())
                .findFirst();
        return newest.flatMap(backup -> awaitOptional(PlainTables.withRows(repository.objects(), backup, site.cpu())))
                .map(found -> Stream.concat(
                                found.tables().stream(),
                                Stream.of("and "
                                                + (found.count()
                                                        - found.tables().size()) + " more")
                                        .filter(any ->
                                                found.count() > found.tables().size()))
                        .toList())
                .orElse(null);
    }
}
