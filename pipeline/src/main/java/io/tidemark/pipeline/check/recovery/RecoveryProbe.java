package io.tidemark.pipeline.check.recovery;

import static io.tidemark.pipeline.control.Await.sequential;
import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.catalog.SystemIdentifier;
import io.tidemark.pipeline.catalog.holdings.RootInfo;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Known;
import io.tidemark.pipeline.check.probe.Probe;
import io.tidemark.pipeline.check.store.CheckedRepository;
import io.tidemark.pipeline.config.ClusterSettings;
import io.tidemark.pipeline.config.Requirement;
import io.tidemark.pipeline.failure.FailureKind;
import io.tidemark.pipeline.postgres.pgwal.WaitingWal;
import io.tidemark.pipeline.restore.RestoreSource;
import io.tidemark.pipeline.restore.RestoreSource.Span;
import io.tidemark.pipeline.restore.history.ParallelTimelines;
import io.tidemark.pipeline.restore.history.TimelinesInUse;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Checks for each repository whether it can restore the cluster to now, and otherwise how far a restore gets. */
public final class RecoveryProbe implements Probe.Independent {
    private static final String NAME = "restore";

    private final Mono<SystemIdentifier> system;
    private final List<CheckedRepository> repositories;
    private final ClusterSettings cluster;
    private final Clock clock;

    /** @param system of the server or of the data directory. If it is empty, the system with the newest backup is checked */
    public RecoveryProbe(
            Mono<SystemIdentifier> system, List<CheckedRepository> repositories, ClusterSettings cluster, Clock clock) {
        this.cluster = cluster;
        this.clock = clock;
        this.system = system;
        this.repositories = List.copyOf(repositories);
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public Flux<Finding> findings() {
        return Known.ofAnother(system)
                .flatMapMany(known -> Flux.fromIterable(repositories)
                        .transform(inTurn(
                                checked -> checked.findings(NAME, opened -> of(checked, opened, known.orElse(null))),
                                1)));
    }

    private Flux<Finding> of(CheckedRepository checked, Repository opened, @Nullable SystemIdentifier known) {
        return checked.inventory()
                .flatMapMany(info -> span(RestoreSource.of(opened), known)
                        .flatMap(span -> inUse(opened, info, span).map(inUse -> judged(checked, info, span, inUse)))
                        .defaultIfEmpty(judged(checked, info, null))
                        .flatMapIterable(findings -> findings));
    }

    /**
     * Finds the range of moments that can be restored. If the listing shows a gap, it is read a second time: a listing that
     * runs while segments are stored may show a new segment without an older one. Only a gap in both listings is real.
     */
    private static Mono<Span> span(RestoreSource source, @Nullable SystemIdentifier known) {
        return sequential(() -> source.span(known).orElse(null))
                .flatMap(first -> first.gaps() == 0
                        ? Mono.just(first)
                        : sequential(() -> source.span(known).orElse(null))
                                .map(again -> again.missing().stream().anyMatch(first.missing()::contains)
                                        ? again
                                        : again.withoutGaps()));
    }

    private static Mono<TimelinesInUse> inUse(Repository opened, RootInfo info, Span span) {
        return Mono.justOrEmpty(info.systems().stream()
                        .filter(one -> one.system().equals(span.system()))
                        .findFirst())
                .flatMap(one -> sequential(() -> TimelinesInUse.of(opened, one)))
                .defaultIfEmpty(TimelinesInUse.NO_CHOICE);
    }

    private List<Finding> judged(CheckedRepository checked, RootInfo info, Span span, TimelinesInUse inUse) {
        List<Finding> findings = new ArrayList<>();
        if (inUse.isUndecided()) {
            TimelineId newest = inUse.newest().orElseThrow();
            findings.add(Finding.failed(
                    NAME,
                    FailureKind.INTEGRITY,
                    checked + ": " + ParallelTimelines.summary(newest, inUse.parallel()) + "; "
                            + inUse.parallel().get(0),
                    ParallelTimelines.hint(newest, inUse.parallel())));
        } else {
            findings.addAll(judged(checked, info, span));
        }
        inUse.stillWritten()
                .forEach(
                        text -> findings.add(
                                Finding.warning(
                                        NAME,
                                        checked + ": " + text,
                                        "a restore leaves these commits out. Stop the server that writes them; or, if it is production: tidemark timeline --abandon N --undo")));
        return findings;
    }

    private List<Finding> judged(CheckedRepository checked, RootInfo info, @Nullable Span span) {
        List<Finding> findings = new ArrayList<>();
        List<WalSegmentName> missing = span == null ? List.of() : span.missing();
        Instant until = span == null ? null : span.until();
        if (span == null || until == null) {
            findings.add(Finding.warning(
                    NAME,
                    checked
                            + " has no backup from which a restore of this cluster could begin: WAL alone restores nothing",
                    "tidemark backup"));
        } else if (missing.isEmpty()) {
            findings.add(whole(checked, span));
        } else {
            findings.add(
                    weighed(
                            checked,
                            Finding.failed(
                                    NAME,
                                    FailureKind.INTEGRITY,
                                    checked + ": no restore gets beyond " + at(until) + ", for WAL is missing: "
                                            + OlderGaps.named(info, missing.get(0))
                                            + (missing.size() > 1 ? ", and more behind that" : ""),
                                    "take a new backup now (tidemark backup): moments after it can be restored again. For those before it, look"
                                            + " for the missing segments: tidemark copy --to " + checked.name()
                                            + " brings what another repository has; tidemark archive-push stores one that is still in pg_wal")));
        }
        findings.addAll(OlderGaps.of(NAME, checked, info, missing));
        return findings;
    }

    private Finding whole(CheckedRepository checked, Span span) {
        Instant now = clock.instant();
        Duration age = Duration.between(Objects.requireNonNullElse(span.lastBackup(), now), now);
        Duration allowed = BackupAge.allowed(cluster, now);
        String text = checked + " can restore any moment from " + at(span.from()) + " to " + at(span.until())
                + "; the last backup ended " + WaitingWal.time(age.isNegative() ? Duration.ZERO : age) + " ago";
        Finding finding = age.compareTo(allowed) <= 0
                ? Finding.ok(NAME, text)
                : Finding.warning(
                        NAME,
                        text + ", and should be at most " + WaitingWal.time(allowed) + " old",
                        "tidemark backup; find out why none was taken (`tidemark daemon status` for scheduled ones, otherwise cron's"
                                + " mail). Where backups are to be rarer: cluster." + cluster.name()
                                + ".backup.max-age");
        return finding.with(Map.of("backupAgeSeconds", age.toSeconds(), "backupMaxAgeSeconds", allowed.toSeconds()));
    }

    /** Weakens a failure of an optional repository to a warning, because a restore can use a required one instead. */
    private Finding weighed(CheckedRepository checked, Finding failure) {
        boolean others = repositories.stream().anyMatch(one -> one.requirement() == Requirement.REQUIRED);
        return checked.requirement() == Requirement.OPTIONAL && others ? failure.asWarning() : failure;
    }

    private static String at(@Nullable Instant time) {
        return time == null ? "?" : time.truncatedTo(ChronoUnit.SECONDS).toString();
    }
}
