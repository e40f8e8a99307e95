package io.tidemark.pipeline.daemon.metrics;

import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.config.Concern;
import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.base.event.Plural;
import io.tidemark.pipeline.base.failure.HintedMessage;
import io.tidemark.pipeline.base.hint.ClusterHints;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Verdict;
import io.tidemark.pipeline.postgres.pgwal.WaitingWal;
import io.tidemark.pipeline.postgres.pgwal.WalDirectory;
import io.tidemark.pipeline.repository.catalog.recovery.RecoveryWindow;
import io.tidemark.pipeline.repository.catalog.rehearsal.Rehearsal;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Writes a {@link Standing} for people: for each cluster first the findings, then pg_wal and each repository. */
final class StandingText {
    private static final double MIB = 1 << 20;
    private final Standing standing;
    private final Reader reader;
    private final List<Fact> facts = new ArrayList<>();

    StandingText(Standing standing, Reader reader) {
        this.standing = standing;
        this.reader = reader;
    }

    /** Who reads the text. */
    enum Reader {
        OWNER,
        /** The page has no password, so it leaves out the messages of errors, which name paths and addresses. */
        ANYBODY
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
        DOUBT,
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
                    ClusterHints.of(null, cluster.name(), standing.clusters().size());
            facts.subList(first, facts.size())
                    .replaceAll(fact -> new Fact(
                            fact.of(),
                            fact.what(),
                            reader == Reader.OWNER ? hints.in(fact.text()) : hints.onPage(fact.text()),
                            fact.tone()));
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
        add(standing.findings(cluster));
        add("pg_wal", wal(cluster.wal()));
        if (cluster.receiver() != Standing.Receiver.NONE) {
            add(
                    "streaming",
                    cluster.receiver() == Standing.Receiver.STREAMING
                            ? "WAL is stored as the server writes it"
                            : "interrupted");
        }
        if (!cluster.failures().isEmpty()) {
            add("failures", counts(cluster.failures()) + ": these files were tried again");
        }
        if (cluster.fetched() > 0) {
            add("fetched", Plural.of(cluster.fetched(), "file"));
        }
        cluster.allJobs().forEach(job -> add(job.noun(), job.schedule()));
        cluster.repositories()
                .forEach(repository ->
                        add(repository, cluster.rehearsals(repository).last()));
    }

    private void add(List<Finding> findings) {
        findings.stream()
                .filter(one -> one.needsAPerson() || one.leavesDoubt())
                .map(one -> new Fact(
                        Of.CLUSTER,
                        one.verdict().name(),
                        text(one) + " [" + one.name() + "]",
                        one.needsAPerson() ? Tone.PROBLEM : Tone.DOUBT))
                .distinct()
                .forEach(facts::add);
        List<String> unread = findings.stream()
                .filter(one -> one.concern() == Concern.REPOSITORY_UNREADABLE && one.verdict() != Verdict.OK)
                .map(Finding::subject)
                .toList();
        List<String> skipped = findings.stream()
                .filter(one -> one.verdict() == Verdict.SKIPPED && !one.leavesDoubt())
                .map(one -> unread.contains(one.subject())
                        ? "the content of repository \"" + one.subject() + "\""
                        : one.name())
                .distinct()
                .toList();
        if (!skipped.isEmpty()) {
            facts.add(new Fact(
                    Of.CLUSTER,
                    "not tested",
                    (unread.isEmpty() ? "nothing to look at here for the checks " : "") + String.join(", ", skipped),
                    unread.isEmpty() ? Tone.PLAIN : Tone.DOUBT));
        }
    }

    private String text(Finding finding) {
        Concern concern = requireNonNull(finding.concern());
        return reader == Reader.OWNER
                ? HintedMessage.inOneLine(finding.text() + (finding.hint() == null ? "" : "\nHINT: " + finding.hint()))
                : (finding.subject().isEmpty() ? "" : finding.subject() + ": ")
                        + (finding.leavesDoubt()
                                ? "it is not known yet whether " + concern.sentence()
                                : concern.sentence() + "; run " + concern.command(finding.subject()));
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
    }

    private void add(Standing.Repository repository, @Nullable Rehearsal rehearsal) {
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
                    counts(repository.errors()) + "; last " + ago(error.at()) + " ago"
                            + (reader == Reader.OWNER ? ": " + HintedMessage.inOneLine(error.message()) : ""));
        }
        RecoveryWindow span = repository.span();
        if (span != null && span.lastBackup() != null) {
            more("backups", span.backups() + ", the last one ended at " + at(span.lastBackup()));
            more(
                    "restore",
                    "to any point in time from "
                            + at(RecoveryWindow.firstSecond(requireNonNull(span.from()), requireNonNull(span.until())))
                            + " to " + at(span.until()));
        }
        if (rehearsal != null) {
            more(
                    "rehearsal",
                    ago(rehearsal.finished()) + " ago, "
                            + (rehearsal.passed() || reader == Reader.OWNER ? rehearsal.verdict() : "FAILED"));
        }
        if (repository.behind() > 0) {
            more("behind", Plural.of(repository.behind(), "segment") + " behind another repository");
        }
        if (repository.freeBytes() >= 0) {
            more("space", WaitingWal.size(repository.freeBytes()) + " free");
        }
        Instant surveyed = repository.surveyed();
        if (repository.problem() != null && surveyed != null) {
            more("old", "the data about backups is " + ago(surveyed) + " old");
        }
    }

    private void add(String what, String text) {
        facts.add(new Fact(Of.CLUSTER, what, text, Tone.PLAIN));
    }

    private void more(String what, String text) {
        facts.add(new Fact(Of.REPOSITORY, what, text, Tone.PLAIN));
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
