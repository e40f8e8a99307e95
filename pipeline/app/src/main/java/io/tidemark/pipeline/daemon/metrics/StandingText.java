package io.tidemark.pipeline.daemon.metrics;

import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.catalog.recovery.RecoveryWindow;
import io.tidemark.pipeline.catalog.rehearsal.Rehearsal;
import io.tidemark.pipeline.config.Requirement;
import io.tidemark.pipeline.event.Plural;
import io.tidemark.pipeline.failure.ClusterHints;
import io.tidemark.pipeline.postgres.pgwal.WaitingWal;
import io.tidemark.pipeline.postgres.pgwal.WalDirectory;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Writes a {@link Standing} for people: for each cluster first pg_wal, which could fill the disk, then each repository. */
final class StandingText {
    private static final double MIB = 1 << 20;
    private static final int MOST_WAITING = 8;
    private static final Duration LONGEST_WAIT = Duration.ofMinutes(2);

    private final Standing standing;
    private final List<Fact> facts = new ArrayList<>();

    StandingText(Standing standing) {
        this.standing = standing;
    }

    /** What a fact is about. */
    enum Of {
        HOST,
        CLUSTER,
        REPOSITORY
    }

    /** Whether somebody should look at it. */
    enum Tone {
        PLAIN,
        PROBLEM
    }

    /**
     * One line.
     *
     * @param what one word; empty for the heading of the lines that follow
     */
    record Fact(Of of, String what, String text, Tone tone) {
        boolean isTitle() {
            return what.isEmpty();
        }

        private String line() {
            return switch (of) {
                case HOST -> text;
                case CLUSTER -> isTitle() ? text : String.format(Locale.ROOT, "  %-11s %s", what, text);
                case REPOSITORY -> isTitle() ? "  " + text : String.format(Locale.ROOT, "    %-9s %s", what, text);
            };
        }
    }

    List<String> lines() {
        return facts().stream().map(Fact::line).toList();
    }

    /** Returns the facts of each cluster and its repositories, and those of the host at the end. Call this only once. */
    List<Fact> facts() {
        for (Standing.Cluster cluster : standing.clusters()) {
            int first = facts.size();
            add(cluster);
            ClusterHints hints =
                    ClusterHints.of(cluster.name(), standing.clusters().size());
            facts.subList(first, facts.size())
                    .replaceAll(fact -> new Fact(fact.of(), fact.what(), hints.in(fact.text()), fact.tone()));
        }
        for (Standing.Expiry expiry : standing.expiries()) {
            facts.add(new Fact(
                    Of.HOST,
                    "expires",
                    "expires: " + expiry.what() + " of \"" + expiry.name() + "\" at " + at(expiry.until()),
                    Tone.PLAIN));
        }
        return facts;
    }

    private void add(Standing.Cluster cluster) {
        facts.add(new Fact(Of.CLUSTER, "", "cluster " + cluster.name(), Tone.PLAIN));
        facts.add(new Fact(
                Of.CLUSTER, "pg_wal", wal(cluster.wal()), isBehind(cluster.wal()) ? Tone.PROBLEM : Tone.PLAIN));
        if (cluster.wal().problem() != null) {
            add("problem", "pg_wal cannot be read: " + cluster.wal().problem());
        }
        if (!cluster.failures().isEmpty()) {
            add("failures", counts(cluster.failures()) + ": these files were tried again");
        }
        if (cluster.fetched() > 0) {
            add("fetched", Plural.of(cluster.fetched(), "file"));
        }
        if (cluster.schedule() != null) {
            add("backup", cluster.schedule());
        }
        cluster.jobs().forEach(job -> add(job.noun(), job.schedule()));
        cluster.repositories().forEach(repository -> add(repository, cluster.allowedBackupAge()));
    }

    /** Uses the same limits as {@code check}. */
    private boolean isBehind(Standing.Wal wal) {
        WalDirectory directory = wal.directory();
        Instant oldest = directory == null ? null : directory.waiting().oldest();
        return directory != null
                && (directory.waiting().files() > MOST_WAITING
                        || oldest != null && oldest.plus(LONGEST_WAIT).isBefore(standing.at()));
    }

    private String wal(Standing.Wal wal) {
        WalDirectory directory = wal.directory();
        if (directory == null) {
            return "not known yet";
        }
        String lasts = wal.lasts()
                .map(time -> ", enough for " + WaitingWal.time(time) + " without archiving")
                .orElse("");
        return directory.waiting().words(standing.at()) + "; " + WaitingWal.size(directory.freeBytes()) + " free"
                + lasts + pace(", WAL grows by ", wal.bytesPerSecond());
    }

    private void add(String noun, Standing.Schedule schedule) {
        Instant since = schedule.since();
        Instant last = schedule.lastTaken();
        add(
                "schedule",
                (since == null
                                ? "next " + noun + " at " + at(schedule.next())
                                : "a " + noun + " is running for " + ago(since))
                        + (last == null ? "" : "; the last one ended " + ago(last) + " ago"));
        Instant waiting = schedule.waitingSince();
        if (waiting != null) {
            add("waiting", "for " + ago(waiting) + ": another " + noun + " of the cluster runs, and has not ended yet");
        }
        Standing.Fault failure = schedule.lastFailure();
        if (failure != null) {
            add("problem", "the scheduled " + noun + " of " + ago(failure.at()) + " ago: " + failure.message());
        }
    }

    private void add(Standing.Repository repository, Duration allowedBackupAge) {
        facts.add(new Fact(
                Of.REPOSITORY,
                "",
                "repository \"" + repository.name() + "\" ("
                        + (repository.requirement() == Requirement.REQUIRED ? "required" : "optional") + ")",
                Tone.PLAIN));
        Instant last = repository.lastArchived();
        more(
                "archived",
                Plural.of(repository.files(), "file") + ", " + WaitingWal.size(repository.bytes())
                        + pace(", lately ", repository.bytesPerSecond())
                        + (last == null ? "" : ", last " + ago(last) + " ago"));
        Standing.Fault error = repository.lastError();
        if (error != null) {
            more(
                    "errors",
                    counts(repository.errors()) + "; last " + ago(error.at()) + " ago: "
                            + error.message().replace("\nHINT: ", ". HINT: "));
        }
        if (repository.surveyed() != null) {
            add(repository.span(), allowedBackupAge);
            repository
                    .production()
                    .warning()
                    .or(() -> Optional.ofNullable(repository.doubt()))
                    .ifPresent(warning -> facts.add(new Fact(Of.REPOSITORY, "production", warning, Tone.PROBLEM)));
        }
        Rehearsal rehearsal =
                repository.rehearsals() == null ? null : repository.rehearsals().last();
        if (rehearsal != null) {
            facts.add(new Fact(
                    Of.REPOSITORY,
                    "rehearsal",
                    ago(rehearsal.finished()) + " ago, " + rehearsal.verdict(),
                    rehearsal.passed() ? Tone.PLAIN : Tone.PROBLEM));
        }
        if (repository.behind() > 0) {
            more("behind", Plural.of(repository.behind(), "segment") + " behind another repository");
        }
        if (repository.freeBytes() >= 0) {
            more("space", WaitingWal.size(repository.freeBytes()) + " free");
        }
        if (repository.problem() != null) {
            Instant surveyed = repository.surveyed();
            more(
                    "problem",
                    "cannot be read: " + repository.problem()
                            + (surveyed == null ? "" : "; the data about backups is " + ago(surveyed) + " old"));
        }
    }

    private void add(@Nullable RecoveryWindow span, Duration allowedAge) {
        if (span != null && span.damagedObjects() > 0) {
            facts.add(new Fact(
                    Of.REPOSITORY,
                    "damage",
                    Plural.of(span.damagedObjects(), "object is", "objects are")
                            + " corrupt or missing: run 'tidemark backup' now, then 'tidemark verify'",
                    Tone.PROBLEM));
        }
        Instant last = span == null ? null : span.lastBackup();
        if (span == null || last == null) {
            facts.add(new Fact(
                    Of.REPOSITORY,
                    "backups",
                    "none from which a restore could begin: run 'tidemark backup'",
                    Tone.PROBLEM));
            return;
        }
        boolean tooOld = Duration.between(last, standing.at()).compareTo(allowedAge) > 0;
        facts.add(new Fact(
                Of.REPOSITORY,
                "backups",
                span.backups() + ", the last one ended at " + at(last)
                        + (tooOld ? ": it should be at most " + WaitingWal.time(allowedAge) + " old" : ""),
                tooOld ? Tone.PROBLEM : Tone.PLAIN));
        more(
                "restore",
                "to any point in time from "
                        + at(RecoveryWindow.firstSecond(requireNonNull(span.from()), requireNonNull(span.until())))
                        + " to " + at(span.until()));
        if (span.gaps() > 0) {
            more("gaps", "WAL after that is missing, although newer WAL is stored: run 'tidemark backup' now");
        }
    }

    private void add(String what, String text) {
        facts.add(new Fact(Of.CLUSTER, what, text, tone(what)));
    }

    private void more(String what, String text) {
        facts.add(new Fact(Of.REPOSITORY, what, text, tone(what)));
    }

    private static Tone tone(String what) {
        return what.equals("problem") || what.equals("gaps") ? Tone.PROBLEM : Tone.PLAIN;
    }

    private static String counts(Map<String, Long> counts) {
        return new TreeMap<>(counts)
                .entrySet().stream()
                        .map(entry -> entry.getValue() + " " + entry.getKey())
                        .collect(Collectors.joining(", "));
    }

    private static String at(@Nullable Instant time) {
        return time == null ? "?" : time.truncatedTo(ChronoUnit.SECONDS).toString();
    }

    private String ago(Instant time) {
        Duration since = Duration.between(time, standing.at());
        return WaitingWal.time(since.isNegative() ? Duration.ZERO : since);
    }

    private static String pace(String before, @Nullable Double bytesPerSecond) {
        return bytesPerSecond == null ? "" : String.format(Locale.ROOT, "%s%.1f MiB/s", before, bytesPerSecond / MIB);
    }
}
