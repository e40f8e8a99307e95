package io.tidemark.pipeline.repository.catalog.holdings;

import static io.tidemark.pipeline.base.control.Await.awaitOptional;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.base.failure.ForeignObject;
import io.tidemark.pipeline.postgres.wal.Seam;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.repository.catalog.branch.Conflict;
import io.tidemark.pipeline.repository.catalog.branch.KeptBranch;
import io.tidemark.pipeline.repository.catalog.layout.BranchName;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.log.LogFactsField;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the {@link Conflict}s of one system.  */
record ConflictSearch(Inventory system, TimelineMarks marks) {

    List<Conflict> all() {
        SortedSet<TimelineId> timelines = new TreeSet<>(marks.branches().keySet());
        system.rivalFiles().forEach(rival -> timelines.add(rival.timeline()));
        return timelines.stream().flatMap(timeline -> on(timeline).stream()).toList();
    }

    private Optional<Conflict> on(TimelineId timeline) {
        KeptBranch kept = marks.branches().get(timeline);
        List<CatalogName.Rival> rivals = system.rivalFiles().stream()
                .filter(rival -> rival.timeline().equals(timeline))
                .toList();
        Map<String, Integer> uncovered = new HashMap<>();
        rivals.forEach(rival -> uncovered.merge(rival.file(), 1, Integer::sum));
        Optional.ofNullable(kept)
                .ifPresent(one -> one.covered().forEach(file -> uncovered.merge(file, -1, Integer::sum)));
        Optional<Conflict> open = rivals.stream()
                .filter(rival -> uncovered.getOrDefault(rival.file(), 0) > 0)
                .map(this::with)
                .filter(Objects::nonNull)
                .findFirst();
        if (kept == null || isStored(kept.branch(), rivals)) {
            return open;
        }
        BranchName chosen = kept.branch();
        return open.filter(one -> one.refused().file().compareTo(chosen.file()) < 0)
                .or(() -> Optional.of(new Conflict(
                        stored(chosen.file()),
                        chosen,
                        open.isEmpty(),
                        contents(chosen, rivals).anyMatch(ConflictSearch::beginsAnew))));
    }

    /** Returns null for an object that no key opens, because anybody may have put it there. One that is only damaged counts. */
    private @Nullable Conflict with(CatalogName.Rival rival) {
        Optional<Facts> facts = Optional.empty();
        try {
            facts = awaitOptional(system.objects().facts(rival.objectName()));
        } catch (ForeignObject forged) {
            return null;
        } catch (RuntimeException failure) {
            if (!Unreadable.isAboutOneObject(failure)) {
                throw failure;
            }
        }
        BranchName refused = facts.map(known -> BranchName.of(rival.file(), known.sha256()))
                .orElse(new BranchName(rival.file(), rival.digest()));
        BranchName stored = stored(rival.file());
        return refused.equals(stored)
                ? null
                : new Conflict(
                        stored,
                        refused,
                        /* isDecided= */ false,
                        facts.filter(ConflictSearch::beginsAnew).isPresent());
    }

    private static boolean beginsAnew(Facts facts) {
        return LogFactsField.of(facts)
                .map(LogFacts::seam)
                .filter(Seam::beginsAnew)
                .isPresent();
    }

    /** Two repositories may have stored different branches first. If the stored file has expired, only the conflicting ones tell. */
    private boolean isStored(BranchName branch, List<CatalogName.Rival> rivals) {
        return facts(normal(branch.file()))
                .map(facts -> branch.fits(facts.sha256()))
                .orElseGet(() -> contents(branch, rivals).findAny().isEmpty());
    }

    /** Returns the metadata of the conflicting objects that have this name. */
    private Stream<Facts> contents(BranchName branch, List<CatalogName.Rival> rivals) {
        return rivals.stream()
                .filter(rival -> rival.file().equals(branch.file()))
                .flatMap(rival -> facts(rival).stream())
                .filter(facts -> branch.fits(facts.sha256()));
    }

    /** Names the stored branch by this file, or by its next segment that is still there. */
    private @Nullable BranchName stored(String file) {
        String first = WalSegmentName.isName(file)
                ? system.normalSegments()
                        .from(WalSegmentName.parse(file))
                        .map(span -> span.first().toString())
                        .orElse(file)
                : file;
        return facts(normal(first))
                .map(facts -> BranchName.of(first, facts.sha256()))
                .orElse(null);
    }

    /** Returns the full name of a content that this repository has; empty if it has none of that name. */
    Optional<BranchName> resolve(BranchName typed) {
        return Stream.concat(
                        Stream.of(normal(typed.file())),
                        system.rivalFiles().stream()
                                .filter(rival -> rival.file().equals(typed.file())))
                .flatMap(name -> facts(name)
                        .filter(facts -> typed.fits(facts.sha256())
                                || name instanceof CatalogName.Rival rival
                                        && rival.digest().equals(typed.digest()))
                        .stream())
                .map(facts -> BranchName.of(typed.file(), facts.sha256()))
                .findFirst();
    }

    private CatalogName normal(String file) {
        WalFileName name = WalFileName.parse(file).orElseThrow();
        return name instanceof WalFileName.Segment segment
                ? new CatalogName.Segment(system.system(), segment.name())
                : new CatalogName.History(system.system(), name.timeline());
    }

    private Optional<Facts> facts(CatalogName name) {
        return awaitOptional(system.objects().facts(name.objectName()).onErrorComplete(Unreadable::isAboutOneObject));
    }
}
